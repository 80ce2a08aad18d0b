import { type Shown, shown, showQuoted } from '../../base/text/shown.ts'

/** A file written by coreos-cloudinit. */
export interface ProvisionedFile {
  readonly path: string
  /** Empty for a masked unit. */
  readonly content: string
  /** Permission bits, e.g. 0o644. */
  readonly mode: number
}

/** The log lines and files that a coreos-cloudinit run has produced so far. */
export interface ApplyOutput {
  /** Log lines without timestamps. */
  readonly log: Shown[]
  readonly files: ProvisionedFile[]
  /** The files that existed before the run, by path. */
  readonly existingFiles: ReadonlyMap<string, string>
}

export const DEFAULT_MODE = 0o644

/**
 * Records a file write and logs it before and after.
 *
 * @param path - A clean, absolute path.
 * @param mode - Undefined if the write fails.
 *
 * Source: coreos-cloudinit 1.14, system/file.go, WriteFile.
 */
export function writeFile(
  { log, files }: ApplyOutput,
  { path, content, mode }: Omit<ProvisionedFile, 'mode'> & { readonly mode: number | undefined },
): void {
  log.push(shown`Writing file to ${showQuoted(path)}`)
  if (mode === undefined) return
  files.push({ path, content, mode })
  log.push(shown`Wrote file to ${showQuoted(path)}`)
}

/** Returns the current content of a file, or undefined if it does not exist. */
export const currentFileContent = (
  { files, existingFiles }: ApplyOutput,
  path: string,
): string | undefined =>
  files.findLast((file) => file.path === path)?.content ?? existingFiles.get(path)

import { goQuote } from '../../base/go/quote.ts'

/** A file that the configuration writes. */
export interface ProvisionedFile {
  readonly path: string
  /** Empty for a masked unit. */
  readonly content: string
  /** Permission bits, e.g. 0o644. */
  readonly mode: number
}

/** What a run of coreos-cloudinit has printed and written so far. */
export interface Writing {
  /** Without the log time. */
  readonly log: string[]
  readonly files: ProvisionedFile[]
  /** Path to content, of what was on the machine before. */
  readonly present: ReadonlyMap<string, string>
}

export const DEFAULT_MODE = 0o644

/**
 * Writes a file, and says so twice.
 *
 * @param path Clean and absolute.
 * @param mode Undefined when the permissions are no number: then nothing is written.
 *
 * Source: coreos-cloudinit 1.14, system/file.go, WriteFile.
 */
export function writeFile(
  { log, files }: Writing,
  { path, content, mode }: Omit<ProvisionedFile, 'mode'> & { readonly mode: number | undefined },
): void {
  log.push(`Writing file to ${goQuote(path)}`)
  if (mode === undefined) return
  files.push({ path, content, mode })
  log.push(`Wrote file to ${goQuote(path)}`)
}

/** What a file holds at this moment; undefined when there is none. */
export const contentAt = ({ files, present }: Writing, path: string): string | undefined =>
  files.findLast((file) => file.path === path)?.content ?? present.get(path)

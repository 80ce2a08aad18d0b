import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { errorMessage, SimError, throwIssue } from '../../base/errors.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'

export interface OutputFile {
  readonly path: string
  /** A valid use of the option, shown in the error hint: `--cast walk.cast`. */
  readonly example: string
}

/**
 * Creates or overwrites a file.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeOutputFile({ path, example }: OutputFile, text: string | Uint8Array): void {
  writeOrThrow({ path, example }, () => writeFileSync(path, text))
}

/** @throws {SimError} CLI_CANNOT_WRITE. */
export function appendToFile(file: OutputFile, text: string): void {
  writeOrThrow(file, () => appendFileSync(file.path, text))
}

/**
 * Writes a temporary file and renames it, so that a full disk or an interrupt neither leaves a
 * truncated file nor destroys the previous content. Follows a symbolic link.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeAtomically(file: OutputFile, blocks: Iterable<string>): void {
  writeOrThrow(file, () => {
    const previous = statSync(file.path, { throwIfNoEntry: false })
    const path = previous === undefined ? file.path : realpathSync(file.path)
    if (previous?.isFile() === false) throw new Error('not a regular file')
    const partial = `${path}.partial`
    try {
      writeFileSync(partial, '', { mode: previous?.mode })
      for (const block of blocks) appendFileSync(partial, block)
      renameSync(partial, path)
    } finally {
      rmSync(partial, { force: true })
    }
  })
}

/** Like `writeOutputFile`, and creates the file's directory if necessary. */
export function writeWithDirectory(file: OutputFile, text: string | Uint8Array): void {
  try {
    mkdirSync(dirname(file.path), { recursive: true })
  } catch {
    // The write below reports the error.
  }
  writeOutputFile(file, text)
}

/**
 * Writes a scenario, and next to it the files that it includes. Overwriting one of those is safe,
 * because its name is derived from its content.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeScenario(file: OutputFile, { yaml, files }: SerializedScenario): void {
  writeOutputFile(file, yaml)
  for (const [name, bytes] of files)
    writeOutputFile({ ...file, path: join(dirname(file.path), name) }, Buffer.from(bytes, 'latin1'))
}

/**
 * Checks up front that a file is writable, so that a long command does not fail at its end. Leaves
 * no empty file behind, because the command may still fail for another reason.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function checkWritable({ path, example }: OutputFile): void {
  writeOrThrow({ path, example }, () => {
    const isNew = lstatSync(path, { throwIfNoEntry: false }) === undefined
    appendFileSync(path, '')
    if (isNew) rmSync(path)
  })
}

/**
 * Creates a directory for output files, if it does not exist.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function createOutputDirectory(directory: OutputFile): void {
  writeOrThrow(directory, () => mkdirSync(directory.path, { recursive: true }))
}

const NO_SPACE_CODES = ['ENOSPC', 'EDQUOT', 'EFBIG']

/**
 * Runs file operations, and reports their failure as invalid input.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeOrThrow<T>({ path, example }: OutputFile, write: () => T): T {
  try {
    return write()
  } catch (thrown) {
    if (thrown instanceof SimError) throw thrown
    const isFull = NO_SPACE_CODES.includes((thrown as NodeJS.ErrnoException).code ?? '')
    return throwIssue({
      code: 'CLI_CANNOT_WRITE',
      message: `Cannot write "${path}": ${errorMessage(thrown)}.`,
      hint: isFull
        ? 'Free some space, or write to another disk.'
        : `Use a writable path in an existing directory, such as \`${example}\`.`,
    })
  }
}

/** @throws {SimError} CLI_FILE_EXISTS. */
export function requireNewFile(file: string, hint: string): void {
  if (!existsSync(file)) return
  throwIssue({ code: 'CLI_FILE_EXISTS', message: `The file "${file}" already exists.`, hint })
}

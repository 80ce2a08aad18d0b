import { appendFileSync, lstatSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { errorMessage, throwIssue } from '../../base/errors.ts'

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

function writeOrThrow({ path, example }: OutputFile, write: () => void): void {
  try {
    write()
  } catch (thrown) {
    throwIssue({
      code: 'CLI_CANNOT_WRITE',
      message: `Cannot write "${path}": ${errorMessage(thrown)}.`,
      hint: `Use a path in an existing directory, such as \`${example}\`.`,
    })
  }
}

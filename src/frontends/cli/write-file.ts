import { appendFileSync, existsSync, lstatSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize.ts'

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

/** @throws {SimError} CLI_FILE_EXISTS. */
export function requireNewFile(file: string, hint: string): void {
  if (!existsSync(file)) return
  throwIssue({ code: 'CLI_FILE_EXISTS', message: `The file "${file}" already exists.`, hint })
}

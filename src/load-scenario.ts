import { closeSync, openSync, readFileSync, readSync, type Stats, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { SimError, throwIssue } from './base/errors.ts'
import { textOfBytes } from './base/text/utf8.ts'
import { type ReadScenario, readScenario } from './harness/scenario/parse.ts'
import type { Scenario } from './harness/scenario/scenario.ts'

/** Larger files are not read at all: they are no scenario and no user-data. */
const MAX_FILE_SIZE = 4_194_304
/** The steps of a long session, or a request's body. */
const MAX_BYTES = 134_217_728

/**
 * Reads a scenario file; user-data files are found beside it.
 *
 * @param path From the working directory.
 * @param shownAs How messages and commands name the file; the path when left out.
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE, FILE_TOO_LARGE and all codes
 * of `parseScenario`.
 */
export function loadScenario(path: string, shownAs: string = path): Scenario {
  return openScenarioFile(path, shownAs).scenario
}

/**
 * The same with what its writer should look at again.
 *
 * @throws {SimError} as `loadScenario`.
 */
export function openScenarioFile(path: string, shownAs: string): ReadScenario {
  const text = readScenarioText(path, shownAs)
  const folder = dirname(path)
  return readScenario(text, {
    file: shownAs,
    read: (file) => readBeside(folder, file),
    readBytes: (file) => readBytesBeside(folder, file),
  })
}

function readScenarioText(path: string, shownAs: string): string {
  const found = fileAt(path, shownAs)
  if (found.size > MAX_FILE_SIZE) refuseLarge(shownAs, `${Math.ceil(found.size / 1_048_576)}`)
  try {
    const text = found.isFile() ? readFileSync(path, 'utf8') : readStream(path)
    return text ?? refuseLarge(shownAs, `more than ${MAX_FILE_SIZE / 1_048_576}`)
  } catch (thrown) {
    if (thrown instanceof SimError) throw thrown
    const why = thrown instanceof Error ? thrown.message : String(thrown)
    return throwIssue({
      code: 'FILE_UNREADABLE',
      file: shownAs,
      message: `The file cannot be read: ${why}.`,
      hint: 'Check its permissions, for example by `ls -l`.',
    })
  }
}

function refuseLarge(shownAs: string, mebibytes: string): never {
  return throwIssue({
    code: 'FILE_TOO_LARGE',
    file: shownAs,
    message: `The file has ${mebibytes} MiB; a scenario has 1 MiB at most.`,
    hint: 'Name a scenario file, such as scenarios/new-cluster.yaml.',
  })
}

/** Text of a pipe or a device, which may have no end; undefined when it is larger than any file. */
function readStream(path: string): string | undefined {
  const file = openSync(path, 'r')
  try {
    const content = Buffer.alloc(MAX_FILE_SIZE + 1)
    let size = 0
    while (size < content.length) {
      const count = readSync(file, content, size, content.length - size, null)
      if (count === 0) return content.toString('utf8', 0, size)
      size += count
    }
    return undefined
  } finally {
    closeSync(file)
  }
}

function fileAt(path: string, shownAs: string): Stats {
  const found = lookAt(path)
  if (found === undefined) {
    return throwIssue({
      code: 'FILE_MISSING',
      file: shownAs,
      message: 'There is no such file.',
      hint: 'Check the path, or use a name such as new-cluster.',
    })
  }
  if (found.isDirectory()) {
    return throwIssue({
      code: 'FILE_IS_FOLDER',
      file: shownAs,
      message: 'This is a folder.',
      hint: 'Name one scenario file in it; only `etcdsim run` takes folders.',
    })
  }
  return found
}

/** Undefined when there is nothing, or nothing that may be looked at. */
function lookAt(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch {
    return undefined
  }
}

/**
 * Reads a file that a person has written: text, or what gzip has packed with one character per byte.
 *
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE, FILE_TOO_LARGE.
 */
export function readDocument(path: string): string {
  const text = readScenarioText(path, path)
  // Only bytes tell whether it is packed, or which byte is no UTF-8: such a file is read again.
  if (!text.includes('\ufffd') || lookAt(path)?.isFile() !== true) return text
  return text.startsWith('\x1f\ufffd')
    ? readFileSync(path, 'latin1')
    : textOfBytes(readFileSync(path))
}

/** Reads a file named from the folder of another; undefined when there is no such file. */
export function readDocumentBeside(path: string, file: string): string | undefined {
  return readBeside(dirname(path), file)
}

/** Undefined when there is no such file, or it is none that can be read. One character per byte. */
function readBytesBeside(folder: string, file: string): string | undefined {
  const path = join(folder, file)
  const found = lookAt(path)
  if (found?.isFile() !== true || found.size > MAX_BYTES) return undefined
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return undefined
  }
}

/** Undefined when there is no such file, or it is none that can be read. */
function readBeside(folder: string, file: string): string | undefined {
  const path = join(folder, file)
  const found = lookAt(path)
  if (found?.isFile() !== true || found.size > MAX_FILE_SIZE) return undefined
  try {
    return readDocument(path)
  } catch {
    return undefined
  }
}

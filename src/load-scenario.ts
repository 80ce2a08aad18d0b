import { closeSync, openSync, readFileSync, readSync, type Stats, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { SimError, throwIssue } from './base/errors.ts'
import { decodeUtf8Lossless } from './base/text/utf8.ts'
import { type ParsedScenario, parseScenarioWithWarnings } from './harness/scenario/parse.ts'
import type { Scenario } from './harness/scenario/scenario.ts'

/** In bytes. Larger files cannot be scenarios or user-data, so they are not read. */
const MAX_FILE_SIZE = 4_194_304
/** In bytes. The limit for steps files and request bodies, which can be large. */
const MAX_DATA_FILE_SIZE = 134_217_728

/**
 * Loads a scenario file. The files it refers to, such as user-data, are resolved relative to it.
 *
 * @param path - Absolute, or relative to the working directory.
 * @param displayName - The file name to show in messages and commands. Default: `path`.
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE, FILE_TOO_LARGE, or the codes of
 *   `parseScenario`.
 */
export function loadScenario(path: string, displayName: string = path): Scenario {
  return loadScenarioWithWarnings(path, displayName).scenario
}

/**
 * Like {@link loadScenario}, but also returns warnings.
 *
 * @throws {SimError} as `loadScenario` does.
 */
export function loadScenarioWithWarnings(path: string, displayName: string): ParsedScenario {
  const text = readScenarioText(path, displayName)
  const directory = dirname(path)
  return parseScenarioWithWarnings(text, {
    file: displayName,
    read: (file) => tryReadDocument(directory, file),
    readBytes: (file) => tryReadBytes(directory, file),
  })
}

function readScenarioText(path: string, displayName: string): string {
  const stats = statFile(path, displayName)
  if (stats.size > MAX_FILE_SIZE) throwTooLarge(displayName, `${Math.ceil(stats.size / 1_048_576)}`)
  try {
    const text = stats.isFile() ? readFileSync(path, 'utf8') : readStream(path)
    return text ?? throwTooLarge(displayName, `more than ${MAX_FILE_SIZE / 1_048_576}`)
  } catch (error) {
    if (error instanceof SimError) throw error
    const reason = error instanceof Error ? error.message : String(error)
    return throwIssue({
      code: 'FILE_UNREADABLE',
      file: displayName,
      message: `The file cannot be read: ${reason}.`,
      hint: 'Check its permissions, for example with `ls -l`.',
    })
  }
}

function throwTooLarge(displayName: string, mebibytes: string): never {
  return throwIssue({
    code: 'FILE_TOO_LARGE',
    file: displayName,
    message: `The file is ${mebibytes} MiB, but a scenario may be at most 1 MiB.`,
    hint: 'Pass a scenario file, such as scenarios/new-cluster.yaml.',
  })
}

/** Reads a pipe or device, which may never end. Returns undefined if it exceeds `MAX_FILE_SIZE`. */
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

function statFile(path: string, displayName: string): Stats {
  const stats = tryStat(path)
  if (stats === undefined) {
    return throwIssue({
      code: 'FILE_MISSING',
      file: displayName,
      message: 'File not found.',
      hint: 'Check the path, or use a built-in scenario such as new-cluster.',
    })
  }
  if (stats.isDirectory()) {
    return throwIssue({
      code: 'FILE_IS_FOLDER',
      file: displayName,
      message: 'This is a directory.',
      hint: 'Pass a scenario file. Only `etcdsim run` accepts directories.',
    })
  }
  return stats
}

/** Returns undefined if the path does not exist or is not accessible. */
function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch {
    return undefined
  }
}

/**
 * Reads a user-supplied file. Returns its text or, for a gzip file, its bytes with one character
 * per byte.
 *
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE or FILE_TOO_LARGE.
 */
export function readDocument(path: string): string {
  const text = readScenarioText(path, path)
  // U+FFFD indicates gzip data or invalid UTF-8. Read the file again to get the original bytes.
  if (!text.includes('\ufffd') || tryStat(path)?.isFile() !== true) return text
  return text.startsWith('\x1f\ufffd')
    ? readFileSync(path, 'latin1')
    : decodeUtf8Lossless(readFileSync(path))
}

/** Reads `file` relative to the directory of `path`. Returns undefined if it cannot be read. */
export function readRelativeDocument(path: string, file: string): string | undefined {
  return tryReadDocument(dirname(path), file)
}

/** Returns one character per byte, or undefined if the file is missing, too large or unreadable. */
function tryReadBytes(directory: string, file: string): string | undefined {
  const path = join(directory, file)
  const stats = tryStat(path)
  if (stats?.isFile() !== true || stats.size > MAX_DATA_FILE_SIZE) return undefined
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return undefined
  }
}

/** Returns undefined if the file is missing, too large or unreadable. */
function tryReadDocument(directory: string, file: string): string | undefined {
  const path = join(directory, file)
  const stats = tryStat(path)
  if (stats?.isFile() !== true || stats.size > MAX_FILE_SIZE) return undefined
  try {
    return readDocument(path)
  } catch {
    return undefined
  }
}

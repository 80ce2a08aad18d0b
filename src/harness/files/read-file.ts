// Reads the files that users name. Every read has a limit, since a file may be a pipe that never ends.

import { closeSync, openSync, readSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import { formatMebibytes, MAX_RESULT_FILE_BYTES, MAX_TRACE_LINE_BYTES } from '../../base/limits.ts'
import { decodeText } from '../../base/text/encoding.ts'

const CHUNK_BYTES = 65_536
const LINE_FEED = 10

export interface ReadLimit {
  readonly maxBytes: number
  /** What to do about a larger file. */
  readonly hint: string
}

const RESULT_FILE: ReadLimit = {
  maxBytes: MAX_RESULT_FILE_BYTES,
  hint: 'Decompress a trace with `gunzip`, or split a search with --shard.',
}

/**
 * @param file The name for messages.
 * @throws {SimError} FILE_UNREADABLE, FILE_TOO_LARGE.
 */
export function readBytes(path: string, limit: ReadLimit, file = path): Buffer {
  const chunks: Buffer[] = []
  let size = 0
  for (const chunk of readChunks(path, file)) {
    size += chunk.length
    if (size > limit.maxBytes) throwTooLarge(file, 'is larger', limit)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/**
 * Reads a file that etcdsim has written, and that may have been gzipped or saved again since.
 * @throws {SimError} FILE_UNREADABLE, FILE_TOO_LARGE, TEXT_BINARY.
 */
export const readText = (path: string, limit = RESULT_FILE): string =>
  decodeText(readDecompressed(path, limit), path)

/**
 * Like `readText`, but yields lines without their ends. A file that is not gzipped may have any size.
 * @throws {SimError} FILE_UNREADABLE, FILE_TOO_LARGE, TEXT_BINARY.
 */
export function* readLines(path: string): Generator<string> {
  const chunks = path.endsWith('.gz') ? [readDecompressed(path, RESULT_FILE)] : readChunks(path)
  let parts: Buffer[] = []
  let size = 0
  const takeLine = (): string => {
    const bytes = (parts.length === 1 && parts[0]) || Buffer.concat(parts)
    parts = []
    size = 0
    return decodeText(bytes, path).replace(/\r$/, '')
  }
  for (const chunk of chunks) {
    for (let from = 0; from < chunk.length; ) {
      const end = chunk.indexOf(LINE_FEED, from)
      const part = chunk.subarray(from, end === -1 ? undefined : end)
      parts.push(part)
      size += part.length
      from += part.length + 1
      if (size > LINE.maxBytes) throwTooLarge(path, 'has a line that is longer', LINE)
      if (end !== -1) yield takeLine()
    }
  }
  yield takeLine()
}

const LINE: ReadLimit = { maxBytes: MAX_TRACE_LINE_BYTES, hint: 'Check that this is a trace.' }

function readDecompressed(path: string, limit: ReadLimit): Buffer {
  const bytes = readBytes(path, limit)
  try {
    return path.endsWith('.gz') ? gunzipSync(bytes, { maxOutputLength: limit.maxBytes }) : bytes
  } catch (thrown) {
    return thrown instanceof RangeError
      ? throwTooLarge(path, 'expands to more', limit)
      : throwUnreadable(path, thrown)
  }
}

function* readChunks(path: string, file = path): Generator<Buffer> {
  let descriptor: number | undefined
  try {
    descriptor = openSync(path, 'r')
    while (true) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
      const count = readSync(descriptor, chunk)
      if (count === 0) return
      // A pipe may deliver a few bytes at a time, which must not hold on to a whole chunk.
      yield count === CHUNK_BYTES ? chunk : Buffer.from(chunk.subarray(0, count))
    }
  } catch (thrown) {
    throwUnreadable(file, thrown)
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}

function throwTooLarge(file: string, problem: string, { maxBytes, hint }: ReadLimit): never {
  const limit = formatMebibytes(maxBytes)
  return throwIssue({
    code: 'FILE_TOO_LARGE',
    file,
    message: `The file ${problem} than the limit of ${limit}.`,
    hint,
  })
}

function throwUnreadable(file: string, thrown: unknown): never {
  return throwIssue({
    code: 'FILE_UNREADABLE',
    file,
    message: `The file cannot be read: ${errorMessage(thrown)}.`,
    hint: 'Check its permissions, or download or generate it again.',
  })
}

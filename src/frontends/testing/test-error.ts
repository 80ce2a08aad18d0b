import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect, stripVTControlCharacters } from 'node:util'
import { createSourceText, formatCodeFrame, lineCount } from '../../base/text/source.ts'
import type { RunFailure } from '../../harness/run/failure.ts'
import { toPortablePath } from '../../platform.ts'

/** A test's error, converted to the fields of a `RunFailure`. */
export type TestError = Pick<RunFailure, 'message' | 'expected' | 'received' | 'location' | 'hint'>

/**
 * Extracts the compared values and the source line from an error of `node:assert`, Vitest or Jest.
 * @param message The original message.
 * @param frames The frames of the original stack trace.
 */
export function describeError(error: Error, message: string, frames: string): TestError {
  const compared: unknown = 'matcherResult' in error ? error.matcherResult : error
  const values =
    typeof compared === 'object' &&
    compared !== null &&
    'expected' in compared &&
    'actual' in compared
      ? { expected: formatValue(compared.expected), received: formatValue(compared.actual) }
      : {}
  return {
    message: stripVTControlCharacters(message).trim(),
    ...values,
    location: findSourceLocation(frames),
  }
}

const formatValue = (value: unknown): string => inspect(value, { depth: 4, breakLength: 48 })

/**
 * Returns the source location of the first stack frame outside libraries, or null if its file
 * cannot be read.
 */
function findSourceLocation(frames: string): TestError['location'] {
  const frame = frames
    .split('\n')
    .find((text) => /:\d+:\d+\)?$/.test(text) && !/node_modules|node:/.test(text))
  const [, path = '', row, col] = /at (?:.* \(|async )?(.+):(\d+):(\d+)\)?$/.exec(frame ?? '') ?? []
  const position = { line: Number(row), column: Number(col) }
  try {
    const file = toPortablePath(
      relative(process.cwd(), path.startsWith('file:') ? fileURLToPath(path) : path),
    )
    const source = createSourceText(file, readFileSync(file, 'utf8'))
    if (position.line > lineCount(source)) return null
    return { file, ...position, excerpt: formatCodeFrame(source, position) }
  } catch {
    return null
  }
}

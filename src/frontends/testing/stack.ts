// Finds the user's code in the stack of an error.

import { readFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { createSourceText, formatCodeFrame, lineCount } from '../../base/text/source.ts'
import type { RunFailure } from '../../harness/engine/failure.ts'
import { toPortablePath } from '../../harness/files/platform.ts'

export const listFrames = ({ stack }: Pick<Error, 'stack'>): readonly string[] =>
  stack?.match(/^ {4}at .*/gm) ?? []

/** The folder of the bundle, or of all sources. */
const OWN_FOLDER = toPortablePath(dirname(fileURLToPath(import.meta.url))).replace(
  /\/frontends\/testing$/,
  '',
)

export const isUserFrame = (frame: string): boolean =>
  /:\d+:\d+\)?$/.test(frame) &&
  !/node_modules|node:/.test(frame) &&
  !toPortablePath(frame).includes(`${OWN_FOLDER}/`)

/**
 * Returns the source location of the first stack frame outside libraries, or null if its file
 * cannot be read.
 */
export function findSourceLocation(error: Pick<Error, 'stack'>): RunFailure['location'] {
  const frame = listFrames(error).find(isUserFrame)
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

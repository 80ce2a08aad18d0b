import { SimError } from '../../base/errors.ts'
import { encodeUtf8 } from '../../base/text/utf8.ts'
import { createIssue, type DocumentPath } from './errors/issues.ts'
import type { ResolveContext } from './resolve/context.ts'

/** Reads the files that a scenario names; see `ParseOptions`. */
export interface FileReader {
  readonly read: (path: string) => string | undefined
  readonly readBytes?: (path: string) => string | undefined
}

export const bytesReaderOf = ({ read, readBytes }: FileReader): FileReader['read'] =>
  readBytes ??
  ((path) => {
    const text = read(path)
    return text === undefined ? undefined : encodeUtf8(text)
  })

/** Resolves a path that is written in the file `from`. A browser has no `node:path`. */
export function resolvePath(from: string, path: string): string {
  if (/^([a-z]:)?[/\\]/i.test(path)) return path
  const parts: string[] = []
  for (const part of [...from.split(/[/\\]/).slice(0, -1), ...path.split(/[/\\]/)]) {
    if (part === '..' && !['', '..'].includes(parts.at(-1) ?? '')) parts.pop()
    else if (part !== '.') parts.push(part)
  }
  return parts.join('/')
}

/**
 * Reads a file that the scenario refers to. If the file is missing or `read` rejects it, reports an
 * error at `path` in the scenario and returns undefined.
 *
 * @param read `context.read` or `context.readBytes`.
 */
export function readIncludedFile(
  { errors }: Pick<ResolveContext, 'errors'>,
  path: DocumentPath,
  file: string,
  read: (file: string) => string | undefined,
): string | undefined {
  try {
    const content = read(file)
    if (content === undefined)
      errors.push(createIssue('SCENARIO_MISSING_FILE', path, { path: file }))
    return content
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    for (const { message, hint } of thrown.issues) {
      errors.push(createIssue('SCENARIO_FILE_NOT_ALLOWED', path, { message, hint }))
    }
    return undefined
  }
}

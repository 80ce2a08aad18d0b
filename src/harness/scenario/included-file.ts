import { SimError } from '../../base/errors.ts'
import { createIssue, type DocumentPath } from './errors/issues.ts'
import type { ResolveContext } from './resolve/context.ts'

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

import { findContainerLinuxSection } from '../../machine/cloudinit/user-data.ts'
import { createIssue, type DocumentPath } from './errors/issues.ts'
import { readIncludedFile } from './included-file.ts'
import { reduceUserData } from './reduce/reduce.ts'
import type { ResolveContext } from './resolve/context.ts'

/** The text of user-data and its file name. The file name is null for inline user-data. */
export interface ResolvedUserData {
  readonly userData: string | null
  readonly userDataFile: string | null
}

type ReadContext = Pick<ResolveContext, 'errors' | 'read'>

const MAX_USER_DATA_LENGTH = 1_048_576

/**
 * Resolves a `user-data` value. A multi-line string is the document itself; a single line is a file
 * name. The result is reduced: this is the only way by which user-data enters a scenario.
 */
export function resolveUserData(
  context: ReadContext,
  path: DocumentPath,
  text: string | undefined,
): ResolvedUserData {
  if (text === undefined) return { userData: null, userDataFile: null }
  // JSON on one line is taken for a name too, and the error quotes it.
  const name = text.startsWith('{') ? reduceUserData(text) : text
  const userDataFile = text.includes('\n') ? null : name
  const userData = userDataFile === null ? text : readUserData(context, path, userDataFile)
  if (findContainerLinuxSection(userData) !== null)
    context.errors.push(createIssue('SCENARIO_CONTAINER_LINUX_CONFIG', path, {}))
  return { userData: reduceUserData(userData), userDataFile }
}

function readUserData(context: ReadContext, path: DocumentPath, file: string): string {
  const text = readIncludedFile(context, path, file, context.read) ?? ''
  if (text.length > MAX_USER_DATA_LENGTH) {
    context.errors.push(createIssue('SCENARIO_FILE_TOO_LARGE', path, { path: file }))
    return ''
  }
  return text
}

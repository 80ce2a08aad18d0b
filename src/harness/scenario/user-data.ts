import { type Path, problem } from './issues.ts'
import type { Resolving } from './resolve/context.ts'

/** A document and the file that it stands in, if it stands in one. */
export interface UserDataText {
  readonly userData: string | null
  readonly userDataFile: string | null
}

const MAX_USER_DATA = 1_048_576

/** What `user-data` says: a text of several lines is the document itself, one line names a file. */
export function userDataAt(into: Resolving, path: Path, text: string | undefined): UserDataText {
  if (text === undefined || text.includes('\n')) {
    return { userData: text ?? null, userDataFile: null }
  }
  return { userData: readUserData(into, path, text), userDataFile: text }
}

function readUserData(into: Resolving, path: Path, file: string): string {
  const text = into.read(file)
  if (text === undefined) {
    into.problems.push(problem('SCENARIO_MISSING_FILE', path, { path: file }))
    return ''
  }
  if (text.length > MAX_USER_DATA) {
    into.problems.push(problem('SCENARIO_FILE_TOO_LARGE', path, { path: file }))
    return ''
  }
  return text
}

/** An error prevents the input, or part of it, from being used. A warning does not. */
export type Severity = 'error' | 'warning'

/** The values that an issue is about, such as the unknown key and the suggested one. */
export type IssueData = Readonly<
  Record<string, string | number | boolean | null | readonly string[]>
>

/**
 * A problem in user input: a scenario, user-data, a command line or an API argument.
 *
 * `message` and `hint` are for people and may be reworded in any release. Programs should read `code`
 * and `data`.
 */
export interface Issue {
  /** An error prevents the input, or part of it, from being used. A warning does not. */
  readonly severity: Severity
  /** Stable identifier, such as `SCENARIO_UNKNOWN_KEY`. */
  readonly code: string
  /** The fields depend on `code`. Absent if the code and location are sufficient. */
  readonly data?: IssueData
  /** The file as the user named it. Absent if the input did not come from a file. */
  readonly file?: string
  /** Counted from 1. Absent if the issue has no location. */
  readonly line?: number
  /** Counted from 1. */
  readonly column?: number
  /** Describes the problem in a full sentence that quotes the offending text. */
  readonly message: string
  /** Describes the fix in an imperative sentence. */
  readonly hint: string
  /**
   * Text to print below the message: a code frame (the offending line, the line before it and a
   * caret), or the output of a failed command.
   */
  readonly excerpt?: string
}

/**
 * Invalid user input, with all of its issues in file order. This is the only error that the public API
 * throws deliberately; the CLI exits with code 2 for it.
 *
 * @experimental
 * @example
 * ```ts
 * import { scenario, SimError } from 'etcdsim'
 *
 * try {
 *   scenario({ cluster: 3, duration: 'soon' })
 * } catch (thrown) {
 *   if (!(thrown instanceof SimError)) throw thrown
 *   const codes = thrown.issues.map(({ code }) => code)
 * }
 * ```
 */
export class SimError extends Error {
  /** The errors and warnings; never empty. */
  readonly issues: readonly Issue[]

  constructor(issues: readonly Issue[]) {
    super(issues.map(formatIssue).join('\n'))
    this.name = 'SimError'
    this.issues = issues
  }
}

/** Formats an issue on one line: `file:line:column: message hint [CODE]`. */
export function formatIssue(issue: Issue): string {
  const { file, line, column, message, hint, code } = issue
  const location = [file, line, column].filter((part) => part !== undefined).join(':')
  return `${location === '' ? '' : `${location}: `}${message} ${hint} [${code}]`
}

/** Throws a `SimError` with a single error. */
export function throwIssue(issue: Omit<Issue, 'severity'>): never {
  throw new SimError([{ severity: 'error', ...issue }])
}

/** Returns the result of a function, or undefined if it throws a `SimError`. */
export function unlessInvalid<T>(call: () => T): T | undefined {
  try {
    return call()
  } catch (thrown) {
    if (thrown instanceof SimError) return undefined
    throw thrown
  }
}

/** Returns the message of a thrown error, or any other thrown value as text. */
export const errorMessage = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown)

/** Names a file in those issues of a call that come from code which sees only the file's content. */
export function inFile<T>(file: string, call: () => T): T {
  try {
    return call()
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    throw new SimError(thrown.issues.map((issue) => ({ ...issue, file: issue.file ?? file })))
  }
}

import { formatIssue, type Issue, SimError } from '../../base/errors.ts'
import { InterruptedError } from '../../base/interruption.ts'
import { toPortablePath } from '../../harness/files/platform.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/** Maximum number of issues to print. The rest are only counted. */
const MAX_ISSUES = 50

/**
 * Prints an error that a command threw and returns the exit code: 1 after a signal, 2 for invalid
 * input, and 3 (with a stack trace) for an internal error.
 */
export function handleCommandError(thrown: unknown, { err }: Pick<Terminal, 'err'>): ExitCode {
  if (thrown instanceof InterruptedError) {
    err(`${thrown.message}\n`)
    return 1
  }
  if (thrown instanceof SimError) {
    err(renderIssues(thrown.issues))
    return 2
  }
  const stack = thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)
  err(`${stack}\nThis is a bug in etcdsim. Please report it, including the command that you ran.\n`)
  return 3
}

export const formatWarnings = (warnings: readonly Issue[]): string =>
  warnings.map((warning) => `warning: ${renderIssue(warning)}`).join('')

/** A file or directory that a command has found, and does not use. */
export interface SkippedFile {
  readonly path: string
  /** Completes the sentence "Skipped PATH, because". */
  readonly reason: string
}

export const formatSkipped = (files: readonly SkippedFile[]): string =>
  files.map(({ path, reason }) => `Skipped ${toPortablePath(path)}, because ${reason}.\n`).join('')

/** Formats up to `MAX_ISSUES` issues, each with its source excerpt. */
export function renderIssues(issues: readonly Issue[]): string {
  const text = issues.slice(0, MAX_ISSUES).map(renderIssue).join('')
  const omitted = issues.length - MAX_ISSUES
  return omitted <= 0 ? text : `${text}... and ${omitted} more errors.\n`
}

/** Formats an issue and its source excerpt, with a final newline. */
export function renderIssue(issue: Issue): string {
  const { excerpt } = issue
  return `${formatIssue(issue)}\n${excerpt === undefined ? '' : `${excerpt}\n`}`
}

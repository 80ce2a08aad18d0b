import { formatIssue, type Issue, SimError } from '../../base/errors.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/** Mistakes told at most: a person mends these first. */
const MAX_ISSUES = 50

/** Says why a command failed, without a stack for what is a person's to mend. */
export function explainFailure(thrown: unknown, terminal: Terminal): ExitCode {
  if (thrown instanceof SimError) {
    terminal.err(renderIssues(thrown.issues))
    return 2
  }
  const told = thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)
  terminal.err(
    `${told}\nThis is a defect of etcdsim: please report it with the command you gave.\n`,
  )
  return 3
}

/** What is no mistake, and yet hardly meant; empty when there is nothing. */
export const sayWarnings = (warnings: readonly Issue[]): string =>
  warnings.map((warning) => `warning: ${renderIssue(warning)}`).join('')

/** Mistakes with the lines they are in, fifty at most. */
export function renderIssues(issues: readonly Issue[]): string {
  const told = issues.slice(0, MAX_ISSUES).map(renderIssue).join('')
  const left = issues.length - MAX_ISSUES
  return left <= 0 ? told : `${told}... and ${left} more mistakes.\n`
}

function renderIssue(issue: Issue): string {
  const { excerpt } = issue
  return `${formatIssue(issue)}\n${excerpt === undefined ? '' : `${excerpt}\n`}`
}

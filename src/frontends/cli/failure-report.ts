import { formatFailureDetails, formatReason } from '../../harness/run/failure.ts'
import type { Run } from '../../harness/run/run.ts'
import { withProgramName } from './program-name.ts'

/**
 * Formats the failure reasons of a run and the command that reproduces it. Returns no lines if the
 * run passed.
 */
export function formatRunFailure(run: Run, program: string): readonly string[] {
  if (run.verdict.kind === 'passed') return []
  const lines = run.failures.flatMap((failure) => [
    formatReason(failure),
    ...formatFailureDetails(failure),
  ])
  const reproLine = `  Reproduce: ${withProgramName(run.reproCommand, program)}`
  return [...lines.map((line) => `  ${line}`), reproLine]
}

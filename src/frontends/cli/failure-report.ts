import { formatFailures } from '../../harness/run/format-failures.ts'
import type { Run } from '../../harness/run/run.ts'
import { withProgramName } from './program-name.ts'

/**
 * Formats the failure reasons of a run and the command that reproduces it. Returns no lines if the
 * run passed.
 */
export function formatRunFailure(run: Run, program: string): readonly string[] {
  if (run.verdict.kind === 'passed') return []
  const reproLine = `  Reproduce: ${withProgramName(run.reproCommand, program)}`
  return [...formatFailures(run.failures).map((line) => `  ${line}`), reproLine]
}

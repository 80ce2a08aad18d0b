import { formatFailures } from '../../harness/run/format-failures.ts'
import type { Run } from '../../harness/run/run.ts'
import { withProgramName } from './program-name.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/**
 * Returns the exit code for a run that a command has shown. Unless the run passed, first prints its
 * failures and the command that reproduces it.
 */
export function reportVerdict(run: Run, { err, name }: Terminal): ExitCode {
  if (run.verdict.kind === 'passed') return 0
  const reproLine = `Reproduce: ${withProgramName(run.reproCommand, name)}`
  err([...formatFailures(run.failures), reproLine].map((line) => `  ${line}\n`).join(''))
  return 1
}

import { formatFailures } from '../../harness/run/format-failures.ts'
import type { Run } from '../../harness/run/run.ts'
import { withProgramName } from './program-name.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/** Empty for the trace of a test, whose scenario has no file that a command could name. */
export const listReproCommand = ({ scenario, reproCommand }: Run): readonly string[] =>
  scenario.file === null ? [] : [reproCommand]

/**
 * Returns the exit code for a run that a command has shown. Unless the run passed, first prints its
 * failures and the command that reproduces it.
 */
export function reportVerdict(run: Run, { err, name }: Terminal): ExitCode {
  if (run.verdict.kind === 'passed') return 0
  const repro = listReproCommand(run).map(
    (command) => `Reproduce: ${withProgramName(command, name)}`,
  )
  err([...formatFailures(run.failures), ...repro].map((line) => `  ${line}\n`).join(''))
  return 1
}

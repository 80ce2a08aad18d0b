import { locateTroubleshootingPage } from '../../harness/files/package.ts'
import { formatReport } from '../../harness/report/format-report.ts'
import type { Run } from '../../harness/run/run.ts'
import { withProgramName } from './program-name.ts'
import type { ExitCode, Terminal } from './terminal.ts'

/**
 * Returns the command that reproduces a run, or an empty list if the scenario has no file, as in
 * the trace of a test.
 */
export const listReproCommand = ({ scenario, reproCommand }: Run): readonly string[] =>
  scenario.file === null ? [] : [reproCommand]

/**
 * Returns the exit code for a run that a command has shown. Unless the run passed, first prints its
 * report and the command that reproduces it.
 */
export function reportVerdict(run: Run, { err, name }: Terminal): ExitCode {
  if (run.verdict.kind === 'passed') return 0
  const repro = listReproCommand(run).map(
    (command) => `Reproduce: ${withProgramName(command, name)}`,
  )
  const report = formatReport(run.report(), { troubleshootingPage: locateTroubleshootingPage() })
  err([...report, ...repro].map((line) => `  ${line}\n`).join(''))
  return 1
}

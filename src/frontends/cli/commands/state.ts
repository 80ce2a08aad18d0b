import { locateTroubleshootingPage } from '../../../harness/files/package.ts'
import { formatReport } from '../../../harness/report/format-report.ts'
import { createReport } from '../../../harness/report/report.ts'
import { captureState } from '../../../harness/view/state.ts'
import { formatSimulationTitle, type RunUntilOptions, runScenarioUntil } from '../run-at.ts'
import { type ExitCode, resolveOutputStyle, type StyleOptions, type Terminal } from '../terminal.ts'

export interface StateCommandOptions extends RunUntilOptions, StyleOptions {
  readonly json?: boolean
}

/** Implements `etcdsim inspect state`: prints the report of a run at some time. */
export async function stateCommand(
  file: string,
  options: StateCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const simulation = await runScenarioUntil(file, options, terminal)
  const report = createReport(simulation)
  const style = {
    showsMembers: true,
    layout: resolveOutputStyle(terminal, options),
    troubleshootingPage: locateTroubleshootingPage(),
  }
  const lines =
    options.json === true
      ? [JSON.stringify({ ...captureState(simulation), report }, null, 2)]
      : [formatSimulationTitle(simulation), ...formatReport(report, style)]
  terminal.outStyled(`${lines.join('\n')}\n`)
  return 0
}

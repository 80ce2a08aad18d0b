import { renderState } from '../../../analysis/render/state-table.ts'
import { captureState } from '../../../harness/run/view/state.ts'
import { formatSimulationTitle, type RunUntilOptions, runScenarioUntil } from '../run-at.ts'
import { type ExitCode, resolveOutputStyle, type StyleOptions, type Terminal } from '../terminal.ts'

export interface StateCommandOptions extends RunUntilOptions, StyleOptions {
  readonly json?: boolean
}

/** Implements `etcdsim inspect state`: prints the state of every member at a point in a run. */
export async function stateCommand(
  file: string,
  options: StateCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const simulation = await runScenarioUntil(file, options, terminal)
  const view = captureState(simulation)
  const lines =
    options.json === true
      ? [JSON.stringify(view, null, 2)]
      : [
          formatSimulationTitle(simulation),
          ...renderState(view, resolveOutputStyle(terminal, options)),
        ]
  terminal.outStyled(`${lines.join('\n')}\n`)
  return 0
}

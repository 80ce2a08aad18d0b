import { renderState } from '../../../analysis/render/state-table.ts'
import { stateOf } from '../../../harness/run/view/state.ts'
import { type MomentWish, runAt, titleOf } from '../run-at.ts'
import { type ExitCode, type LookWish, lookOf, type Terminal } from '../terminal.ts'

/** What `etcdsim state` was asked. */
export interface StateCommandOptions extends MomentWish, LookWish {
  readonly json?: boolean
}

/** Prints what every member knows at a moment of a run. */
export async function state(
  file: string,
  options: StateCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const simulation = await runAt(file, options)
  const view = stateOf(simulation)
  const lines =
    options.json === true
      ? [JSON.stringify(view, null, 2)]
      : [titleOf(simulation), ...renderState(view, lookOf(terminal, options))]
  terminal.out(`${lines.join('\n')}\n`)
  return 0
}

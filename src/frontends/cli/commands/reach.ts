import { renderReach } from '../../../analysis/render/reach-table.ts'
import type { ReachMatrix } from '../../../analysis/render/reachability.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Simulation } from '../../../harness/run/simulation.ts'
import { firstBlocked, reachNow } from '../../../harness/run/view/reach.ts'
import { type MomentWish, runAt, titleOf } from '../run-at.ts'
import { type ExitCode, type LookWish, lookOf, type Terminal } from '../terminal.ts'

/** What `etcdsim reach` was asked. */
export interface ReachCommandOptions extends MomentWish, LookWish {
  readonly port?: number
  readonly json?: boolean
}

/** Prints who can reach whom at a moment of a run. */
export async function reach(
  file: string,
  options: ReachCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { port, json = false } = options
  const simulation = await runAt(file, options)
  const matrix = reachNow(simulation, port === undefined ? {} : { port })
  const lines = json
    ? [JSON.stringify(jsonOf(matrix, simulation), null, 2)]
    : [
        titleOf(simulation),
        ...renderReach(matrix, lookOf(terminal, options)),
        ...(options.at === undefined ? sayEarlier(simulation, matrix) : []),
      ]
  terminal.out(`${lines.join('\n')}\n`)
  return 0
}

/** At the end everybody may reach everybody again: then the first time is named when it was otherwise. */
function sayEarlier(simulation: Simulation, { cells }: ReachMatrix): readonly string[] {
  const first = cells.every(({ why }) => why === null) ? firstBlocked(simulation) : undefined
  if (first === undefined) return []
  const { at, from, to } = first
  const time = formatDuration(at)
  return [
    `It was otherwise before: at ${time} ${from} did not reach ${to}. Look with --at ${time}.`,
  ]
}

function jsonOf({ at, targets, cells }: ReachMatrix, { scenario, seed }: Simulation) {
  const pairs = cells.map(({ from, target: { host, port, role, machine }, outcome, why }) => ({
    from,
    to: machine,
    host,
    port,
    role,
    outcome,
    why,
  }))
  return { scenario: scenario.name, seed, atUs: at, targets, pairs }
}

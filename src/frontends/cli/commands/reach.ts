import { renderReachMatrix } from '../../../analysis/render/reach-table.ts'
import type { ReachMatrix } from '../../../analysis/render/reachability.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import { findFirstBlocked, probeReachability } from '../../../harness/view/reach.ts'
import { formatSimulationTitle, type RunUntilOptions, runScenarioUntil } from '../run-at.ts'
import { type ExitCode, resolveOutputStyle, type StyleOptions, type Terminal } from '../terminal.ts'

export interface ReachCommandOptions extends RunUntilOptions, StyleOptions {
  readonly port?: number
  readonly json?: boolean
}

/** Implements `etcdsim inspect reach`: prints the reachability matrix at a point in a run. */
export async function reachCommand(
  file: string,
  options: ReachCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { port, json = false } = options
  const simulation = await runScenarioUntil(file, options, terminal)
  const matrix = probeReachability(simulation, port === undefined ? {} : { port })
  const lines = json
    ? [JSON.stringify(toJson(matrix, simulation), null, 2)]
    : [
        formatSimulationTitle(simulation),
        ...renderReachMatrix(matrix, resolveOutputStyle(terminal, options)),
        ...(options.at === undefined ? formatEarlierBlock(simulation, matrix) : []),
      ]
  terminal.outStyled(`${lines.join('\n')}\n`)
  return 0
}

/**
 * If everything is reachable at the end of the run, points to the first connection that was blocked
 * earlier.
 */
function formatEarlierBlock(simulation: Simulation, { cells }: ReachMatrix): readonly string[] {
  const first = cells.every(({ reason }) => reason === null)
    ? findFirstBlocked(simulation)
    : undefined
  if (first === undefined) return []
  const { at, from, to } = first
  const time = formatDuration(at)
  return [`Earlier, at ${time}, ${from} could not reach ${to}. Use --at ${time} for details.`]
}

function toJson({ at, targets, cells }: ReachMatrix, { scenario, seed }: Simulation) {
  const pairs = cells.map(({ from, target: { host, port, role, machine }, outcome, reason }) => ({
    from,
    to: machine,
    host,
    port,
    role,
    outcome,
    reason,
  }))
  return { scenario: scenario.name, seed, atUs: at, targets, pairs }
}

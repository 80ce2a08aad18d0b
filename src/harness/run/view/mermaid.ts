import { formatMermaid, withLosses } from '../../../analysis/render/mermaid.ts'
import { walkRows } from '../../../analysis/render/walk/rows.ts'
import type { SimTime } from '../../../base/time.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Run } from '../run.ts'

/** A part of a run, both ends included. */
export interface MermaidWindow {
  readonly from?: SimTime | undefined
  readonly to?: SimTime | undefined
}

/**
 * A sequence diagram of a run, or of a part of it, in Mermaid's language: lines without line ends. Messages that
 * were lost are crossed.
 *
 * @example
 * ```ts
 * import { mermaidOf, runScenario, seconds } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = runScenario(loadScenario('scenarios/new-cluster.yaml'))
 * const diagram = mermaidOf(run, { to: seconds(5) }).join('\n')
 * ```
 */
export function renderMermaid(run: Run, { from = 0, to = Infinity }: MermaidWindow): readonly string[] {
  const { scenario, trace, story, violations, end } = run
  const events: Recorded[] = []
  for (const recorded of trace)
    if (recorded.t >= from && recorded.t <= to) events.push(recorded)
  const shown = new Set(events.map(({ seq }) => seq))
  // Null only where the chronicle has refused to be read.
  const steps = (story?.bound ?? []).filter(({ seq }) => shown.has(seq))
  const rows = withLosses(walkRows(events, steps, violations), events)
  return formatMermaid(rows, {
    hosts: [
      ...(scenario.discovery === null ? [] : [{ name: 'discovery', ip: scenario.discovery.ip }]),
      ...scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    ],
    longest: end.at,
  })
}

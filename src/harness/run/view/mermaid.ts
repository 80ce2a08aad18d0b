import { addPacketLossRows, formatMermaid } from '../../../analysis/render/mermaid.ts'
import { buildWalkRows } from '../../../analysis/render/walk/rows.ts'
import type { SimTime } from '../../../base/time.ts'
import { addressOf } from '../../../world/config.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Run } from '../run.ts'

/** A range of virtual time in microseconds, inclusive at both ends. Default: the whole run. */
export interface MermaidWindow {
  /** Default: the start of the run. */
  readonly from?: SimTime | undefined
  /** Default: the end of the run. */
  readonly to?: SimTime | undefined
}

/**
 * Renders a run, or a time range of it, as a Mermaid sequence diagram. Lost messages end in a
 * cross. Returns lines without trailing newlines.
 */
export function renderMermaid(
  run: Run,
  { from = 0, to = Infinity }: MermaidWindow,
): readonly string[] {
  const { scenario, trace, narration, violations, end } = run
  const events: TraceRecord[] = []
  for (const recorded of trace) if (recorded.t >= from && recorded.t <= to) events.push(recorded)
  const shown = new Set(events.map(({ seq }) => seq))
  // The narration is null only if the trace was not retained, and then iterating over it has
  // already thrown.
  const steps = (narration?.bound ?? []).filter(({ seq }) => shown.has(seq))
  const messages = run.narratedMessages().filter(({ arrivesAt }) => arrivesAt <= to)
  const rows = addPacketLossRows(buildWalkRows(events, steps, violations, messages), events)
  return formatMermaid(rows, {
    hosts: [
      ...(scenario.discovery === null ? [] : [{ name: DISCOVERY_HOST, ip: scenario.discovery.ip }]),
      ...scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    ],
    maxTime: end.at,
  })
}

import { addPacketLossRows, formatMermaid } from '../../analysis/render/mermaid.ts'
import { isBallot } from '../../analysis/render/walk/raft-arrows.ts'
import { buildWalkRows } from '../../analysis/render/walk/rows.ts'
import type { SimTime } from '../../base/time.ts'
import { addressOf } from '../../world/config.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import type { ObservedMessage } from '../../world/raft-history.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { replayRaftMessages } from '../run/replay.ts'
import type { Run } from '../run/run.ts'

/** A range of virtual time in microseconds, inclusive at both ends. Default: the whole run. */
export interface MermaidWindow {
  /** Default: the start of the run. */
  readonly from?: SimTime | undefined
  /** Default: the end of the run. */
  readonly to?: SimTime | undefined
}

/**
 * Renders a run, or a time range of it, as a Mermaid sequence diagram. Lost messages end in a
 * cross. Votes are drawn unless the run is a saved one. Returns lines without trailing newlines.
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
  const messages = listMessages(run).filter(({ arrivesAt }) => arrivesAt >= from && arrivesAt <= to)
  const rows = buildWalkRows(events, steps, violations, messages, [], { showsVotes: true })
  return formatMermaid(addPacketLossRows(rows, events), {
    hosts: [
      ...(scenario.discovery === null ? [] : [{ name: DISCOVERY_HOST, ip: scenario.discovery.ip }]),
      ...scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    ],
    maxTime: end.at,
  })
}

/** Returns the Raft messages that the narration needs, or else only those of elections. */
function listMessages(run: Run): readonly ObservedMessage[] {
  const narrated = run.narratedMessages()
  const end = run.endState()
  if (narrated.length > 0 || end === null) return narrated
  return replayRaftMessages(run.scenario, end.options, end).filter(({ type }) => isBallot(type))
}

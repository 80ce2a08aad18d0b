import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'

/**
 * Maximum number of events per machine. The first `FIRST_STEPS` and the most recent ones are
 * retained.
 */
const MAX_STEPS = 32
const FIRST_STEPS = 8

/** By machine: sequence numbers of its discovery and join events since its last registration. */
export type DiscoveryHistories = Map<string, number[]>

/** The event kinds that `trackDiscovery` needs. */
export const DISCOVERY_HISTORY_KINDS: readonly TraceEvent['kind'][] = [
  'discovery.registered',
  'discovery.state-created',
  'discovery.state-found',
  'discovery.peers-listed',
  'discovery.failed',
  'cluster.join-failed',
  'cluster.join-accepted',
]

/**
 * Appends an event to its machine's history. A registration starts a new history; unrelated kinds
 * are ignored.
 */
export function trackDiscovery(histories: DiscoveryHistories, recorded: TraceRecord): void {
  const { machine, seq, event } = recorded
  if (machine === null || !DISCOVERY_HISTORY_KINDS.includes(event.kind)) return
  const history = histories.get(machine)
  if (history === undefined || event.kind === 'discovery.registered') {
    histories.set(machine, [seq])
    return
  }
  if (history.length === MAX_STEPS) history.splice(FIRST_STEPS, 1)
  history.push(seq)
}

export function getDiscoveryHistory(
  histories: DiscoveryHistories,
  machine: string,
): readonly number[] {
  return histories.get(machine) ?? []
}

export function cloneDiscoveryHistories(histories: DiscoveryHistories): DiscoveryHistories {
  return new Map([...histories].map(([machine, steps]) => [machine, [...steps]]))
}

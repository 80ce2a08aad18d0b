import { type SimTime, seconds } from '../../base/time.ts'
import type { Recorded, TraceEvent } from '../../world/trace/event.ts'

/** A client that waits longer than this is seen to wait. */
const TIMEOUT_US = seconds(1)

const OUTCOMES: ReadonlySet<TraceEvent['kind']> = new Set([
  ...(['client.responded', 'client.failed', 'etcdctl.output', 'etcdctl.exited'] as const),
])

/** Calls whose outcome comes late or never. */
export function slowCalls(events: readonly Recorded[]): ReadonlySet<string> {
  const begun = new Map<string, SimTime>()
  const slow = new Set<string>()
  for (const { t, event } of events) {
    if (event.kind === 'client.requested' || event.kind === 'etcdctl.started') {
      if (!begun.has(event.id)) begun.set(event.id, t)
      slow.add(event.id)
    } else if (OUTCOMES.has(event.kind) && 'id' in event) {
      if (t - (begun.get(event.id) ?? t) <= TIMEOUT_US) slow.delete(event.id)
    }
  }
  return slow
}

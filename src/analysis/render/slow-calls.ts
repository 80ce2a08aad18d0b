import { type SimTime, seconds } from '../../base/time.ts'
import type { TraceEvent, TraceRecord } from '../../world/runtime/trace-record.ts'

/** A request that takes longer than this gets a "pending" row. */
const SLOW_THRESHOLD_US = seconds(1)

const OUTCOMES: ReadonlySet<TraceEvent['kind']> = new Set([
  'client.responded',
  'client.failed',
  'etcdctl.output',
  'etcdctl.exited',
])

/** Returns the IDs of client requests that complete slowly or never. */
export function findSlowCalls(events: readonly TraceRecord[]): ReadonlySet<string> {
  const startTimes = new Map<string, SimTime>()
  const slow = new Set<string>()
  for (const { t, event } of events) {
    if (event.kind === 'client.requested' || event.kind === 'etcdctl.started') {
      if (!startTimes.has(event.id)) startTimes.set(event.id, t)
      slow.add(event.id)
    } else if (OUTCOMES.has(event.kind) && 'id' in event) {
      if (t - (startTimes.get(event.id) ?? t) <= SLOW_THRESHOLD_US) slow.delete(event.id)
    }
  }
  return slow
}

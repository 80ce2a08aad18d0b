import type { TraceEvent, TraceRecord } from '../../../src/world/trace-record.ts'

/**
 * One event of a handwritten trace. `t` is in microseconds, and `cause` defaults to the previous
 * event.
 */
export type EventSpec = readonly [
  t: number,
  machine: string | null,
  event: TraceEvent,
  cause?: number,
]

/** Builds trace records from handwritten events. */
export function runOf(...events: readonly EventSpec[]): readonly TraceRecord[] {
  return events.map(([t, machine, event, cause], index) => ({
    seq: index + 1,
    t,
    machine,
    cause: cause ?? index,
    event,
  }))
}

import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import { formatRecord } from '../format-event.ts'

/**
 * Renders a run as a ShiViz log: the parser regex, an empty delimiter line, then two lines per
 * event. Vector clocks are derived from each event's cause. Lines have no trailing newline.
 *
 * Source: DistributedClocks/shiviz, js/model/logParser.js and vectorTimestamp.js.
 */
export function* renderShiviz(events: Iterable<TraceRecord>): Generator<string> {
  yield '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})'
  yield ''
  const clocks = new Map<string, ReadonlyMap<string, number>>()
  const clocksBySeq = new Map<number, ReadonlyMap<string, number>>()
  for (const recorded of events) {
    const host = (recorded.machine ?? 'outside').replace(/\s/g, '_')
    const clock = new Map(clocks.get(host))
    for (const [other, count] of clocksBySeq.get(recorded.cause) ?? []) {
      clock.set(other, Math.max(count, clock.get(other) ?? 0))
    }
    clock.set(host, (clocks.get(host)?.get(host) ?? 0) + 1)
    clocks.set(host, clock)
    clocksBySeq.set(recorded.seq, clock)
    yield formatRecord(recorded).replace(/\s+/g, ' ')
    yield `${host} ${JSON.stringify(Object.fromEntries(clock))}`
  }
}

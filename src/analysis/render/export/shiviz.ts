import type { Recorded } from '../../../world/trace/event.ts'
import { describe } from '../format-event.ts'

/**
 * A run for ShiViz: the expression by which it reads, an empty delimiter, then two lines for each event, with a
 * vector clock that is made of what caused what. Lines have no line ends.
 *
 * Source: DistributedClocks/shiviz, js/model/logParser.js and vectorTimestamp.js.
 */
export function* renderShiviz(events: Iterable<Recorded>): Generator<string> {
  yield '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})'
  yield ''
  const clocks = new Map<string, ReadonlyMap<string, number>>()
  const ofEvents = new Map<number, ReadonlyMap<string, number>>()
  for (const recorded of events) {
    const host = (recorded.machine ?? 'outside').replace(/\s/g, '_')
    const clock = new Map(clocks.get(host))
    for (const [other, count] of ofEvents.get(recorded.cause) ?? []) {
      clock.set(other, Math.max(count, clock.get(other) ?? 0))
    }
    clock.set(host, (clocks.get(host)?.get(host) ?? 0) + 1)
    clocks.set(host, clock)
    ofEvents.set(recorded.seq, clock)
    yield describe(recorded).replace(/\s+/g, ' ')
    yield `${host} ${JSON.stringify(Object.fromEntries(clock))}`
  }
}

import type { AppendOnlyList } from '../base/append-only-list.ts'
import { UNLIMITED_PERIODS } from '../base/extrapolate.ts'
import type { Micros, SimTime } from '../base/time.ts'
import type { DomainEvent, JournalLine } from '../sim/host/event.ts'
import type { TimestampFormatter } from '../sim/host/system.ts'
import type { SnapshotComparison } from './fast-forward/steady-state.ts'

/** A recorded event with the context needed to record it again at a later time. */
export interface EventTemplate {
  readonly at: SimTime
  /** Host number, or null for world-level events. */
  readonly host: number | null
  readonly cause: number
  /** Cumulative counts of handled events and PRNG draws. */
  readonly handled: number
  readonly draws: number
  /** Journal lines are stored without their timestamp prefix. */
  readonly event: DomainEvent
  readonly date: TimestampFormatter | undefined
}

/** Event templates, indexed by `seq`. */
export type EventTemplates = AppendOnlyList<EventTemplate>

/** Prepends the program's timestamp to a journal line. Other events are returned unchanged. */
export function withTimestamp(
  event: DomainEvent,
  date: TimestampFormatter | undefined,
  wallClock: Micros,
): DomainEvent {
  if (date === undefined || event.kind !== 'journal.line') return event
  // Avoids object spread for speed, as in machines.ts: a third of all events are journal lines.
  const { kind, source, pid, text } = event as JournalLine
  return { kind, source, pid, text: date(wallClock) + text } as JournalLine
}

const withKindOnly = (template: EventTemplate): EventTemplate => ({
  ...template,
  event: { kind: template.event.kind },
})

/**
 * Returns how many more cycles can repeat the last `count` events, judging by the last three
 * cycles.
 *
 * Causes are compared only for the last two cycles, because those of the first may predate the
 * cycle. Each cause must either stay the same or advance by exactly one cycle.
 *
 * @param isLoop If true, the events need to agree only in kind, because they can be replayed.
 */
export function countEventRepeats(
  templates: EventTemplates,
  count: number,
  cycleUs: Micros,
  comparison: SnapshotComparison,
  isLoop: boolean,
): number {
  let times = count === 0 || templates.length >= 3 * count ? UNLIMITED_PERIODS : 0
  // The newest events come first, because those of a skipped period are slow to compute.
  for (let index = templates.next - 1; index >= templates.next - count && times > 0; index -= 1) {
    const [one, two] = [templates.at(index - 2 * count), templates.at(index - count)]
    const three = templates.at(index)
    if (one === undefined || two === undefined || three === undefined) return 0
    const causeShift = three.cause - two.cause
    if (two.at + cycleUs !== three.at || (causeShift !== 0 && causeShift !== count)) return 0
    const first = { ...one, cause: two.cause - causeShift }
    // The limit of an event that is linear applies in a loop too, since that event is extrapolated.
    const isReplayed = isLoop && comparison.timesOf(one.event, two.event, three.event) === 0
    const [a, b, c] = isReplayed ? [first, two, three].map(withKindOnly) : [first, two, three]
    times = Math.min(times, comparison.timesOf(a, b, c))
  }
  return times
}

import type { GrowingList } from '../../base/append-only-list.ts'
import { FOR_EVER } from '../../base/extrapolate.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { DomainEvent, JournalLine } from '../../sim/host/event.ts'
import type { DateLine } from '../../sim/host/system.ts'
import type { Comparison } from './fast-forward/steady-state.ts'

/** A chronicled event with all that it takes to chronicle the like of it at another time. */
export interface Told {
  readonly at: SimTime
  /** Number of its host; null for events of the world as a whole. */
  readonly host: number | null
  readonly cause: number
  /** Events handled and draws made until then. */
  readonly handled: number
  readonly draws: number
  /** A line of a journal comes without its date. */
  readonly event: DomainEvent
  readonly date: DateLine | undefined
}

/** Told events by their numbers in the chronicle. */
export type Notes = GrowingList<Told>

/** The event as the chronicle has it: with the date that its program puts before the line. */
export function dated(
  event: DomainEvent,
  date: DateLine | undefined,
  wallClock: Micros,
): DomainEvent {
  if (date === undefined || event.kind !== 'journal.line') return event
  // Only a line has a date. Written out, as in machines.ts: a third of all events are lines.
  const { kind, source, pid, text } = event as JournalLine
  return { kind, source, pid, text: date(wallClock) + text } as JournalLine
}

/**
 * How many more times the last `count` events can be told as they were three times, a cycle apart.
 *
 * The causes of the first time may lie before all cycles: of the last two each is the same event, or the one
 * that took its place.
 */
export function toldTimes(
  notes: Notes,
  count: number,
  cycleUs: Micros,
  comparison: Comparison,
): number {
  let times = count === 0 || notes.length >= 3 * count ? FOR_EVER : 0
  for (let index = notes.next - count; index < notes.next && times > 0; index += 1) {
    const [one, two] = [notes.at(index - 2 * count), notes.at(index - count)]
    const three = notes.at(index)
    if (one === undefined || two === undefined || three === undefined) return 0
    const moved = three.cause - two.cause
    if (two.at + cycleUs !== three.at || (moved !== 0 && moved !== count)) return 0
    const first = { ...one, cause: two.cause - moved }
    times = Math.min(times, comparison.timesOf(first, two, three))
  }
  return times
}

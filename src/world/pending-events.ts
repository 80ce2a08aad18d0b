import { UNLIMITED_PERIODS } from '../base/extrapolate.ts'
import { type Micros, NEVER, type SimTime } from '../base/time.ts'
import {
  eventClassOf,
  type ScheduledEvent,
  STEP_EVENT,
  STOP_EVENT,
  TIMER_EVENT,
} from '../sim/kernel/event-priority.ts'
import type { Packet } from '../sim/network/packet.ts'
import type { Core } from './core.ts'
import type { SnapshotComparison, StateExtrapolator } from './fast-forward/steady-state.ts'

/** A future event: an armed timer, or a queued event such as a packet arrival. */
export interface PendingEvent extends ScheduledEvent {
  /** Absent for timers. */
  readonly payload?: Packet | null
  /** Queue handle. Absent for timers. */
  readonly handle?: number
}

/**
 * Excludes timers, which `Deadlines` lists, and steps and stop markers, which are not world state.
 */
function isQueueOnly(rank: number): boolean {
  const eventClass = eventClassOf(rank)
  return eventClass !== TIMER_EVENT && eventClass !== STEP_EVENT && eventClass !== STOP_EVENT
}

/** Returns all pending events in due order. */
export function listPendingEvents({ deadlines, queue }: Core): readonly PendingEvent[] {
  return [...deadlines.armed(), ...queue.pending(isQueueOnly)].sort(
    (a, b) => a.at - b.at || a.rank - b.rank || a.serial - b.serial,
  )
}

/**
 * Compares the pending events at three times that are one cycle apart. Returns how many more cycles
 * they can repeat for, and the due time of the earliest event that does not recur with the cycle.
 */
export function comparePendingEvents(
  [first, second, third]: readonly [
    readonly PendingEvent[],
    readonly PendingEvent[],
    readonly PendingEvent[],
  ],
  cycleUs: Micros,
  comparison: SnapshotComparison,
): { readonly times: number; readonly nextOneOffAt: SimTime } {
  let nextOneOffAt = NEVER
  let times =
    first.length === third.length && second.length === third.length ? UNLIMITED_PERIODS : 0
  for (let index = 0; index < third.length && times > 0; index += 1) {
    const [one, two, three] = [first[index], second[index], third[index]]
    if (one === undefined || two === undefined || three === undefined) return NO_CYCLE
    if (two.at === three.at) nextOneOffAt = Math.min(nextOneOffAt, three.at)
    else if (two.at + cycleUs !== three.at || one.at + cycleUs !== two.at) return NO_CYCLE
    times = Math.min(
      times,
      // The rank of a packet identifies its link. Other ranks contain a process ID, which may grow.
      three.payload && two.rank !== three.rank
        ? 0
        : comparison.timesOf(one.rank, two.rank, three.rank),
      comparison.timesOf(one.serial, two.serial, three.serial),
      comparison.timesOf(one.cause, two.cause, three.cause),
      comparison.timesOf(one.payload, two.payload, three.payload),
    )
  }
  return { times, nextOneOffAt }
}

const NO_CYCLE = { times: 0, nextOneOffAt: 0 } as const

/** Reschedules the recurring pending events by the number of cycles being skipped. */
export function shiftPendingEvents(
  { deadlines, queue }: Core,
  before: readonly PendingEvent[],
  now: readonly PendingEvent[],
  extrapolator: StateExtrapolator,
): void {
  const moving = now.flatMap((event, index) => {
    const previous = before[index]
    return previous === undefined || previous.at === event.at ? [] : [{ was: previous, event }]
  })
  for (const { event } of moving) {
    if (event.handle === undefined) deadlines.disarm(event.rank, event.serial)
    else queue.cancel(event.handle)
  }
  for (const { was: previous, event } of moving) {
    const next = extrapolator.extrapolate(previous, event, event) as PendingEvent
    const { at, rank, serial, cause, payload = null } = next
    if (event.handle === undefined) deadlines.arm(rank, serial, at, cause)
    else queue.push(at, rank, serial, payload, cause)
  }
}

import { FOR_EVER } from '../../../base/extrapolate.ts'
import type { Micros } from '../../../base/time.ts'
import type { Core } from '../core.ts'
import { type Notes, toldTimes } from '../event-template.ts'
import { compareAwaited, moveAwaited } from '../pending-events.ts'
import { type Landmark, stateOf } from './checkpoint.ts'
import { tellAgain } from './repeat-events.ts'
import { Comparison, Continuation } from './steady-state.ts'

/** To leap over fewer events costs more than to live through them. */
const LEAST_EVENTS = 500

/** A change of the world that has come round twice, and so will again. */
export interface Cycle {
  /** The world before the last two, between them, and now. */
  readonly first: Landmark
  readonly before: Landmark
  readonly now: Landmark
  readonly lengthUs: Micros
  readonly comparison: Comparison
  /** How often it can come round as far as the world itself is concerned. */
  readonly times: number
}

/** The shortest cycle that has come round twice until now. */
export function findCycle(
  trail: readonly Landmark[],
  now: Landmark,
  notes: Notes,
): Cycle | undefined {
  for (let place = trail.length - 1; place >= 0; place -= 1) {
    const before = trail[place]
    const first = trail.find(({ at }) => before !== undefined && at === 2 * before.at - now.at)
    if (before === undefined || first === undefined) continue
    const comparison = new Comparison()
    const times = compare(first, before, now, notes, comparison)
    if (times > 0) {
      return { first, before, now, lengthUs: now.at - before.at, comparison, times }
    }
  }
  return undefined
}

/** How often the world can change as it did between three landmarks; 0 when that was no cycle. */
function compare(
  first: Landmark,
  second: Landmark,
  third: Landmark,
  notes: Notes,
  comparison: Comparison,
): number {
  // Most that are no cycles differ in how much happened.
  if (comparison.timesOf(first.counts, second.counts, third.counts) === 0) return 0
  const lengthUs = third.at - second.at
  const awaited = [first.awaited, second.awaited, third.awaited] as const
  const { times, nextTurn } = compareAwaited(awaited, lengthUs, comparison)
  const told = third.counts.told - second.counts.told
  const most = Math.min(
    times,
    Math.floor((nextTurn - 1 - third.at) / lengthUs),
    toldTimes(notes, told, lengthUs, comparison),
    timesLeft(first.fastForwardLimits, second.fastForwardLimits, third.fastForwardLimits),
  )
  if (most * (third.counts.handled - second.counts.handled) < LEAST_EVENTS) return 0
  return Math.min(most, comparison.timesOf(first.state, second.state, third.state))
}

/** How often something can be left, or be over, as before. */
function timesLeft(
  first: readonly number[],
  second: readonly number[],
  third: readonly number[],
): number {
  if (first.length !== third.length || second.length !== third.length) return 0
  const times = third.map((left, place) => {
    const [one = left, two = left] = [first[place], second[place]]
    if (one === left && two === left) return FOR_EVER
    const by = left - two
    if (two - one !== by) return 0
    // What ran out meanwhile may have changed the course.
    if (one >= 0 !== left >= 0) return 0
    if (left >= 0) return by > 0 ? FOR_EVER : Math.floor(left / -by)
    return by < 0 ? FOR_EVER : Math.floor((-1 - left) / by)
  })
  return Math.min(FOR_EVER, ...times)
}

/** Lets a cycle come round so many times at once. */
export function repeat(core: Core, cycle: Cycle, times: number, notes: Notes): void {
  const { before, now, lengthUs, comparison } = cycle
  tellAgain(core, notes, { count: now.counts.told - before.counts.told, times, comparison })
  const continuation = new Continuation(comparison, times)
  continuation.of(before.state, stateOf(core), now.state)
  moveAwaited(core, before.awaited, now.awaited, continuation)
  const [handled, draws] = [now.counts.handled, now.counts.draws]
  core.skipTo(
    now.at + times * lengthUs,
    handled + times * (handled - before.counts.handled),
    draws + times * (draws - before.counts.draws),
  )
}

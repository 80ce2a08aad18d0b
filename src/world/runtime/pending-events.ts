import { FOR_EVER } from '../../base/extrapolate.ts'
import { type Micros, NEVER, type SimTime } from '../../base/time.ts'
import { classOf, type Scheduled, STEP, STOP, TIMER } from '../../sim/kernel/event-priority.ts'
import type { Packet } from '../../sim/network/packet.ts'
import type { Core } from './core.ts'
import type { Comparison, Continuation } from './fast-forward/steady-state.ts'

/** Something that a world waits for: a deadline, or a queued event such as the arrival of a packet. */
export interface Awaited extends Scheduled {
  /** A deadline has none. */
  readonly payload?: Packet | null
  /** The place of a queued event in the queue. */
  readonly handle?: number
}

/** Deadlines are known already, and what is planned from outside is no part of the world. */
function isQueuedAlone(rank: number): boolean {
  const eventClass = classOf(rank)
  return eventClass !== TIMER && eventClass !== STEP && eventClass !== STOP
}

/** All that a world waits for, in the order in which it is due. */
export function awaitedBy({ deadlines, queue }: Core): readonly Awaited[] {
  return [...deadlines.armed(), ...queue.pending(isQueuedAlone)].sort(
    (one, other) => one.at - other.at || one.rank - other.rank || one.serial - other.serial,
  )
}

/**
 * Compares what was awaited at three moments, a cycle apart: how many more times it can come round, and when
 * something has its turn that did not, but waits for its time.
 */
export function compareAwaited(
  [first, second, third]: readonly [readonly Awaited[], readonly Awaited[], readonly Awaited[]],
  cycleUs: Micros,
  comparison: Comparison,
): { readonly times: number; readonly nextTurn: SimTime } {
  let nextTurn = NEVER
  let times = first.length === third.length && second.length === third.length ? FOR_EVER : 0
  for (let place = 0; place < third.length && times > 0; place += 1) {
    const [one, two, three] = [first[place], second[place], third[place]]
    const isSame = one?.rank === three?.rank && two?.rank === three?.rank
    if (!isSame || one === undefined || two === undefined || three === undefined) return NO_CYCLE
    if (two.at === three.at) nextTurn = Math.min(nextTurn, three.at)
    else if (two.at + cycleUs !== three.at || one.at + cycleUs !== two.at) return NO_CYCLE
    times = Math.min(
      times,
      comparison.timesOf(one.serial, two.serial, three.serial),
      comparison.timesOf(one.cause, two.cause, three.cause),
      comparison.timesOf(one.payload, two.payload, three.payload),
    )
  }
  return { times, nextTurn }
}

const NO_CYCLE = { times: 0, nextTurn: 0 } as const

/** Lets what comes round do so as often as the continuation says. */
export function moveAwaited(
  { deadlines, queue }: Core,
  before: readonly Awaited[],
  now: readonly Awaited[],
  continuation: Continuation,
): void {
  const moving = now.flatMap((event, place) => {
    const was = before[place]
    return was === undefined || was.at === event.at ? [] : [{ was, event }]
  })
  for (const { event } of moving) {
    if (event.handle === undefined) deadlines.disarm(event.rank, event.serial)
    else queue.cancel(event.handle)
  }
  for (const { was, event } of moving) {
    const next = continuation.of(was, event, event) as Awaited
    const { at, rank, serial, cause, payload = null } = next
    if (event.handle === undefined) deadlines.arm(rank, serial, at, cause)
    else queue.push(at, rank, serial, payload, cause)
  }
}

// The discrete-event kernel: virtual time, event ordering and randomness. It knows nothing about
// etcd.
//
// `EventQueue` orders events by time, rank (event-priority.ts) and serial. `Deadlines` adds
// resettable timers, and `runLoop` steps a world until a stop condition. `Prng` provides named
// random streams, clock.ts models skew and drift, and `Fingerprint` hashes a run to check
// determinism. All state can be cloned, so that a simulation can be forked.

import { assert, assertDefined } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import type { ScheduledEvent } from './event-priority.ts'

const MAX_INT31 = 2 ** 31 - 1

/**
 * The low 20 bits of a handle are the event's slot. The high bits count how often the slot has
 * been reused, so that a stale handle is not mistaken for the slot's current event.
 */
const SLOT_COUNT = 2 ** 20
const slotOf = (handle: number): number => handle & (SLOT_COUNT - 1)

/** A queued event, with its handle for `cancel`. */
export interface PendingEvent<P> extends ScheduledEvent {
  readonly payload: P
  readonly handle: number
}

/**
 * A priority queue of events ordered by time, rank and serial. Insertion order never matters.
 * Time is monotonic: no event can be pushed before `at`.
 *
 * Each pending event occupies a slot, and a binary heap orders the slots. Moving and comparing
 * numbers instead of objects makes a long run faster.
 */
export class EventQueue<P> {
  /** Time of the last popped event; initially 0. */
  at: SimTime = 0
  /** The slots of the pending events, as a min-heap. */
  private heap: number[] = []
  /** The event in each slot. Events are immutable, so clones of the queue share them. */
  private events: (PendingEvent<P> | undefined)[] = []
  /** The time of the event in each slot. */
  private times: SimTime[] = []
  /** The index of each slot in `heap`. */
  private positions: number[] = []
  /** For each free slot, the handle that the next event in that slot will get. */
  private freeHandles: number[] = []
  private lastPopped: PendingEvent<P> | undefined

  get size(): number {
    return this.heap.length
  }

  /** Rank of the last popped event; initially 0. */
  get rank(): number {
    return this.lastPopped?.rank ?? 0
  }

  /** Serial of the last popped event; initially 0. */
  get serial(): number {
    return this.lastPopped?.serial ?? 0
  }

  /** Sequence number of the trace event that caused the last popped event; initially 0. */
  get cause(): number {
    return this.lastPopped?.cause ?? 0
  }

  /** Payload of the last popped event. */
  get payload(): P {
    assert(this.lastPopped !== undefined, 'an event must be popped before its payload is read')
    return this.lastPopped.payload
  }

  /**
   * Schedules an event. No two pending events may have the same time, rank and serial: an assertion
   * fails when the heap first compares them, which is before either is popped.
   *
   * @param at Integer microseconds; finite and not before `queue.at`.
   * @param rank Orders simultaneous events; 0 to 2^31-1. See `eventRank`.
   * @param serial Orders simultaneous events of equal rank; 0 to 2^31-1.
   * @param cause Sequence number of the causing trace event; 0 for none.
   * @returns A handle for `cancel`, valid until the event is popped or cancelled.
   */
  push(at: SimTime, rank: number, serial: number, payload: P, cause: number): number {
    assert(
      Number.isSafeInteger(at) && at >= this.at,
      'an event time must be an integer and not in the past',
    )
    assert(
      (rank & MAX_INT31) === rank && (serial & MAX_INT31) === serial,
      'rank and serial must be 31-bit unsigned integers',
    )
    const handle = this.freeHandles.pop() ?? this.addSlot()
    const slot = slotOf(handle)
    this.events[slot] = { at, rank, serial, cause, payload, handle }
    this.times[slot] = at
    this.siftUp(slot, this.size)
    return handle
  }

  /** Returns false if the event was already popped or cancelled. */
  isPending(handle: number): boolean {
    return this.events[slotOf(handle)]?.handle === handle
  }

  /** Removes a pending event. Fails an assertion if it was already popped or cancelled. */
  cancel(handle: number): void {
    assert(this.isPending(handle), 'the handle must refer to a pending event')
    this.remove(handle)
  }

  /**
   * Removes the next event and exposes it through `at`, `rank`, `serial`, `cause` and `payload`.
   * Returns false if the queue is empty.
   */
  pop(): boolean {
    if (this.size === 0) return false
    const next = this.eventIn(this.slotAt(0))
    this.remove(next.handle)
    this.lastPopped = next
    this.at = next.at
    return true
  }

  /**
   * Moves the time of an empty queue back to `at`, after the last entry turned out to be a stale
   * deadline.
   */
  rewind(at: SimTime): void {
    assert(this.size === 0 && at <= this.at, 'only an empty queue can be rewound')
    this.at = at
  }

  /** Returns the time of the next event without removing it; NEVER if the queue is empty. */
  nextAt(): SimTime {
    return this.size === 0 ? NEVER : this.eventIn(this.slotAt(0)).at
  }

  /** Returns the pending events whose rank matches, in unspecified order. */
  pending(predicate: (rank: number) => boolean): readonly PendingEvent<P>[] {
    return this.heap.map((slot) => this.eventIn(slot)).filter(({ rank }) => predicate(rank))
  }

  /** Returns an independent copy in which the same handles are valid. Payloads are shared. */
  clone(): EventQueue<P> {
    const copy = new EventQueue<P>()
    copy.at = this.at
    copy.heap = this.heap.slice()
    copy.events = this.events.slice()
    copy.times = this.times.slice()
    copy.positions = this.positions.slice()
    copy.freeHandles = this.freeHandles.slice()
    copy.lastPopped = this.lastPopped
    return copy
  }

  /** Adds a slot and returns its first handle. */
  private addSlot(): number {
    const slot = this.positions.length
    assert(slot < SLOT_COUNT, 'at most 2^20 events can be pending')
    this.positions.push(0)
    return slot
  }

  /** Frees an event's slot, and closes the gap in the heap. */
  private remove(handle: number): void {
    const slot = slotOf(handle)
    this.events[slot] = undefined
    this.freeHandles.push((handle + SLOT_COUNT) & MAX_INT31)
    const last = this.heap.pop()
    if (last === undefined || last === slot) return
    this.siftUp(last, this.moveVacancyToLeaf(this.positions[slot] ?? 0))
  }

  /** Stores a slot at the vacant position `from`, or nearer the root if its event is earlier. */
  private siftUp(slot: number, from: number): void {
    let position = from
    while (position > 0) {
      const parent = parentOf(position)
      if (this.isBefore(this.slotAt(parent), slot)) break
      this.store(this.slotAt(parent), position)
      position = parent
    }
    this.store(slot, position)
  }

  /**
   * Fills the vacant position `from` with its earlier child, and so on down to a leaf. Returns the
   * position of that leaf, which is then vacant. This takes about half the comparisons of sifting
   * the last slot down, because that slot usually belongs near the leaves.
   */
  private moveVacancyToLeaf(from: number): number {
    const { size } = this
    let position = from
    for (let left = 2 * from + 1; left < size; left = 2 * position + 1) {
      const right = left + 1
      const isRightFirst = right < size && this.isBefore(this.slotAt(right), this.slotAt(left))
      const child = isRightFirst ? right : left
      this.store(this.slotAt(child), position)
      position = child
    }
    return position
  }

  private isBefore(slot: number, otherSlot: number): boolean {
    const at = this.times[slot] ?? 0
    const otherAt = this.times[otherSlot] ?? 0
    return at === otherAt ? winsTie(this.eventIn(slot), this.eventIn(otherSlot)) : at < otherAt
  }

  private store(slot: number, position: number): void {
    this.heap[position] = slot
    this.positions[slot] = position
  }

  private slotAt(position: number): number {
    return this.heap[position] ?? 0
  }

  private eventIn(slot: number): PendingEvent<P> {
    return assertDefined(this.events[slot], 'every slot in the heap holds an event')
  }
}

const parentOf = (position: number): number => (position - 1) >> 1

/** Returns true if `event` is handled before `other`, which is due at the same time. */
function winsTie(event: ScheduledEvent, other: ScheduledEvent): boolean {
  if (event.rank !== other.rank) return event.rank < other.rank
  assert(event.serial !== other.serial, 'simultaneous events must differ in rank or serial')
  return event.serial < other.serial
}

// The discrete-event kernel: virtual time, event ordering and randomness. It knows nothing about
// etcd.
//
// `EventQueue` orders events by time, rank (event-priority.ts) and serial. It is built from
// event-slots.ts, sorted-slots.ts, bucket-ring.ts, timing-wheel.ts and due-heap.ts. `Deadlines`
// adds resettable timers, and `runLoop` steps a world until a stop condition. `Prng` provides named
// random streams, clock.ts models skew and drift, and `Fingerprint` hashes a run to check
// determinism. All state can be cloned, so that a simulation can be forked.

import { assert } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import { BucketRing, IN_RING, RING_SPAN_US } from './bucket-ring.ts'
import { DueHeap, IN_HEAP } from './due-heap.ts'
import type { ScheduledEvent } from './event-priority.ts'
import { EventSlots } from './event-slots.ts'
import { MAX_SORTED, SortedSlots } from './sorted-slots.ts'
import { TimingWheel } from './timing-wheel.ts'

/**
 * Below this size the queue switches back to the sorted list. The gap to `MAX_SORTED` provides
 * hysteresis.
 */
const MIN_WHEEL_SIZE = 56
const MAX_NUMBER = 2 ** 31 - 1
const MAX_TIME = Number.MAX_SAFE_INTEGER
const BAD_TIME = 'an event time must be an integer and not in the past'
const BAD_NUMBER = 'rank and serial must be 31-bit unsigned integers'
const MAX_GENERATION = 2 ** 11 - 1
const SLOT_BITS = 20
const MAX_SLOT = 2 ** SLOT_BITS - 1
/** Maps a time to its bucket in the ring. */
const BUCKET_MASK = RING_SPAN_US - 1

/** A queued event, with its handle for `cancel`. */
export interface PendingEvent<P> extends ScheduledEvent {
  readonly payload: P
  readonly handle: number
}

/**
 * A priority queue of events ordered by time, rank and serial. Insertion order never matters.
 *
 * A small queue is a sorted list. In a large one, events due within a few milliseconds (mostly
 * packets) go into a ring of one-microsecond buckets. Later events go into a hierarchical timing
 * wheel and cascade into the ring as their time approaches. Large groups of simultaneous events are
 * sorted with a heap when they are due.
 *
 * Time is monotonic: no event can be pushed before `at`. The hot paths of the ring are inlined
 * here, because calling into it doubled their cost.
 */
export class EventQueue<P> {
  /** Time of the last popped event; initially 0. */
  at: SimTime = NEVER
  private count = 0
  /** Slot of the last popped event. It is freed by the next `pop`. */
  private current = 0
  /** Head of the free list; -1 if it is empty. */
  private free = 1
  /** `RING_SPAN_US`, or 0 while the sorted list is in use. */
  private nearSpan = 0
  /** A lower bound on the times in the timing wheel. */
  private farFrom: SimTime = NEVER
  /** Size of the heap. While it is non-empty, it holds every event due at `at`. */
  private dueCount = 0
  /** Aliases of the arrays in `slots` and `near`, for the inlined hot paths. */
  private times: Float64Array
  private ranks: Int32Array
  private serials: Int32Array
  private causes: Int32Array
  private nexts: Int32Array
  private previous: Int32Array
  private homes: Int32Array
  private generations: Int32Array
  private readonly firsts: Int32Array
  private readonly bits: Int32Array
  private readonly groups: Int32Array
  private payloads: (P | undefined)[] = []
  private readonly slots: EventSlots
  private readonly sorted: SortedSlots
  private readonly near: BucketRing
  private readonly far: TimingWheel
  private readonly due: DueHeap

  /** @param from A queue to copy; see `clone`. */
  constructor(from?: EventQueue<P>) {
    // `at` is initialized with NEVER so that V8 represents the field as a double from the start.
    this.at = 0
    this.slots = from?.slots.clone() ?? new EventSlots()
    this.sorted = from?.sorted.clone(this.slots) ?? new SortedSlots(this.slots)
    this.near = from?.near.clone(this.slots) ?? new BucketRing(this.slots)
    this.far = from?.far.clone(this.slots) ?? new TimingWheel(this.slots)
    this.due = from?.due.clone(this.slots) ?? new DueHeap(this.slots, new Int32Array(16))
    this.times = this.slots.times
    this.ranks = this.slots.ranks
    this.serials = this.slots.serials
    this.causes = this.slots.causes
    this.nexts = this.slots.nexts
    this.previous = this.slots.previous
    this.homes = this.slots.homes
    this.generations = this.slots.generations
    this.firsts = this.near.firsts
    this.bits = this.near.bits
    this.groups = this.near.groups
    while (this.payloads.length < this.slots.count) this.payloads.push(undefined)
    if (from !== undefined) this.copyFrom(from)
  }

  get size(): number {
    return this.count
  }

  /** Rank of the last popped event; initially 0. */
  get rank(): number {
    return this.ranks[this.current] ?? 0
  }

  /** Serial of the last popped event; initially 0. */
  get serial(): number {
    return this.serials[this.current] ?? 0
  }

  /** Sequence number of the trace event that caused the last popped event; initially 0. */
  get cause(): number {
    return this.causes[this.current] ?? 0
  }

  /** Payload of the last popped event; initially undefined. */
  get payload(): P {
    // A slot in use holds the payload passed to `push`, and P itself may include undefined.
    return this.payloads[this.current] as P
  }

  /**
   * Schedules an event. No two pending events may have the same time, rank and serial.
   *
   * @param at Integer microseconds; finite and not before `queue.at`.
   * @param rank Orders simultaneous events; 0 to 2^31-1. See `eventRank`.
   * @param serial Orders simultaneous events of equal rank; 0 to 2^31-1.
   * @param cause Sequence number of the causing trace event; 0 for none.
   * @returns A handle for `cancel`, valid until the event is popped or cancelled.
   */
  push(at: SimTime, rank: number, serial: number, payload: P, cause: number): number {
    const distance = at - this.at
    if (distance >>> 0 !== distance) this.assertTime(at)
    assert((rank & MAX_NUMBER) === rank && (serial & MAX_NUMBER) === serial, BAD_NUMBER)
    if (this.free < 0) this.grow()
    const { firsts, bits, groups, nexts, free: slot } = this
    this.free = nexts[slot] ?? -1
    this.count += 1
    this.times[slot] = at
    this.ranks[slot] = rank
    this.serials[slot] = serial
    this.causes[slot] = cause
    this.payloads[slot] = payload
    const bucket = at & BUCKET_MASK
    if (distance >= this.nearSpan || distance === 0) {
      this.add(slot, at)
    } else if (firsts[bucket] === -1) {
      firsts[bucket] = slot
      this.homes[slot] = IN_RING
      nexts[slot] = -1
      this.previous[slot] = slot
      bits[bucket >> 5] = (bits[bucket >> 5] ?? 0) | (1 << (bucket & 31))
      groups[bucket >> 10] = (groups[bucket >> 10] ?? 0) | (1 << ((bucket >> 5) & 31))
    } else {
      this.near.insertSorted(slot, bucket)
    }
    return slot | ((this.generations[slot] ?? 0) << SLOT_BITS)
  }

  /** Removes a pending event. Fails an assertion if it was already popped or cancelled. */
  cancel(handle: number): void {
    const slot = handle & MAX_SLOT
    const generation = this.generations[slot]
    const isPending = generation === handle >> SLOT_BITS && slot !== this.current
    assert(isPending, 'the handle must refer to a pending event')
    this.count -= 1
    if (this.nearSpan === 0) this.sorted.remove(slot)
    else this.remove(slot)
    this.release(slot)
  }

  /**
   * Removes the next event and exposes it through `at`, `rank`, `serial`, `cause` and `payload`.
   * Returns false if the queue is empty.
   */
  pop(): boolean {
    if (this.count === 0) return false
    this.count -= 1
    this.release(this.current)
    const slot = this.nearSpan === 0 ? this.sorted.take() : this.take()
    this.current = slot
    this.at = this.times[slot] ?? 0
    if (this.count < MIN_WHEEL_SIZE && this.nearSpan > 0) this.moveToSorted()
    return true
  }

  /**
   * Moves the time of an empty queue back to `at`, after the last entry turned out to be a stale
   * deadline.
   */
  rewind(at: SimTime): void {
    assert(
      this.count === 0 && this.nearSpan === 0 && at <= this.at,
      'only an empty queue can be rewound',
    )
    this.at = at
  }

  /** Returns the time of the next event without removing it; NEVER if the queue is empty. */
  nextAt(): SimTime {
    if (this.nearSpan === 0) return this.sorted.nextAt()
    if (this.dueCount > 0) return this.at
    return this.far.nextAt(this.near.nextAt(this.at))
  }

  /** Returns the pending events whose rank matches, in unspecified order. */
  pending(predicate: (rank: number) => boolean): readonly PendingEvent<P>[] {
    const found: PendingEvent<P>[] = []
    for (const slot of this.slots.usedSlots(this.free)) {
      if (slot === this.current || !predicate(this.ranks[slot] ?? 0)) continue
      const handle = slot | ((this.generations[slot] ?? 0) << SLOT_BITS)
      found.push({ ...this.slots.read(slot), payload: this.payloads[slot] as P, handle })
    }
    return found
  }

  /** Returns an independent copy in which the same handles are valid. Payloads are shared. */
  clone(): EventQueue<P> {
    return new EventQueue(this)
  }

  private copyFrom(from: EventQueue<P>): void {
    this.at = from.at
    this.count = from.count
    this.current = from.current
    this.free = from.free
    this.nearSpan = from.nearSpan
    this.farFrom = from.farFrom
    this.dueCount = from.dueCount
    this.payloads = from.payloads.slice()
  }

  /** The slow path of time validation, for delays that are not 32-bit unsigned integers. */
  private assertTime(at: SimTime): void {
    assert(at >= this.at && at <= MAX_TIME && Math.floor(at) === at, BAD_TIME)
  }

  private grow(): void {
    this.free = this.slots.grow()
    while (this.payloads.length < this.slots.count) this.payloads.push(undefined)
    this.times = this.slots.times
    this.ranks = this.slots.ranks
    this.serials = this.slots.serials
    this.causes = this.slots.causes
    this.nexts = this.slots.nexts
    this.previous = this.slots.previous
    this.homes = this.slots.homes
    this.generations = this.slots.generations
  }

  private release(slot: number): void {
    const { generations } = this
    this.nexts[slot] = this.free
    generations[slot] = ((generations[slot] ?? 0) + 1) & MAX_GENERATION
    this.free = slot
    this.payloads[slot] = undefined
  }

  /** Inserts a slot into the sorted list, heap, ring or wheel, as appropriate. */
  private add(slot: number, at: SimTime): void {
    if (this.nearSpan === 0) {
      this.addSorted(slot, at)
    } else if (at === this.at && this.dueCount > 0) {
      this.due.add(slot)
      this.dueCount += 1
    } else if (at - this.at < RING_SPAN_US) {
      this.near.add(slot, at)
    } else {
      this.far.add(slot)
      this.farFrom = Math.min(this.farFrom, at)
    }
  }

  private remove(slot: number): void {
    const home = this.homes[slot] ?? 0
    if (home === IN_HEAP) {
      this.due.remove(slot)
      this.dueCount -= 1
    } else if (home === IN_RING) {
      this.near.remove(slot)
    } else {
      this.far.remove(slot)
    }
  }

  /**
   * Removes the next slot. This is the fast path, for the head of an ordered bucket in the ring.
   */
  private take(): number {
    const from = this.at & BUCKET_MASK
    const ahead = (this.bits[from >> 5] ?? 0) & (-1 << (from & 31))
    const soon = (from & ~31) | (31 - Math.clz32(ahead & -ahead))
    const bucket = ahead !== 0 ? soon : this.near.firstFrom(from)
    const slot = bucket < 0 ? -1 : (this.firsts[bucket] ?? -1)
    if (slot < 0 || this.dueCount > 0 || (this.times[slot] ?? 0) >= this.farFrom) {
      return this.takeSlow()
    }
    const next = this.nexts[slot] ?? -1
    if (next < 0) {
      this.near.clearBucket(bucket)
    } else {
      this.firsts[bucket] = next
      this.previous[next] = this.previous[slot] ?? 0
    }
    return slot
  }

  /** The general case of `take`, which also handles the wheel and unordered buckets. */
  private takeSlow(): number {
    while (this.dueCount === 0) {
      const bucket = this.near.firstFrom(this.at & BUCKET_MASK)
      const found = bucket < 0 ? -1 : (this.firsts[bucket] ?? -1)
      const first = found < -1 ? -2 - found : found
      const at = first < 0 ? NEVER : (this.times[first] ?? 0)
      if (at >= this.farFrom) {
        const onlySlot = this.cascade(at)
        if (onlySlot >= 0) return onlySlot
        continue
      }
      if (found >= 0) {
        this.near.remove(found)
        return found
      }
      this.near.clearBucket(bucket)
      this.due.addAll(first)
      this.dueCount = this.due.size
    }
    this.dueCount -= 1
    return this.due.pop()
  }

  /**
   * Cascades the earliest bucket of the wheel, unless it starts after `nearAt`, the time of the
   * ring's first event.
   *
   * @returns The removed slot if the bucket held only one and it is the next event; otherwise -1.
   */
  private cascade(nearAt: SimTime): number {
    const { far } = this
    const bucket = far.earliest()
    const begin = far.bucketStart(bucket)
    this.farFrom = begin
    if (begin > nearAt || bucket < 0) return -1
    const onlySlot = far.onlySlot(bucket)
    const at = onlySlot < 0 ? NEVER : (this.times[onlySlot] ?? 0)
    if (at < nearAt) {
      far.remove(onlySlot)
      far.setClock(at)
    } else {
      // The ring is empty, so it can advance to the start of the bucket without skipping an event.
      if (nearAt === NEVER) this.at = begin
      far.cascade(bucket, this.near, this.at)
    }
    this.farFrom = far.bucketStart(far.earliest())
    return at < nearAt ? onlySlot : -1
  }

  private addSorted(slot: number, at: SimTime): void {
    if (this.sorted.size < MAX_SORTED) {
      this.sorted.add(slot, at)
      return
    }
    this.moveToWheel()
    this.add(slot, at)
  }

  private moveToWheel(): void {
    this.nearSpan = RING_SPAN_US
    this.far.setClock(this.at)
    this.farFrom = NEVER
    while (this.sorted.size > 0) {
      const slot = this.sorted.take()
      this.add(slot, this.times[slot] ?? 0)
    }
  }

  private moveToSorted(): void {
    const { at } = this
    for (let left = this.count; left > 0; left -= 1) {
      const slot = this.take()
      // Draining the ring and wheel advances `at`; it is restored below.
      this.at = this.times[slot] ?? 0
      this.sorted.add(slot, this.at)
    }
    this.at = at
    this.nearSpan = 0
  }
}

import { NEVER, type SimTime } from '../../base/time.ts'
import { type BucketRing, RING_SPAN_US } from './bucket-ring.ts'
import type { EventSlots } from './event-slots.ts'

/** Seven levels of 256 buckets cover 56 bits, enough for any safe integer. */
const LEVELS = 7
const TWO_32 = 4294967296

/**
 * A hierarchical radix-256 timing wheel for events beyond the span of the ring.
 *
 * An event's level is the highest base-256 digit in which its time differs from the clock, and its
 * bucket is the value of that digit. Buckets are unordered linked lists that end in -1.
 * `EventSlots.homes` holds each slot's bucket.
 */
export class TimingWheel {
  private readonly slots: EventSlots
  private clockLow = 0
  private clockHigh = 0
  /** The head slot of each bucket; -1 if it is empty. */
  private heads = new Int32Array(LEVELS << 8).fill(-1)
  /** One bit per non-empty bucket. */
  private bits = new Int32Array(LEVELS << 3)
  /** For each level, one bit per non-zero word of `bits`. */
  private groups = new Int32Array(LEVELS)

  constructor(slots: EventSlots) {
    this.slots = slots
  }

  /** Advances the clock. Every non-empty bucket must start after `at`. */
  setClock(at: SimTime): void {
    this.clockLow = at | 0
    this.clockHigh = (at / TWO_32) | 0
  }

  /** Inserts a slot whose time is not before the clock. */
  add(slot: number): void {
    const { homes, nexts, previous, times } = this.slots
    const bucket = this.bucketFor(times[slot] ?? 0)
    const next = this.heads[bucket] ?? -1
    nexts[slot] = next
    previous[slot] = -1
    homes[slot] = bucket
    this.heads[bucket] = slot
    if (next >= 0) previous[next] = slot
    else this.markOccupied(bucket)
  }

  remove(slot: number): void {
    const { homes, nexts, previous } = this.slots
    const bucket = homes[slot] ?? 0
    const next = nexts[slot] ?? -1
    const before = previous[slot] ?? -1
    if (next >= 0) previous[next] = before
    if (before >= 0) nexts[before] = next
    else this.heads[bucket] = next
    if (before < 0 && next < 0) this.markEmpty(bucket)
  }

  /** Returns the earliest non-empty bucket; -1 if the wheel is empty. */
  earliest(): number {
    let level = 0
    while (level < LEVELS && this.groups[level] === 0) level += 1
    if (level === LEVELS) return -1
    const words = this.groups[level] ?? 0
    const word = (level << 3) | (31 - Math.clz32(words & -words))
    const bits = this.bits[word] ?? 0
    return (word << 5) | (31 - Math.clz32(bits & -bits))
  }

  /** Returns the start of a bucket's time range; NEVER for bucket -1. */
  bucketStart(bucket: number): SimTime {
    if (bucket < 0) return NEVER
    const level = bucket >> 8
    const digit = bucket & 255
    const shift = (level & 3) << 3
    // JavaScript takes shift counts modulo 32.
    const above = shift === 24 ? 0 : -1 << (shift + 8)
    if (level < 4) {
      const low = (this.clockLow & above) | (digit << shift)
      return this.clockHigh * TWO_32 + (low >>> 0)
    }
    return ((this.clockHigh & above) | (digit << shift)) * TWO_32
  }

  /** Returns the earliest time in the wheel or `limit`, whichever is smaller. */
  nextAt(limit: SimTime): SimTime {
    const bucket = this.earliest()
    if (bucket < 0 || this.bucketStart(bucket) >= limit) return limit
    let earliest = limit
    let slot = this.heads[bucket] ?? -1
    while (slot >= 0) {
      earliest = Math.min(earliest, this.slots.times[slot] ?? NEVER)
      slot = this.slots.nexts[slot] ?? -1
    }
    return earliest
  }

  /** Returns a bucket's slot if it has exactly one; otherwise -1. */
  onlySlot(bucket: number): number {
    const head = this.heads[bucket] ?? -1
    if (head < 0) return -1
    return (this.slots.nexts[head] ?? -1) < 0 ? head : -1
  }

  /**
   * Redistributes the earliest bucket: events due soon move to the ring, and the rest to lower
   * levels.
   *
   * @param from The start time of the ring.
   */
  cascade(bucket: number, near: BucketRing, from: SimTime): void {
    this.setClock(this.bucketStart(bucket))
    let slot = this.heads[bucket] ?? -1
    this.heads[bucket] = -1
    this.markEmpty(bucket)
    while (slot >= 0) {
      const next = this.slots.nexts[slot] ?? -1
      const time = this.slots.times[slot] ?? 0
      if (time - from < RING_SPAN_US) near.add(slot, time)
      else this.add(slot)
      slot = next
    }
  }

  /** @param slots A clone of this wheel's slot table. */
  clone(slots: EventSlots): TimingWheel {
    const copy = new TimingWheel(slots)
    copy.clockLow = this.clockLow
    copy.clockHigh = this.clockHigh
    copy.heads = this.heads.slice()
    copy.bits = this.bits.slice()
    copy.groups = this.groups.slice()
    return copy
  }

  private bucketFor(at: SimTime): number {
    const low = at | 0
    const high = (at / TWO_32) | 0
    if (high === this.clockHigh) {
      const level = (31 - Math.clz32((low ^ this.clockLow) | 1)) >> 3
      return (level << 8) | ((low >>> (level << 3)) & 255)
    }
    const level = (31 - Math.clz32(high ^ this.clockHigh)) >> 3
    return ((level + 4) << 8) | ((high >>> (level << 3)) & 255)
  }

  private markOccupied(bucket: number): void {
    const word = bucket >> 5
    this.bits[word] = (this.bits[word] ?? 0) | (1 << (bucket & 31))
    this.groups[bucket >> 8] = (this.groups[bucket >> 8] ?? 0) | (1 << (word & 7))
  }

  private markEmpty(bucket: number): void {
    const word = bucket >> 5
    const bits = (this.bits[word] ?? 0) & ~(1 << (bucket & 31))
    this.bits[word] = bits
    if (bits !== 0) return
    this.groups[bucket >> 8] = (this.groups[bucket >> 8] ?? 0) & ~(1 << (word & 7))
  }
}

import { NEVER, type SimTime } from '../../base/time.ts'
import type { EventSlots } from './event-slots.ts'

/** Number of one-microsecond buckets. Must be a power of two, at least 1024. */
export const RING_SPAN_US = 4096
/** The value of `EventSlots.homes` for a slot in the ring. */
export const IN_RING = -2
/** Maps a time to its bucket. */
const BUCKET_MASK = RING_SPAN_US - 1
/** Maps a group number onto the ring. A group is 1024 buckets. */
const GROUP_MASK = (RING_SPAN_US >> 10) - 1
/** Maximum slots to scan for the insertion point before a bucket is marked as unordered. */
const MAX_SEARCHED = 8

/**
 * A calendar queue for events due within the next `RING_SPAN_US` microseconds. The ring advances
 * with the clock, so events never move between buckets.
 *
 * A bucket is a linked list sorted by rank and serial. It ends in -1, and the head's `previous` is
 * the tail. Simultaneous events are usually inserted in order; if an insertion would need a long
 * scan, the bucket is marked as unordered instead.
 */
export class BucketRing {
  /** The head slot of each bucket: -1 if it is empty, `-2 - slot` if it is unordered. */
  readonly firsts: Int32Array
  /** One bit per non-empty bucket. */
  readonly bits: Int32Array
  /** One bit per non-zero word of `bits`. */
  readonly groups: Int32Array
  private readonly slots: EventSlots

  /** @param from A ring to copy. */
  constructor(slots: EventSlots, from?: BucketRing) {
    this.slots = slots
    this.firsts = from?.firsts.slice() ?? new Int32Array(RING_SPAN_US).fill(-1)
    this.bits = from?.bits.slice() ?? new Int32Array(RING_SPAN_US >> 5)
    this.groups = from?.groups.slice() ?? new Int32Array(RING_SPAN_US >> 10)
  }

  /** Inserts a slot, which must be due within the ring's span. */
  add(slot: number, at: SimTime): void {
    const { firsts, bits, groups, slots } = this
    const bucket = at & BUCKET_MASK
    if (firsts[bucket] !== -1) {
      this.insertSorted(slot, bucket)
      return
    }
    firsts[bucket] = slot
    slots.homes[slot] = IN_RING
    slots.nexts[slot] = -1
    slots.previous[slot] = slot
    bits[bucket >> 5] = (bits[bucket >> 5] ?? 0) | (1 << (bucket & 31))
    groups[bucket >> 10] = (groups[bucket >> 10] ?? 0) | (1 << ((bucket >> 5) & 31))
  }

  /**
   * Returns the first non-empty bucket at or after `from`, wrapping around; -1 if the ring is
   * empty.
   */
  firstFrom(from: number): number {
    const { bits, groups } = this
    const ahead = (bits[from >> 5] ?? 0) & (-1 << (from & 31))
    if (ahead !== 0) return (from & ~31) | (31 - Math.clz32(ahead & -ahead))
    let group = from >> 10
    let words = (groups[group] ?? 0) & (-2 << ((from >> 5) & 31))
    for (let turn = 0; turn <= GROUP_MASK + 1; turn += 1) {
      if (words !== 0) {
        const word = (group << 5) | (31 - Math.clz32(words & -words))
        const found = bits[word] ?? 0
        return (word << 5) | (31 - Math.clz32(found & -found))
      }
      // The last iteration wraps around to the buckets before `from` in its own group.
      group = (group + 1) & GROUP_MASK
      words = groups[group] ?? 0
    }
    return -1
  }

  /** Returns the time of the first event at or after `from`; NEVER if the ring is empty. */
  nextAt(from: SimTime): SimTime {
    const bucket = this.firstFrom(from & BUCKET_MASK)
    if (bucket < 0) return NEVER
    const found = this.firsts[bucket] ?? 0
    return this.slots.times[found < 0 ? -2 - found : found] ?? NEVER
  }

  remove(slot: number): void {
    const { firsts } = this
    const { nexts, previous, times } = this.slots
    const bucket = (times[slot] ?? 0) & BUCKET_MASK
    const before = previous[slot] ?? 0
    if (before === slot) {
      this.clearBucket(bucket)
      return
    }
    const next = nexts[slot] ?? -1
    const found = firsts[bucket] ?? 0
    const first = found < 0 ? -2 - found : found
    if (slot === first) firsts[bucket] = found < 0 ? -2 - next : next
    else nexts[before] = next
    previous[next >= 0 ? next : first] = before
  }

  /** Empties a bucket. Its slots remain linked to each other. */
  clearBucket(bucket: number): void {
    const { firsts, bits, groups } = this
    firsts[bucket] = -1
    const word = bucket >> 5
    const left = (bits[word] ?? 0) & ~(1 << (bucket & 31))
    bits[word] = left
    // 1 if the word is now zero. Branch-free, because the branch would be unpredictable.
    const isZero = ~(left | -left) >>> 31
    groups[word >> 5] = (groups[word >> 5] ?? 0) & ~(isZero << (word & 31))
  }

  /** Inserts a slot into a non-empty bucket. Tries the tail first, then scans from the head. */
  insertSorted(slot: number, bucket: number): void {
    const { firsts, slots } = this
    const { homes, nexts, previous } = slots
    const found = firsts[bucket] ?? 0
    const first = found < 0 ? -2 - found : found
    const last = previous[first] ?? 0
    homes[slot] = IN_RING
    if (found < 0 || slots.isBefore(last, slot)) {
      nexts[slot] = -1
      previous[slot] = last
      nexts[last] = slot
      previous[first] = slot
      return
    }
    let after = first
    let searched = 0
    while (searched < MAX_SEARCHED && slots.isBefore(after, slot)) {
      after = nexts[after] ?? 0
      searched += 1
    }
    const before = previous[after] ?? 0
    nexts[slot] = after
    previous[slot] = before
    previous[after] = slot
    if (after === first) firsts[bucket] = slot
    else nexts[before] = slot
    if (searched === MAX_SEARCHED) firsts[bucket] = -2 - first
  }

  /** @param slots A clone of this ring's slot table. */
  clone(slots: EventSlots): BucketRing {
    return new BucketRing(slots, this)
  }
}

import { mix32 } from '../../base/hash.ts'
import type { SimTime } from '../../base/time.ts'
import type { ScheduledEvent } from './event-priority.ts'

/** Each entry has `1 << STRIDE` words, at the offsets below. */
const STRIDE = 2
/** The rank is -1 in an empty entry. */
const RANK = 0
const SERIAL = 1
const CAUSE = 2
const HANDLE = 3

/**
 * A hash table of deadlines keyed by rank and serial, with linear probing and a load factor of at
 * most 1/2. An index is valid until the next `insert` or `remove`. Callers must not depend on entry
 * order.
 */
export class DeadlineTable {
  private words: Int32Array
  /** Two values per entry: the deadline, and the time of its queue entry. */
  private times: Float64Array
  private mask: number
  private count = 0

  /** @param capacity A power of two. */
  constructor(capacity: number) {
    this.words = new Int32Array(capacity << STRIDE).fill(-1)
    this.times = new Float64Array(capacity * 2)
    this.mask = capacity - 1
  }

  get size(): number {
    return this.count
  }

  /** Returns the index of a deadline; -1 if it is not in the table. */
  find(rank: number, serial: number): number {
    const { words, mask } = this
    let index = hashKey(rank, serial) & mask
    for (;;) {
      const base = index << STRIDE
      const found = words[base + RANK] ?? -1
      if (found === rank && words[base + SERIAL] === serial) return index
      if (found < 0) return -1
      index = (index + 1) & mask
    }
  }

  /** Adds a key that is not yet in the table, and returns its index. */
  insert(rank: number, serial: number): number {
    if (this.count * 2 > this.mask) this.grow()
    this.count += 1
    return this.occupy(rank, serial)
  }

  /** Removes an entry using backward-shift deletion. */
  remove(index: number): void {
    const { words, mask } = this
    this.count -= 1
    let gap = index
    let next = (index + 1) & mask
    for (;;) {
      const base = next << STRIDE
      const rank = words[base + RANK] ?? -1
      if (rank < 0) break
      const homeIndex = hashKey(rank, words[base + SERIAL] ?? 0) & mask
      // An entry can fill the gap unless that would put it before its home index.
      if (((next - homeIndex) & mask) >= ((next - gap) & mask)) {
        this.move(next, gap)
        gap = next
      }
      next = (next + 1) & mask
    }
    words[(gap << STRIDE) + RANK] = -1
  }

  /** Returns the serials of all deadlines with this rank, in unspecified order. */
  serialsOf(rank: number): number[] {
    const { words } = this
    const serials: number[] = []
    for (let base = 0; base < words.length; base += 1 << STRIDE) {
      if (words[base + RANK] === rank) serials.push(words[base + SERIAL] ?? 0)
    }
    return serials
  }

  /** Returns all deadlines before `time`, in unspecified order. */
  before(time: SimTime): readonly ScheduledEvent[] {
    const { words } = this
    const found: ScheduledEvent[] = []
    for (let index = 0; index <= this.mask; index += 1) {
      const base = index << STRIDE
      const [rank = -1, serial = 0] = [words[base + RANK], words[base + SERIAL]]
      const at = this.deadline(index)
      if (rank >= 0 && at < time) found.push({ at, rank, serial, cause: this.cause(index) })
    }
    return found
  }

  deadline(index: number): SimTime {
    return this.times[index * 2] ?? 0
  }

  cause(index: number): number {
    return this.words[(index << STRIDE) + CAUSE] ?? 0
  }

  setDeadline(index: number, at: SimTime, cause: number): void {
    this.times[index * 2] = at
    this.words[(index << STRIDE) + CAUSE] = cause
  }

  /** Returns the time of the deadline's queue entry, which may be earlier than the deadline. */
  wakesAt(index: number): SimTime {
    return this.times[index * 2 + 1] ?? 0
  }

  /** Returns the handle of the deadline's queue entry. */
  handle(index: number): number {
    return this.words[(index << STRIDE) + HANDLE] ?? 0
  }

  setEntry(index: number, wakesAt: SimTime, handle: number): void {
    this.times[index * 2 + 1] = wakesAt
    this.words[(index << STRIDE) + HANDLE] = handle
  }

  clone(): DeadlineTable {
    const copy = new DeadlineTable(1)
    copy.words = this.words.slice()
    copy.times = this.times.slice()
    copy.mask = this.mask
    copy.count = this.count
    return copy
  }

  private occupy(rank: number, serial: number): number {
    const { words, mask } = this
    let index = hashKey(rank, serial) & mask
    while ((words[(index << STRIDE) + RANK] ?? -1) >= 0) index = (index + 1) & mask
    words[(index << STRIDE) + RANK] = rank
    words[(index << STRIDE) + SERIAL] = serial
    return index
  }

  private move(from: number, to: number): void {
    this.words.copyWithin(to << STRIDE, from << STRIDE, (from + 1) << STRIDE)
    this.times.copyWithin(to * 2, from * 2, from * 2 + 2)
  }

  private grow(): void {
    const { words, times } = this
    const larger = new DeadlineTable((this.mask + 1) * 2)
    this.words = larger.words
    this.times = larger.times
    this.mask = larger.mask
    for (let from = 0; from * 2 < times.length; from += 1) {
      const base = from << STRIDE
      const rank = words[base + RANK] ?? -1
      if (rank < 0) continue
      const index = this.occupy(rank, words[base + SERIAL] ?? 0)
      this.setDeadline(index, times[from * 2] ?? 0, words[base + CAUSE] ?? 0)
      this.setEntry(index, times[from * 2 + 1] ?? 0, words[base + HANDLE] ?? 0)
    }
  }
}

function hashKey(rank: number, serial: number): number {
  return mix32(Math.imul(rank, 0x9e3779b1) ^ serial)
}

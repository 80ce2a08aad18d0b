import { assert } from '../../base/assert.ts'
import type { ScheduledEvent } from './event-priority.ts'
import { growArray } from './grow-array.ts'

const INITIAL_SLOTS = 64
const MAX_SLOTS = 2 ** 20

/**
 * Storage for pending events as a struct of arrays, indexed by slot. An event keeps its slot while
 * it moves between lists.
 *
 * An interleaved table would need offset constants, and V8 loads imported constants from memory on
 * every use. `grow` replaces the arrays.
 */
export class EventSlots {
  times = new Float64Array(INITIAL_SLOTS)
  ranks = new Int32Array(INITIAL_SLOTS)
  serials = new Int32Array(INITIAL_SLOTS)
  causes = new Int32Array(INITIAL_SLOTS)
  /** The next slot in the linked list; -1 at the tail. */
  nexts = new Int32Array(INITIAL_SLOTS)
  /** The previous slot in the linked list. */
  previous = new Int32Array(INITIAL_SLOTS)
  /** The structure that contains the slot: `IN_RING`, `IN_HEAP` or a bucket of the timing wheel. */
  homes = new Int32Array(INITIAL_SLOTS)
  /** How often the slot has been reused, modulo 2^11. Detects stale handles. */
  generations = new Int32Array(INITIAL_SLOTS)

  /** Slot 0 starts out in use; the others form the free list. */
  constructor() {
    this.linkFrom(1)
  }

  /** The capacity, including free slots. */
  get count(): number {
    return this.times.length
  }

  /** Doubles the capacity and returns the head of a free list of the new slots. */
  grow(): number {
    const first = this.count
    assert(first < MAX_SLOTS, 'at most 2^20 events can be pending')
    const times = new Float64Array(first * 2)
    times.set(this.times)
    this.times = times
    this.ranks = growArray(this.ranks)
    this.serials = growArray(this.serials)
    this.causes = growArray(this.causes)
    this.nexts = growArray(this.nexts)
    this.previous = growArray(this.previous)
    this.homes = growArray(this.homes)
    this.generations = growArray(this.generations)
    this.linkFrom(first)
    return first
  }

  /** Compares two simultaneous events by rank, then serial. */
  isBefore(slot: number, other: number): boolean {
    const { ranks, serials } = this
    const rank = ranks[slot] ?? 0
    const otherRank = ranks[other] ?? 0
    if (rank !== otherRank) return rank < otherRank
    const serial = serials[slot] ?? 0
    const otherSerial = serials[other] ?? 0
    assert(serial !== otherSerial, 'simultaneous events must differ in rank or serial')
    return serial < otherSerial
  }

  /** Returns the slots in use, given the head of the free list. */
  usedSlots(free: number): readonly number[] {
    const isFree = new Uint8Array(this.count)
    for (let slot = free; slot >= 0; slot = this.nexts[slot] ?? -1) isFree[slot] = 1
    const used: number[] = []
    for (let slot = 0; slot < isFree.length; slot += 1) if (isFree[slot] === 0) used.push(slot)
    return used
  }

  read(slot: number): ScheduledEvent {
    const [at = 0, rank = 0] = [this.times[slot], this.ranks[slot]]
    return { at, rank, serial: this.serials[slot] ?? 0, cause: this.causes[slot] ?? 0 }
  }

  clone(): EventSlots {
    const copy = new EventSlots()
    copy.times = this.times.slice()
    copy.ranks = this.ranks.slice()
    copy.serials = this.serials.slice()
    copy.causes = this.causes.slice()
    copy.nexts = this.nexts.slice()
    copy.previous = this.previous.slice()
    copy.homes = this.homes.slice()
    copy.generations = this.generations.slice()
    return copy
  }

  private linkFrom(first: number): void {
    const { count } = this
    for (let slot = first; slot < count; slot += 1) {
      this.nexts[slot] = slot + 1 < count ? slot + 1 : -1
    }
  }
}

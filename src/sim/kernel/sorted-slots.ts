import { NEVER, type SimTime } from '../../base/time.ts'
import type { EventSlots } from './event-slots.ts'

/**
 * Capacity of the sorted list. With random times the wheel is faster from about 40 events. In a
 * cluster, however, most pending events are distant deadlines and packets are inserted near the
 * end, so a three-member 3.4 cluster (50 pending events) runs 10% faster with the list.
 */
export const MAX_SORTED = 80

/** An insertion-sorted array of slots for small queues, ordered by time, rank and serial. */
export class SortedSlots {
  private readonly slots: EventSlots
  /** In descending order, so that the next event is at the end. */
  private readonly times: Float64Array
  private readonly order: Int32Array
  private count = 0

  constructor(slots: EventSlots, from?: SortedSlots) {
    this.slots = slots
    this.times = from?.times.slice() ?? new Float64Array(MAX_SORTED)
    this.order = from?.order.slice() ?? new Int32Array(MAX_SORTED)
    this.count = from?.count ?? 0
  }

  get size(): number {
    return this.count
  }

  /** Inserts a slot. The list must have fewer than `MAX_SORTED` slots. */
  add(slot: number, at: SimTime): void {
    const { times, order } = this
    let position = this.count
    this.count += 1
    // This loop makes no calls, so that its variables stay in registers.
    while (position > 0) {
      const other = times[position - 1] ?? 0
      if (other >= at) break
      times[position] = other
      order[position] = order[position - 1] ?? 0
      position -= 1
    }
    if (position > 0 && times[position - 1] === at) position = this.shiftTies(slot, at, position)
    times[position] = at
    order[position] = slot
  }

  /** Removes and returns the earliest slot. The list must not be empty. */
  take(): number {
    this.count -= 1
    return this.order[this.count] ?? 0
  }

  remove(slot: number): void {
    const { times, order } = this
    this.count -= 1
    // Search from the end, where the earliest events are.
    let position = this.count
    while (order[position] !== slot) position -= 1
    for (; position < this.count; position += 1) {
      times[position] = times[position + 1] ?? 0
      order[position] = order[position + 1] ?? 0
    }
  }

  /** Returns the time of the earliest slot; NEVER if the list is empty. */
  nextAt(): SimTime {
    return this.count === 0 ? NEVER : (this.times[this.count - 1] ?? NEVER)
  }

  /** @param slots A clone of this list's slot table. */
  clone(slots: EventSlots): SortedSlots {
    return new SortedSlots(slots, this)
  }

  /** Shifts the simultaneous events that precede `slot`, and returns its insertion index. */
  private shiftTies(slot: number, at: SimTime, from: number): number {
    const { times, order, slots } = this
    let position = from
    while (position > 0 && times[position - 1] === at) {
      const other = order[position - 1] ?? 0
      if (slots.isBefore(slot, other)) break
      times[position] = at
      order[position] = other
      position -= 1
    }
    return position
  }
}

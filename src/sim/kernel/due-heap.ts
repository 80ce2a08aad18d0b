import type { EventSlots } from './event-slots.ts'

/** The value of `EventSlots.homes` for a slot in the heap. */
export const IN_HEAP = -1

/**
 * A binary min-heap of simultaneous events, ordered by rank and serial. Keeps each operation O(log
 * n) when very many events are due at once.
 */
export class DueHeap {
  private readonly slots: EventSlots
  private heap: Int32Array
  private count = 0

  constructor(slots: EventSlots, heap: Int32Array) {
    this.slots = slots
    this.heap = heap
  }

  get size(): number {
    return this.count
  }

  add(slot: number): void {
    if (this.count === this.heap.length) {
      const heap = new Int32Array(this.count * 2)
      heap.set(this.heap)
      this.heap = heap
    }
    this.count += 1
    this.slots.homes[slot] = IN_HEAP
    this.siftUp(slot, this.count - 1)
  }

  /** Adds every slot of the linked list that starts at `first`. */
  addAll(first: number): void {
    let slot = first
    while (slot >= 0) {
      const next = this.slots.nexts[slot] ?? -1
      this.add(slot)
      slot = next
    }
  }

  /** Removes and returns the first slot. The heap must not be empty. */
  pop(): number {
    const first = this.heap[0] ?? -1
    this.count -= 1
    if (this.count > 0) this.siftDown(this.heap[this.count] ?? 0, 0)
    return first
  }

  remove(slot: number): void {
    const position = this.slots.nexts[slot] ?? 0
    this.count -= 1
    const last = this.heap[this.count] ?? 0
    if (last === slot) return
    const parent = this.heap[(position - 1) >> 1]
    if (position > 0 && parent !== undefined && this.slots.isBefore(last, parent)) {
      this.siftUp(last, position)
    } else {
      this.siftDown(last, position)
    }
  }

  /** @param slots A clone of this heap's slot table. */
  clone(slots: EventSlots): DueHeap {
    const copy = new DueHeap(slots, this.heap.slice())
    copy.count = this.count
    return copy
  }

  private siftUp(slot: number, from: number): void {
    const { heap, slots } = this
    let position = from
    while (position > 0) {
      const parent = (position - 1) >> 1
      const above = heap[parent] ?? 0
      if (slots.isBefore(above, slot)) break
      this.put(above, position)
      position = parent
    }
    this.put(slot, position)
  }

  private siftDown(slot: number, from: number): void {
    const { heap, slots, count } = this
    let position = from
    for (;;) {
      let child = 2 * position + 1
      if (child >= count) break
      let below = heap[child] ?? 0
      if (child + 1 < count) {
        const sibling = heap[child + 1] ?? 0
        if (slots.isBefore(sibling, below)) {
          child += 1
          below = sibling
        }
      }
      if (slots.isBefore(slot, below)) break
      this.put(below, position)
      position = child
    }
    this.put(slot, position)
  }

  /**
   * A slot's heap position is stored in `nexts`, which is otherwise unused while it is in the heap.
   */
  private put(slot: number, position: number): void {
    this.heap[position] = slot
    this.slots.nexts[slot] = position
  }
}

import { deepEqual } from 'fast-equals'
import { createExtrapolator } from './extrapolate.ts'

/** The backing array is reallocated only after more than this many items have been dropped. */
const MIN_DROPPED_TO_SHRINK = 1024

/**
 * A segment whose items are stored explicitly. It covers the indexes from `from` up to, but
 * excluding, `next`.
 */
interface StoredSegment<T> {
  readonly from: number
  readonly next: number
  readonly items: readonly T[]
}

/** A segment whose items are computed on demand by linear extrapolation. */
interface ExtrapolatedSegment<T> {
  readonly from: number
  readonly next: number
  /** The two periods that precede the segment. Their difference is the increment per period. */
  readonly before: readonly T[]
  readonly last: readonly T[]
}

/** Consecutive items, either stored or computed on demand. */
type Segment<T> = StoredSegment<T> | ExtrapolatedSegment<T>

/** The contents of a list. Items of the oldest segment that precede `first` have been dropped. */
export interface ListSnapshot<T> {
  readonly first: number
  readonly older: readonly Segment<T>[]
  readonly newest: StoredSegment<T>
}

function itemAt<T>(segment: Segment<T>, index: number): T {
  const offset = index - segment.from
  if ('items' in segment) return segment.items[offset] as T
  const { before, last } = segment
  const within = offset % last.length
  return createExtrapolator(
    before[within] as T,
    last[within] as T,
  )(Math.floor(offset / last.length) + 1)
}

/** Returns one extrapolation function for each item of the period. */
function createExtrapolators<T>({
  before,
  last,
}: ExtrapolatedSegment<T>): readonly ((times: number) => T)[] {
  return last.map((item, index) => createExtrapolator(before[index] as T, item))
}

/** Drops the items before `index`. An extrapolated segment is trimmed by whole periods only. */
function trimSegment<T>(segment: Segment<T>, index: number): Segment<T> {
  const dropped = Math.max(0, index - segment.from)
  if ('items' in segment) return { ...segment, from: index, items: segment.items.slice(dropped) }
  const { from, next, last } = segment
  const times = Math.floor(dropped / last.length)
  if (times === 0) return segment
  const extrapolators = createExtrapolators(segment)
  const after = (count: number) => extrapolators.map((extrapolate) => extrapolate(count))
  return { from: from + times * last.length, next, before: after(times - 1), last: after(times) }
}

/**
 * An indexed list of immutable items that is appended to at the end and compacted at the start,
 * like a Raft log.
 *
 * Cloning is O(1): clones share the backing array, and a list copies it only when its appends
 * diverge from it. Periodic items, such as a week of SYNC entries, are stored as an extrapolation
 * rule and computed on demand.
 */
export class AppendOnlyList<T> {
  /** Index of the first item; equals `next` if the list is empty. Read-only for callers. */
  first: number
  /** Index after the last item. Read-only for callers. */
  next: number
  /** The newest items. May extend past `next` with items appended by clones. */
  private items: T[] = []
  /** The list index of `items[0]`. */
  private base: number
  /** The segments before `base`, in order. Only the first may contain dropped items. */
  private older: readonly Segment<T>[] = []

  constructor(first: number) {
    this.first = first
    this.next = first
    this.base = first
  }

  /** The number of items, not counting dropped ones. */
  get length(): number {
    return this.next - this.first
  }

  /** Returns undefined if `index` is out of range. */
  at(index: number): T | undefined {
    if (index < this.first || index >= this.next) return undefined
    return index >= this.base ? this.items[index - this.base] : this.olderAt(index)
  }

  /** Returns a new array of the items in [low, high), which must be in range. */
  slice(low: number, high: number): T[] {
    if (low >= this.base) return this.items.slice(low - this.base, high - this.base)
    const items: T[] = []
    for (let index = low; index < high; index += 1) items.push(this.at(index) as T)
    return items
  }

  /** Appends an item. */
  push(item: T): void {
    if (this.items.length > this.next - this.base) this.unshare(this.next)
    this.items.push(item)
    this.next += 1
  }

  /** Removes the items at and after `index`. */
  truncate(index: number): void {
    if (index < this.base) this.unshare(index)
    this.first = Math.min(this.first, index)
    this.next = index
  }

  /** Removes the items before `index`. */
  dropBefore(index: number): void {
    this.first = index
    if (this.older.length > 0) this.older = this.older.filter(({ next }) => next > index)
    const dropped = index - this.base
    if (dropped > MIN_DROPPED_TO_SHRINK && dropped > this.length * 2) this.unshare(this.next)
  }

  /** Returns the contents in a form that `restore` accepts. */
  snapshot(): ListSnapshot<T> {
    const { first, next, base } = this
    const from = Math.max(first, base)
    const older = this.older.map((segment, index) => {
      return index === 0 ? trimSegment(segment, first) : segment
    })
    return { first, older, newest: { from, next, items: this.slice(from, next) } }
  }

  /** Replaces the contents with a snapshot. */
  restore({ first, older, newest }: ListSnapshot<T>): void {
    this.first = first
    this.next = newest.next
    this.base = newest.from
    this.items = [...newest.items]
    this.older = older
  }

  /** Returns a copy that shares the existing items with this list. */
  clone(): AppendOnlyList<T> {
    return Object.assign(new AppendOnlyList<T>(this.first), this)
  }

  /** Returns true if this list is a clone of `other` that has only been appended to since. */
  isExtensionOf(other: AppendOnlyList<T>): boolean {
    const isSameArray = this.items === other.items && this.older === other.older
    return isSameArray && this.first === other.first && this.next >= other.next
  }

  /**
   * Appends `times` periods of items, extrapolated from the last two periods (see
   * `createExtrapolator`).
   *
   * @param newest The items of the final period, which are stored as given because other objects
   *   may refer to them. Its length is the length of a period.
   * @param times At least 1.
   */
  repeat(newest: readonly T[], times: number): void {
    const { next } = this
    const count = newest.length
    const base = next + count * (times - 1)
    this.older = this.extendSegments(base, count)
    this.base = base
    this.items = [...newest]
    this.next = base + count
  }

  /**
   * Returns the older segments, extended up to `base` by extrapolating periods of `count` items.
   */
  private extendSegments(base: number, count: number): readonly Segment<T>[] {
    const { next, older } = this
    const rule = older.at(-1)
    if (rule !== undefined && 'last' in rule && this.matchesExtrapolation(rule, count)) {
      return [...older.slice(0, -1), { ...rule, next: base }]
    }
    const stored = { from: this.base, next, items: this.items }
    const before = this.slice(next - 2 * count, next - count)
    const last = this.slice(next - count, next)
    return base === next
      ? [...older, stored]
      : [...older, stored, { from: next, next: base, before, last }]
  }

  /**
   * Returns true if the newest items span at least two periods and all match the extrapolation of
   * `rule`.
   */
  private matchesExtrapolation(rule: ExtrapolatedSegment<T>, count: number): boolean {
    if (rule.last.length !== count || this.next - this.base < 2 * count) return false
    const extrapolators = createExtrapolators(rule)
    return this.slice(this.base, this.next).every((item, index) => {
      const offset = this.base + index - rule.from
      return deepEqual(item, extrapolators[offset % count]?.(Math.floor(offset / count) + 1))
    })
  }

  private olderAt(index: number): T | undefined {
    const segment = this.older.findLast(({ from }) => from <= index)
    return segment && itemAt(segment, index)
  }

  /** Copies the items before `end` into a backing array that no clone shares. */
  private unshare(end: number): void {
    const cut = end < this.base ? this.older.findLast(({ from }) => from < end) : undefined
    const from = Math.min(end, Math.max(this.first, cut?.from ?? this.base))
    this.items = this.slice(from, end)
    this.older = this.older.filter((segment) => segment !== cut && segment.from < from)
    this.base = from
  }
}

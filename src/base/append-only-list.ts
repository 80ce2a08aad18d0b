import { courseOf } from './extrapolate.ts'

/** Beyond this many dropped items the array behind a list is worth replacing by a smaller one. */
const WORTH_GIVING_BACK = 1024

/** Items from one number up to another, the last excluded, as they are. */
interface Listed<T> {
  readonly from: number
  readonly next: number
  readonly items: readonly T[]
}

/** Items by their rule. */
interface Ruled<T> {
  readonly from: number
  readonly next: number
  /** The items of one time, and of the time after it: what they changed by is the rule. */
  readonly before: readonly T[]
  readonly last: readonly T[]
}

/** Some items in a row, kept or given by a rule. */
type Stretch<T> = Listed<T> | Ruled<T>

/** All that a list holds; of the oldest stretch perhaps only the end. */
export interface Pieces<T> {
  readonly first: number
  readonly older: readonly Stretch<T>[]
  readonly newest: Listed<T>
}

function itemOf<T>(stretch: Stretch<T>, index: number): T {
  const place = index - stretch.from
  if ('items' in stretch) return stretch.items[place] as T
  const { before, last } = stretch
  const within = place % last.length
  return courseOf(before[within] as T, last[within] as T)(Math.floor(place / last.length) + 1)
}

/** How each item of a rule goes on. */
function coursesOf<T>({ before, last }: Ruled<T>): readonly ((times: number) => T)[] {
  return last.map((item, place) => courseOf(before[place] as T, item))
}

/** Whether immutable values say the same. */
function isAlike(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) {
    return one === other
  }
  const fields = Object.entries(one)
  if (fields.length !== Object.keys(other).length) return false
  return fields.every(([name, value]) => isAlike(value, other[name as never]))
}

/** A stretch without what lies before an item; a rule begins where it comes round. */
function clipped<T>(stretch: Stretch<T>, index: number): Stretch<T> {
  const dropped = Math.max(0, index - stretch.from)
  if ('items' in stretch) return { ...stretch, from: index, items: stretch.items.slice(dropped) }
  const { from, next, last } = stretch
  const times = Math.floor(dropped / last.length)
  if (times === 0) return stretch
  const courses = coursesOf(stretch)
  const after = (count: number) => courses.map((course) => course(count))
  return { from: from + times * last.length, next, before: after(times - 1), last: after(times) }
}

/**
 * A list that grows at its end and is forgotten at its beginning, such as a log. Its items are immutable,
 * and numbered.
 *
 * A copy costs nothing: it shares the array behind it, which only ever grows at its end; a list that wants
 * another continuation than the one there takes an array of its own. Items that follow each other evenly,
 * such as a week of clock entries, are kept as a rule and made when they are asked for.
 */
export class GrowingList<T> {
  /** Number of the first item, or of the next there will be. Only the list itself changes it. */
  first: number
  /** Number behind the last item. Only the list itself changes it. */
  next: number
  /** The newest items, and perhaps later ones of copies. */
  private items: T[] = []
  /** Number of the first of `items`. */
  private base: number
  /** What lies before `base`, in order; at most the beginning of the first one is dropped. */
  private older: readonly Stretch<T>[] = []

  constructor(first: number) {
    this.first = first
    this.next = first
    this.base = first
  }

  /** How many items it holds. */
  get length(): number {
    return this.next - this.first
  }

  /** Undefined for a number that is not held. */
  at(index: number): T | undefined {
    if (index < this.first || index >= this.next) return undefined
    return index >= this.base ? this.items[index - this.base] : this.olderAt(index)
  }

  /** Items from `low` to `high`, the last excluded, which are all held; a fresh array. */
  slice(low: number, high: number): T[] {
    if (low >= this.base) return this.items.slice(low - this.base, high - this.base)
    const items: T[] = []
    for (let index = low; index < high; index += 1) items.push(this.at(index) as T)
    return items
  }

  /** Adds an item. */
  push(item: T): void {
    if (this.items.length > this.next - this.base) this.unshare(this.next)
    this.items.push(item)
    this.next += 1
  }

  /** Drops the items from a number on. */
  cutFrom(index: number): void {
    if (index < this.base) this.unshare(index)
    this.first = Math.min(this.first, index)
    this.next = index
  }

  /** Drops the items before a number. */
  dropBefore(index: number): void {
    this.first = index
    if (this.older.length > 0) this.older = this.older.filter(({ next }) => next > index)
    const dropped = index - this.base
    if (dropped > WORTH_GIVING_BACK && dropped > this.length * 2) this.unshare(this.next)
  }

  /** What it holds, in pieces; `restore` takes them back. */
  pieces(): Pieces<T> {
    const { first, next, base } = this
    const from = Math.max(first, base)
    const older = this.older.map((stretch, place) => {
      return place === 0 ? clipped(stretch, first) : stretch
    })
    return { first, older, newest: { from, next, items: this.slice(from, next) } }
  }

  /** Holds something else from now on. */
  restore({ first, older, newest }: Pieces<T>): void {
    this.first = first
    this.next = newest.next
    this.base = newest.from
    this.items = [...newest.items]
    this.older = older
  }

  /** A copy that goes on by itself. */
  clone(): GrowingList<T> {
    return Object.assign(new GrowingList<T>(this.first), this)
  }

  /** Whether this list is what the other one was, with nothing but items added behind. */
  continues(other: GrowingList<T>): boolean {
    const isSameArray = this.items === other.items && this.older === other.older
    return isSameArray && this.first === other.first && this.next >= other.next
  }

  /**
   * Adds what comes when the last items go on as they did.
   *
   * @param newest The last `newest.length` items that are added, which may be known elsewhere, too. As many
   * belong together: each changes by what it changed by since as many before, see `courseOf`.
   * @param times How many times as many are added; at least 1.
   */
  repeat(newest: readonly T[], times: number): void {
    const { next } = this
    const count = newest.length
    const base = next + count * (times - 1)
    this.older = this.olderUntil(base, count)
    this.base = base
    this.items = [...newest]
    this.next = base + count
  }

  /** What is older when the newest items begin at `base`: up to there `count` items each go on as the last did. */
  private olderUntil(base: number, count: number): readonly Stretch<T>[] {
    const { next, older } = this
    const rule = older.at(-1)
    if (rule !== undefined && 'last' in rule && this.goesOn(rule, count)) {
      return [...older.slice(0, -1), { ...rule, next: base }]
    }
    const listed = { from: this.base, next, items: this.items }
    const before = this.slice(next - 2 * count, next - count)
    const last = this.slice(next - count, next)
    return base === next
      ? [...older, listed]
      : [...older, listed, { from: next, next: base, before, last }]
  }

  /** Whether the newest items, enough to tell, are all what a rule for `count` of them says. */
  private goesOn(rule: Ruled<T>, count: number): boolean {
    if (rule.last.length !== count || this.next - this.base < 2 * count) return false
    const courses = coursesOf(rule)
    return this.slice(this.base, this.next).every((item, place) => {
      const behind = this.base + place - rule.from
      return isAlike(item, courses[behind % count]?.(Math.floor(behind / count) + 1))
    })
  }

  private olderAt(index: number): T | undefined {
    const stretch = this.older.findLast(({ from }) => from <= index)
    return stretch && itemOf(stretch, index)
  }

  /** Takes an array of its own, with the items before `end`. */
  private unshare(end: number): void {
    const cut = end < this.base ? this.older.findLast(({ from }) => from < end) : undefined
    const from = Math.min(end, Math.max(this.first, cut?.from ?? this.base))
    this.items = this.slice(from, end)
    this.older = this.older.filter((stretch) => stretch !== cut && stretch.from < from)
    this.base = from
  }
}

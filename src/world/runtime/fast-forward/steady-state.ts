import { GrowingList, type Pieces } from '../../../base/append-only-list.ts'
import { courseOf, FOR_EVER, steadyNumber, steadyText } from '../../../base/extrapolate.ts'
import { InFlight } from '../../../sim/network/in-flight.ts'

/** More entries of a log than these are not compared one by one. */
const MAX_COMPARED = 1000

/**
 * Compares a state with what it was at two former moments, equally far apart, and knows how it goes on when it
 * changed evenly.
 *
 * Numbers grow, and so do numerals in texts; lists and maps keep their length, or are logs that grow at their
 * end by things which change evenly themselves. The state of a world is plain data: nothing here needs to
 * know what belongs to whom.
 */
export class Comparison {
  /** By the latest of three objects how many more times they can change as they did. */
  private readonly results = new Map<unknown, number>()
  /** By the latest of three objects with fields which of these change. */
  private readonly changes = new Map<unknown, readonly string[]>()

  /**
   * How many more times something can change as it did twice: 0 when the changes differ, `FOR_EVER` when
   * there were none.
   *
   * @param first The same part of the state at three moments, as `second` and `third`.
   */
  timesOf(first: unknown, second: unknown, third: unknown): number {
    if (first === third && second === third) return FOR_EVER
    if (typeof first === 'number' && typeof second === 'number' && typeof third === 'number') {
      return steadyNumber(first, second, third)
    }
    if (typeof first === 'string' && typeof second === 'string' && typeof third === 'string') {
      return steadyText(first, second, third)
    }
    // Functions hold no state: a copy may have its own.
    if (typeof third === 'function') return FOR_EVER
    if (!isObject(first) || !isObject(second) || !isObject(third)) return 0
    const known = this.results.get(third)
    if (known !== undefined) return known
    // One object may stand in several places, and within itself.
    this.results.set(third, FOR_EVER)
    const isSameKind = kindOf(first) === kindOf(third) && kindOf(second) === kindOf(third)
    const times = isSameKind ? this.timesOfObject(first, second, third) : 0
    if (times !== FOR_EVER) this.results.set(third, times)
    return times
  }

  /** Whether a part of the latest state has not changed. */
  isConstant(third: unknown): boolean {
    return this.results.get(third) === FOR_EVER
  }

  /** The fields that change of an object in the latest state; undefined for what was not compared. */
  changesOf(third: unknown): readonly string[] | undefined {
    return this.changes.get(third)
  }

  private timesOfObject(first: Fields, second: Fields, third: Fields): number {
    if (isLog(first) && isLog(second) && isLog(third)) return this.timesOfLog(first, second, third)
    const [ones, twos, threes] = [itemsOf(first), itemsOf(second), itemsOf(third)]
    if (ones === undefined || twos === undefined || threes === undefined) {
      return this.timesOfFields(first, second, third)
    }
    let times = ones.length === threes.length && twos.length === threes.length ? FOR_EVER : 0
    for (let place = 0; place < threes.length && times > 0; place += 1) {
      times = Math.min(times, this.timesOf(ones[place], twos[place], threes[place]))
    }
    return times
  }

  private timesOfFields(first: Fields, second: Fields, third: Fields): number {
    let times = FOR_EVER
    const count = countFields(third)
    if (countFields(first) !== count || countFields(second) !== count) return 0
    const changes: string[] = []
    for (const name in third) {
      const one = first[name]
      const two = second[name]
      const three = third[name]
      // Most fields stay as they are.
      if (one === three && two === three && three !== undefined) continue
      if (!(name in first) || !(name in second)) return 0
      const left = this.timesOf(one, two, three)
      if (left === 0) return 0
      if (left === FOR_EVER) continue
      times = Math.min(times, left)
      changes.push(name)
    }
    if (changes.length > 0) this.changes.set(third, changes)
    return times
  }

  /** What did not only grow was compacted: what is left must be the like of what was left before. */
  private timesOfLog(first: Log, second: Log, third: Log): number {
    if (!third.continues(second)) {
      const [one, two, three] = [first.pieces(), second.pieces(), third.pieces()]
      return three.newest.items.length > MAX_COMPARED ? 0 : this.timesOf(one, two, three)
    }
    const count = third.next - second.next
    const isSteady = second.continues(first) && second.next - first.next === count
    if (!isSteady || first.length < count) return 0
    let times = FOR_EVER
    for (let index = second.next; index < third.next; index += 1) {
      const items = [third.at(index - 2 * count), third.at(index - count), third.at(index)]
      times = Math.min(times, this.timesOf(items[0], items[1], items[2]))
    }
    return times
  }
}

/** Lets a state change as often again as it is told to. */
export class Continuation {
  private readonly comparison: Comparison
  private readonly times: number
  /** What has been made, by what it was made from: what was one object stays one. */
  private readonly made = new Map<unknown, unknown>()

  /** @param comparison What has found that the state can go on so many times. */
  constructor(comparison: Comparison, times: number) {
    this.comparison = comparison
    this.times = times
  }

  /**
   * Gives what stands in the place of a part of the state afterwards. What its owner may change is changed
   * in place; what is immutable is made anew where it differs.
   *
   * @param before The same part one time before `now`.
   * @param copy The same part of a copy of the present state, which was compared: whatever the two share is
   * immutable.
   */
  of(before: unknown, now: unknown, copy: unknown): unknown {
    if (before === now || typeof now === 'function') return now
    if (!isObject(now) || !isObject(before) || !isObject(copy)) {
      return courseOf(before, now)(this.times)
    }
    if (this.comparison.isConstant(copy)) return now
    const known = this.made.get(now)
    if (known !== undefined) return known
    const target = now === copy ? anew(now) : now
    this.made.set(now, target)
    if (isLog(target) && isLog(before)) this.growLog(before, target)
    else this.growObject(before, target, copy)
    return target
  }

  private growObject(before: Fields, target: Fields, copy: Fields): void {
    const items = itemsOf(target)
    if (items === undefined) {
      for (const name of this.comparison.changesOf(copy) ?? Object.keys(target)) {
        target[name] = this.of(before[name], target[name], copy[name])
      }
      return
    }
    const [befores = [], copies = []] = [itemsOf(before), itemsOf(copy)]
    const grown = items.map((item, place) => this.of(befores[place], item, copies[place]))
    // What is changed in place stays where it is.
    if (grown.some((item, place) => item !== items[place])) putItems(target, grown)
  }

  private growLog(before: Log, log: Log): void {
    if (!log.continues(before)) {
      const pieces = log.pieces()
      log.restore(this.of(before.pieces(), pieces, pieces) as Pieces<unknown>)
      return
    }
    const { next } = log
    const count = next - before.next
    const newest = log.slice(next - count, next).map((item, place) => {
      return this.of(log.at(next - 2 * count + place), item, item)
    })
    if (count > 0) log.repeat(newest, this.times)
  }
}

interface Fields {
  [name: string]: unknown
}

type Log = GrowingList<unknown>

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null
const isLog = (value: unknown): value is Log => value instanceof GrowingList
const kindOf = (value: object): object | null => Object.getPrototypeOf(value)

function countFields(fields: Fields): number {
  let count = 0
  for (const _ in fields) count += 1
  return count
}

/** A shallow copy. Of most objects by spreading: it is laid out like the original then, and as fast. */
function anew(value: Fields): Fields {
  if (Array.isArray(value)) return [...value] as unknown as Fields
  const kind = kindOf(value)
  return kind === Object.prototype ? { ...value } : Object.assign(Object.create(kind), value)
}

/**
 * What a collection holds, keys included, in an order that lasts; undefined for an object with fields. How a
 * collection keeps it is its own affair.
 */
function itemsOf(value: Fields): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value
  if (value instanceof Map || value instanceof InFlight) {
    const items: unknown[] = []
    for (const key of value.keys()) items.push(key, value.get(key as never))
    return items
  }
  return value instanceof Set ? [...value] : undefined
}

/** Lets a collection hold other items, as `itemsOf` gives them. */
function putItems(target: Fields, items: readonly unknown[]): void {
  if (Array.isArray(target)) {
    // Gaps stay gaps.
    for (const [place, item] of items.entries()) if (target[place] !== item) target[place] = item
  } else if (target instanceof Set) {
    target.clear()
    for (const item of items) target.add(item)
  } else if (target instanceof Map || target instanceof InFlight) {
    target.clear()
    for (let place = 0; place < items.length; place += 2) {
      target.set(items[place] as never, items[place + 1])
    }
  }
}

import { AppendOnlyList, type ListSnapshot } from '../../base/append-only-list.ts'
import {
  createExtrapolator,
  maxNumberExtrapolation,
  maxStringExtrapolation,
  UNLIMITED_PERIODS,
} from '../../base/extrapolate.ts'
import { InFlightMap } from '../../sim/network/in-flight.ts'

/** A compacted log with more entries than this is treated as not periodic, without comparing it. */
const MAX_COMPARED = 1000
/** A field with this name is derived from other state. If it changes, a skip sets it to null. */
const CACHE_FIELD = 'cachedDigest'

/**
 * Compares three equally spaced snapshots of a state to determine whether it changes linearly.
 *
 * Numbers, including numbers inside strings, may grow by a constant step. Arrays and maps must keep
 * their size. Logs may grow by entries that themselves change linearly. SimulatedWorld state is plain data,
 * so this needs no knowledge of the programs.
 */
export class SnapshotComparison {
  /** Memoized results of `timesOf`, keyed by the object from the latest snapshot. */
  private readonly results = new Map<unknown, number>()
  /** Names of the changing fields, keyed by the object from the latest snapshot. */
  private readonly changes = new Map<unknown, readonly string[]>()

  /**
   * Given one value from three snapshots, returns how many more times its change can repeat: 0 if
   * the two changes differ, and unlimited if the value is constant.
   *
   * @param mayGrow For a string; see `maxStringExtrapolation`.
   */
  timesOf(first: unknown, second: unknown, third: unknown, mayGrow = false): number {
    if (first === third && second === third) return UNLIMITED_PERIODS
    if (typeof first === 'number' && typeof second === 'number' && typeof third === 'number') {
      return maxNumberExtrapolation(first, second, third)
    }
    if (typeof first === 'string' && typeof second === 'string' && typeof third === 'string') {
      return maxStringExtrapolation(first, second, third, mayGrow)
    }
    // Functions hold no state, and each snapshot may have its own instance.
    if (typeof third === 'function') return UNLIMITED_PERIODS
    if (!isObject(first) || !isObject(second) || !isObject(third)) return 0
    const cached = this.results.get(third)
    if (cached !== undefined) return cached
    // Memoize before recursing, because objects can be shared or cyclic.
    this.results.set(third, UNLIMITED_PERIODS)
    const isSameKind =
      prototypeOf(first) === prototypeOf(third) && prototypeOf(second) === prototypeOf(third)
    const times = isSameKind ? this.timesOfObject(first, second, third) : 0
    if (times !== UNLIMITED_PERIODS) this.results.set(third, times)
    return times
  }

  /** Returns whether an object from the latest snapshot is unchanged. */
  isConstant(third: unknown): boolean {
    return this.results.get(third) === UNLIMITED_PERIODS
  }

  /** Returns whether an object from the latest snapshot has changed, but not linearly. */
  isIrregular(third: unknown): boolean {
    return this.results.get(third) === 0
  }

  /**
   * Returns the changing fields of an object from the latest snapshot, or undefined if it was not
   * compared.
   */
  changesOf(third: unknown): readonly string[] | undefined {
    return this.changes.get(third)
  }

  private timesOfObject(first: Fields, second: Fields, third: Fields): number {
    if (isLog(first) && isLog(second) && isLog(third)) return this.timesOfLog(first, second, third)
    const [ones, twos, threes] = [itemsOf(first), itemsOf(second), itemsOf(third)]
    if (ones === undefined || twos === undefined || threes === undefined) {
      return this.timesOfFields(first, second, third)
    }
    let times =
      ones.length === threes.length && twos.length === threes.length ? UNLIMITED_PERIODS : 0
    for (let index = 0; index < threes.length && times > 0; index += 1) {
      times = Math.min(times, this.timesOf(ones[index], twos[index], threes[index]))
    }
    return times
  }

  private timesOfFields(first: Fields, second: Fields, third: Fields): number {
    let times = UNLIMITED_PERIODS
    const count = countFields(third)
    if (countFields(first) !== count || countFields(second) !== count) return 0
    const changes: string[] = []
    // No program reads the journal, so the length of a line has no effect.
    const mayGrow = third.kind === 'journal.line'
    for (const name in third) {
      const one = first[name]
      const two = second[name]
      const three = third[name]
      // Fast path: most fields are unchanged.
      if (one === three && two === three && three !== undefined) continue
      if (!(name in first) || !(name in second)) return 0
      const left =
        name === CACHE_FIELD ? UNLIMITED_PERIODS - 1 : this.timesOf(one, two, three, mayGrow)
      if (left === 0) return 0
      if (left === UNLIMITED_PERIODS) continue
      times = Math.min(times, left)
      changes.push(name)
    }
    if (changes.length > 0) this.changes.set(third, changes)
    return times
  }

  /**
   * A log that did more than grow was compacted. Its remaining entries are then compared as a
   * whole.
   */
  private timesOfLog(first: Log, second: Log, third: Log): number {
    if (!third.isExtensionOf(second)) {
      const [one, two, three] = [first.snapshot(), second.snapshot(), third.snapshot()]
      return three.newest.items.length > MAX_COMPARED ? 0 : this.timesOf(one, two, three)
    }
    const count = third.next - second.next
    const isSteady = second.isExtensionOf(first) && second.next - first.next === count
    if (!isSteady || first.length < count) return 0
    // A log that grows is not constant, even if its new entries are all equal.
    let times = count === 0 ? UNLIMITED_PERIODS : UNLIMITED_PERIODS - 1
    for (let index = second.next; index < third.next; index += 1) {
      const items = [third.at(index - 2 * count), third.at(index - count), third.at(index)]
      times = Math.min(times, this.timesOf(items[0], items[1], items[2]))
    }
    return times
  }
}

/** Extrapolates a linearly changing state by a number of cycles. */
export class StateExtrapolator {
  private readonly comparison: SnapshotComparison
  private readonly times: number
  /** Maps each source object to its result, which preserves shared references. */
  private readonly results = new Map<unknown, unknown>()

  /** @param comparison The comparison that showed that the change can repeat `times` times. */
  constructor(comparison: SnapshotComparison, times: number) {
    this.comparison = comparison
    this.times = times
  }

  /**
   * Returns the extrapolated value of part of the state. Mutable objects are updated in place, and
   * immutable ones are copied if they change.
   *
   * @param before The value one cycle ago.
   * @param copy The value in the latest snapshot. An object shared by `now` and `copy` is
   *   immutable.
   */
  extrapolate(before: unknown, now: unknown, copy: unknown): unknown {
    if (before === now || typeof now === 'function') return now
    if (!isObject(now) || !isObject(before) || !isObject(copy)) {
      return createExtrapolator(before, now)(this.times)
    }
    if (this.comparison.isConstant(copy)) return now
    const cached = this.results.get(now)
    if (cached !== undefined) return cached
    const target = now === copy ? shallowCopy(now) : now
    this.results.set(now, target)
    if (isLog(target) && isLog(before)) this.growLog(before, target)
    else this.growObject(before, target, copy)
    return target
  }

  private growObject(before: Fields, target: Fields, copy: Fields): void {
    const items = itemsOf(target)
    if (items === undefined) {
      for (const name of this.comparison.changesOf(copy) ?? Object.keys(target)) {
        target[name] =
          name === CACHE_FIELD ? null : this.extrapolate(before[name], target[name], copy[name])
      }
      return
    }
    const [befores = [], copies = []] = [itemsOf(before), itemsOf(copy)]
    const grown = items.map((item, index) => this.extrapolate(befores[index], item, copies[index]))
    // Items that were updated in place need no write-back.
    if (grown.some((item, index) => item !== items[index])) putItems(target, grown)
  }

  private growLog(before: Log, log: Log): void {
    if (!log.isExtensionOf(before)) {
      const pieces = log.snapshot()
      log.restore(this.extrapolate(before.snapshot(), pieces, pieces) as ListSnapshot<unknown>)
      return
    }
    const { next } = log
    const count = next - before.next
    const newest = log.slice(next - count, next).map((item, offset) => {
      return this.extrapolate(log.at(next - 2 * count + offset), item, item)
    })
    if (count > 0) log.repeat(newest, this.times)
  }
}

interface Fields {
  [name: string]: unknown
}

type Log = AppendOnlyList<unknown>

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null
const isLog = (value: unknown): value is Log => value instanceof AppendOnlyList
const prototypeOf = (value: object): object | null => Object.getPrototypeOf(value)

function countFields(fields: Fields): number {
  let count = 0
  for (const _ in fields) count += 1
  return count
}

/** Uses spread for plain objects, which preserves their V8 shape and so their access speed. */
function shallowCopy(value: Fields): Fields {
  if (Array.isArray(value)) return [...value] as unknown as Fields
  if (value instanceof Map) return new Map(value) as unknown as Fields
  const kind = prototypeOf(value)
  return kind === Object.prototype ? { ...value } : Object.assign(Object.create(kind), value)
}

/**
 * Flattens a collection, including map keys, in a stable order that is independent of its internal
 * layout. Returns undefined for other objects.
 */
function itemsOf(value: Fields): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value
  if (value instanceof Map || value instanceof InFlightMap) {
    const items: unknown[] = []
    for (const key of value.keys()) items.push(key, value.get(key as never))
    return items
  }
  return value instanceof Set ? [...value] : undefined
}

/** Replaces the contents of a collection with items in the format of `itemsOf`. */
function putItems(target: Fields, items: readonly unknown[]): void {
  if (Array.isArray(target)) {
    // Write only changed items, to preserve holes in sparse arrays.
    for (const [index, item] of items.entries()) if (target[index] !== item) target[index] = item
  } else if (target instanceof Set) {
    target.clear()
    for (const item of items) target.add(item)
  } else if (target instanceof Map || target instanceof InFlightMap) {
    target.clear()
    for (let index = 0; index < items.length; index += 2) {
      target.set(items[index] as never, items[index + 1])
    }
  }
}

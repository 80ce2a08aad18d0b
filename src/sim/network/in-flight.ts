import type { ExchangeId } from './http.ts'

const INITIAL_BITS = 4
const INITIAL_CAPACITY = 2 ** INITIAL_BITS
/** Marks an empty entry in `ids`. */
const EMPTY = -1
/** 2^32 divided by the golden ratio (Fibonacci hashing), which spreads consecutive IDs. */
const HASH_MULTIPLIER = 0x9e3779b1

const { imul } = Math

/**
 * A map from ID to active exchange or connection: a hash table with linear probing and a load
 * factor of at most 1/2.
 *
 * Entries are few and short-lived. Under that churn a `Map` rehashes constantly, which took 10% of
 * the time of an idle simulation. The discarded tables of a long-lived `Map` also keep its deleted
 * values alive until the next major garbage collection.
 */
export class InFlightMap<V> {
  private ids: number[]
  private values: (V | undefined)[]
  /** The right shift that turns a hash into an index. */
  private shift: number
  private count: number

  /** @param from A map to copy, passing each value through `copy`; see `clone`. */
  constructor(from?: InFlightMap<V>, copy?: (value: V) => V) {
    this.shift = from?.shift ?? 32 - INITIAL_BITS
    this.count = from?.count ?? 0
    if (from === undefined) {
      this.ids = new Array<number>(INITIAL_CAPACITY).fill(EMPTY)
      this.values = new Array<V | undefined>(INITIAL_CAPACITY).fill(undefined)
      return
    }
    this.ids = from.ids.slice()
    this.values = from.values.slice()
    if (copy === undefined || from.count === 0) return
    for (const [index, value] of this.values.entries()) {
      if (value !== undefined) this.values[index] = copy(value)
    }
  }

  get size(): number {
    return this.count
  }

  get(id: ExchangeId): V | undefined {
    return this.values[this.findIndex(id)]
  }

  has(id: ExchangeId): boolean {
    return this.get(id) !== undefined
  }

  /** Adds or replaces a value. `id` must not be negative. */
  set(id: ExchangeId, value: V): void {
    let index = this.findIndex(id)
    if (this.ids[index] !== id) {
      this.count += 1
      if (this.count * 2 > this.ids.length) {
        this.grow()
        index = this.findIndex(id)
      }
      this.ids[index] = id
    }
    this.values[index] = value
  }

  delete(id: ExchangeId): void {
    const { ids, values, shift } = this
    const mask = ids.length - 1
    let gap = this.findIndex(id)
    if (values[gap] === undefined) return
    this.count -= 1
    for (let next = (gap + 1) & mask; ; next = (next + 1) & mask) {
      const other = ids[next] ?? EMPTY
      if (other === EMPTY) break
      const homeIndex = imul(other, HASH_MULTIPLIER) >>> shift
      // Backward-shift deletion: an entry can fill the gap unless that would put it before its home
      // index.
      if (((next - homeIndex) & mask) < ((next - gap) & mask)) continue
      ids[gap] = other
      values[gap] = values[next]
      gap = next
    }
    ids[gap] = EMPTY
    values[gap] = undefined
  }

  clear(): void {
    for (const id of this.keys()) this.delete(id)
  }

  /** Returns all IDs in ascending order, which is creation order. */
  keys(): readonly ExchangeId[] {
    return this.ids.filter((id) => id !== EMPTY).sort((a, b) => a - b)
  }

  /** Returns all values in ID order. */
  all(): readonly V[] {
    return this.valuesOf(this.keys())
  }

  /**
   * Returns the matching values in ID order. Faster than filtering `all()`, because only matches
   * are sorted.
   */
  matching(predicate: (value: V) => boolean): readonly V[] {
    const ids: ExchangeId[] = []
    const { values } = this
    for (let index = 0; index < values.length; index += 1) {
      const value = values[index]
      if (value !== undefined && predicate(value)) ids.push(this.ids[index] ?? EMPTY)
    }
    return this.valuesOf(ids.sort((a, b) => a - b))
  }

  /** @param copy Copies a value. By default, values are shared. */
  clone(copy?: (value: V) => V): InFlightMap<V> {
    return new InFlightMap(this, copy)
  }

  private valuesOf(ids: readonly ExchangeId[]): readonly V[] {
    const found: V[] = []
    for (const id of ids) {
      const value = this.get(id)
      if (value !== undefined) found.push(value)
    }
    return found
  }

  /** Returns the index of an ID, or the index at which it would be inserted. */
  private findIndex(id: ExchangeId): number {
    const { ids } = this
    const mask = ids.length - 1
    let index = imul(id, HASH_MULTIPLIER) >>> this.shift
    while (ids[index] !== id && ids[index] !== EMPTY) index = (index + 1) & mask
    return index
  }

  private grow(): void {
    const { ids, values } = this
    this.ids = new Array<number>(ids.length * 2).fill(EMPTY)
    this.values = new Array<V | undefined>(ids.length * 2).fill(undefined)
    this.shift -= 1
    ids.forEach((id, from) => {
      if (id === EMPTY) return
      const index = this.findIndex(id)
      this.ids[index] = id
      this.values[index] = values[from]
    })
  }
}

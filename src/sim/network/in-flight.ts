import type { ExchangeId } from './http.ts'

const FIRST_BITS = 4
const FIRST_PLACES = 2 ** FIRST_BITS
/** In place of a number. */
const NOBODY = -1
/** 2^32 by the golden ratio: numbers that follow each other land far apart. */
const SPREAD = 0x9e3779b1

const { imul } = Math

/**
 * Values of exchanges or connections under way, by number. Numbers only grow, few are under way at
 * once, and most end soon: a hash table with linear probing, at most half full. A `Map` builds
 * itself anew after every few entries that come and go, which took a tenth of an idle world's time.
 */
export class InFlight<V> {
  /** The number at each place. */
  private ids: number[]
  private values: (V | undefined)[]
  /** How far a hash is shifted to become a place. */
  private shift: number
  private count: number

  /** @param from What it begins with, values changed by `copy`; nothing when left out. See `clone`. */
  constructor(from?: InFlight<V>, copy?: (value: V) => V) {
    this.shift = from?.shift ?? 32 - FIRST_BITS
    this.count = from?.count ?? 0
    if (from === undefined) {
      this.ids = new Array<number>(FIRST_PLACES).fill(NOBODY)
      this.values = new Array<V | undefined>(FIRST_PLACES).fill(undefined)
      return
    }
    this.ids = from.ids.slice()
    this.values = from.values.slice()
    if (copy === undefined || from.count === 0) return
    for (const [place, value] of this.values.entries()) {
      if (value !== undefined) this.values[place] = copy(value)
    }
  }

  /** How many are under way. */
  get size(): number {
    return this.count
  }

  get(id: ExchangeId): V | undefined {
    return this.values[this.placeOf(id)]
  }

  has(id: ExchangeId): boolean {
    return this.get(id) !== undefined
  }

  /** Adds a value, or replaces the one there is. @param id Not negative. */
  set(id: ExchangeId, value: V): void {
    let place = this.placeOf(id)
    if (this.ids[place] !== id) {
      this.count += 1
      if (this.count * 2 > this.ids.length) {
        this.grow()
        place = this.placeOf(id)
      }
      this.ids[place] = id
    }
    this.values[place] = value
  }

  /** Removes a value; nothing happens when there is none. */
  delete(id: ExchangeId): void {
    const { ids, values, shift } = this
    const mask = ids.length - 1
    let gap = this.placeOf(id)
    if (values[gap] === undefined) return
    this.count -= 1
    for (let next = (gap + 1) & mask; ; next = (next + 1) & mask) {
      const other = ids[next] ?? NOBODY
      if (other === NOBODY) break
      const wanted = imul(other, SPREAD) >>> shift
      // It may move into the gap unless it would then stand before where its search begins.
      if (((next - wanted) & mask) < ((next - gap) & mask)) continue
      ids[gap] = other
      values[gap] = values[next]
      gap = next
    }
    ids[gap] = NOBODY
    values[gap] = undefined
  }

  /** Removes all values. */
  clear(): void {
    for (const id of this.keys()) this.delete(id)
  }

  /** All numbers, ascending: the order in which they began. */
  keys(): readonly ExchangeId[] {
    return this.ids.filter((id) => id !== NOBODY).sort((a, b) => a - b)
  }

  /** All values, in the order of their numbers. */
  all(): readonly V[] {
    return this.valuesOf(this.keys())
  }

  /** Those values that pass, in the order of their numbers. For few of many: the others cost little. */
  matching(passes: (value: V) => boolean): readonly V[] {
    const ids: ExchangeId[] = []
    const { values } = this
    for (let place = 0; place < values.length; place += 1) {
      const value = values[place]
      if (value !== undefined && passes(value)) ids.push(this.ids[place] ?? NOBODY)
    }
    return this.valuesOf(ids.sort((a, b) => a - b))
  }

  /** @param copy Makes the copy's values; without it they are shared. */
  clone(copy?: (value: V) => V): InFlight<V> {
    return new InFlight(this, copy)
  }

  private valuesOf(ids: readonly ExchangeId[]): readonly V[] {
    const found: V[] = []
    for (const id of ids) {
      const value = this.get(id)
      if (value !== undefined) found.push(value)
    }
    return found
  }

  /** Where a number is, or would be put. */
  private placeOf(id: ExchangeId): number {
    const { ids } = this
    const mask = ids.length - 1
    let place = imul(id, SPREAD) >>> this.shift
    while (ids[place] !== id && ids[place] !== NOBODY) place = (place + 1) & mask
    return place
  }

  private grow(): void {
    const { ids, values } = this
    this.ids = new Array<number>(ids.length * 2).fill(NOBODY)
    this.values = new Array<V | undefined>(ids.length * 2).fill(undefined)
    this.shift -= 1
    ids.forEach((id, from) => {
      if (id === NOBODY) return
      const place = this.placeOf(id)
      this.ids[place] = id
      this.values[place] = values[from]
    })
  }
}

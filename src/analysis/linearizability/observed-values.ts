/** A value under a key, with the number of the change that wrote it: an index of version 2, a revision of version 3. */
export interface Sighting {
  readonly at: number
  readonly key: string
  /** Null where only the change itself shows. */
  readonly value: string | null
}

/**
 * What answers show of changes that nobody was told of: the value that one has left. It tells which request of unknown
 * outcome made it, and leaves few orders to try.
 */
export class Sightings {
  /** What a change has left, by its number. */
  private readonly seen = new Map<number, Map<string, string | null>>()
  /** Numbers by key and value, of values that only one request writes. */
  private readonly places = new Map<string, number>()

  /**
   * @param shown All that answers show.
   * @param written Keys and values of all requests that write; null for one that writes again what is there.
   */
  constructor(shown: Iterable<Sighting>, written: Iterable<Omit<Sighting, 'at'>>) {
    const writers = new Map<string, number>()
    const again = new Set<string>()
    for (const { key, value } of written) {
      const what = `${key}\0${value}`
      if (value === null) again.add(key)
      else writers.set(what, (writers.get(what) ?? 0) + 1)
    }
    for (const { at, key, value } of shown) {
      const there = this.seen.get(at) ?? new Map<string, string | null>()
      this.seen.set(at, there.set(key, value ?? there.get(key) ?? null))
      const what = `${key}\0${value}`
      const isOnce = value !== null && !again.has(key) && writers.get(what) === 1
      if (isOnce) this.places.set(what, at)
    }
  }

  /** Whether a change can have been the one of this number. @param left All values that it has left, by key. */
  fits(at: number, left: ReadonlyMap<string, string>): boolean {
    for (const [key, value] of this.seen.get(at) ?? []) {
      const found = left.get(key)
      if (found === undefined || (value !== null && found !== value)) return false
    }
    return true
  }

  /** Whether the request that writes this value did so by another change. */
  isElsewhere({ at, key, value }: Sighting): boolean {
    const place = this.places.get(`${key}\0${value}`)
    return place !== undefined && place !== at
  }
}

/** A value observed under a key. `at` is the store index that wrote it. */
export interface Observation {
  readonly at: number
  readonly key: string
  /** Null if the change was observed but its value was not. */
  readonly value: string | null
}

/**
 * The values that responses report for each store index. They identify which request with an
 * unknown outcome made a change, which prunes the search.
 */
export class ObservedValues {
  /** Values written, by index and then by key. */
  private readonly seen = new Map<number, Map<string, string | null>>()
  /**
   * For each value that only one request writes, the store index of that write, by key and value.
   */
  private readonly uniqueWrites = new Map<string, number>()

  /**
   * @param shown All values that appear in responses.
   * @param written The key and value of every write request; null for a write that keeps the
   *   current value.
   */
  constructor(shown: Iterable<Observation>, written: Iterable<Omit<Observation, 'at'>>) {
    const writers = new Map<string, number>()
    const rewrittenKeys = new Set<string>()
    for (const { key, value } of written) {
      const pair = `${key}\0${value}`
      if (value === null) rewrittenKeys.add(key)
      else writers.set(pair, (writers.get(pair) ?? 0) + 1)
    }
    for (const { at, key, value } of shown) {
      const values = this.seen.get(at) ?? new Map<string, string | null>()
      this.seen.set(at, values.set(key, value ?? values.get(key) ?? null))
      const pair = `${key}\0${value}`
      const isUnique = value !== null && !rewrittenKeys.has(key) && writers.get(pair) === 1
      if (isUnique) this.uniqueWrites.set(pair, at)
    }
  }

  /**
   * Returns true if a change that wrote the values in `left` is consistent with the observations at
   * `at`.
   */
  isConsistent(at: number, left: ReadonlyMap<string, string>): boolean {
    for (const [key, value] of this.seen.get(at) ?? []) {
      const found = left.get(key)
      if (found === undefined || (value !== null && found !== value)) return false
    }
    return true
  }

  /**
   * Returns true if only one request writes this value, and that write is known to have a different
   * index.
   */
  isWrittenElsewhere({ at, key, value }: Observation): boolean {
    const writtenAt = this.uniqueWrites.get(`${key}\0${value}`)
    return writtenAt !== undefined && writtenAt !== at
  }
}

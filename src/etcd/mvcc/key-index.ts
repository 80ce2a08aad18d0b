import { partitionPoint } from '../../base/sorted.ts'

/** Up to this many pending keys are inserted individually; more trigger a full sort. */
const MAX_SINGLE_INSERTS = 4

/**
 * Keys in byte order. New keys are sorted lazily on the next range read, so write-only workloads
 * never sort.
 */
export interface KeyIndex {
  sorted: string[]
  pending: string[]
}

export function createKeyIndex(): KeyIndex {
  return { sorted: [], pending: [] }
}

export function cloneKeyIndex({ sorted, pending }: KeyIndex): KeyIndex {
  return { sorted: [...sorted], pending: [...pending] }
}

/** Adds a key that must not be in the index yet. */
export function addToKeyIndex(index: KeyIndex, key: string): void {
  index.pending.push(key)
}

export function removeFromKeyIndex(index: KeyIndex, keys: ReadonlySet<string>): void {
  if (keys.size === 0) return
  index.sorted = sortedKeys(index).filter((key) => !keys.has(key))
}

/** Returns all keys in byte order, merging in the pending ones first. */
export function sortedKeys(index: KeyIndex): string[] {
  const { sorted, pending } = index
  if (pending.length === 0) return sorted
  index.pending = []
  if (pending.length > MAX_SINGLE_INSERTS) {
    for (const key of pending) sorted.push(key)
    // The default sort compares UTF-16 code units, which are bytes here.
    sorted.sort()
  } else for (const key of pending) sorted.splice(lowerBound(sorted, key), 0, key)
  return sorted
}

/** Binary search for the index of the first key that is not less than `key`. */
export function lowerBound(sorted: readonly string[], key: string): number {
  return partitionPoint(sorted, (other) => other < key)
}

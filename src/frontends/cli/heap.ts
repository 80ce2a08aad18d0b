import { getHeapStatistics } from 'node:v8'
import { MEBIBYTE } from '../../base/limits.ts'

/** Leaves room for what a run allocates between two checks, and for its report. Garbage counts. */
const CROWDED_SHARE = 0.4
const CHECK_INTERVAL_MS = 5

/** Returns a check, cheap enough for a simulation's loop, of whether the heap may soon be full. */
export function watchHeap(): () => boolean {
  let checkedAt = 0
  return () => {
    if (performance.now() - checkedAt < CHECK_INTERVAL_MS) return false
    checkedAt = performance.now()
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics()
    return used > limit * CROWDED_SHARE
  }
}

/** Returns a sentence without its subject and its full stop. */
export function describeFullHeap(): string {
  const mebibytes = Math.round(getHeapStatistics().heap_size_limit / MEBIBYTE)
  return `needs more memory than Node's heap of ${mebibytes} MiB. Use fewer or smaller requests, or set NODE_OPTIONS=--max-old-space-size=${2 * mebibytes}`
}

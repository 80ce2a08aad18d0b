import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Returns the CPU time of this process, including garbage collection. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** Returns the median: the upper one for an even count, and 0 for an empty list. */
export function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0
}

/** Returns the live heap in MB after a garbage collection. */
export function liveHeapMb(): number {
  setFlagsFromString('--expose-gc')
  // A collection frees dead buffers in the background, and the next one waits for that.
  runInNewContext('gc(); gc()')
  return process.memoryUsage().heapUsed / 1e6
}

/** Returns the peak resident set size of this process in MB. */
export const peakMemoryMb = (): number => Math.round(process.resourceUsage().maxRSS / 1000)

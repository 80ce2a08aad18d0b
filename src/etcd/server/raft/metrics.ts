import type { Micros } from '../../../base/time.ts'

/** Counters behind a member's metrics. */
export interface ServerMetrics {
  leaderChanges: number
  failedProposals: number
  /** The commit index of the last `Ready` that has been saved. */
  committedIndex: number
  /**
   * Histogram of WAL fsync durations, with buckets of up to 1, 2, 4 ... 8192 ms and one for longer
   * fsyncs.
   */
  readonly syncs: number[]
  syncUs: Micros
}

/**
 * Upper bounds of the fsync histogram's buckets, in milliseconds.
 *
 * Source: etcd v3.4.23, wal/metrics.go.
 */
export const FSYNC_BUCKETS_MS = Array.from({ length: 14 }, (_, power) => 2 ** power)

export function createServerMetrics(): ServerMetrics {
  const syncs = [...FSYNC_BUCKETS_MS.map(() => 0), 0]
  return { leaderChanges: 0, failedProposals: 0, committedIndex: 0, syncs, syncUs: 0 }
}

export function cloneServerMetrics(metrics: ServerMetrics): ServerMetrics {
  return { ...metrics, syncs: [...metrics.syncs] }
}

export function recordFsync(metrics: ServerMetrics, durationUs: Micros): void {
  let bucket = 0
  while (bucket < FSYNC_BUCKETS_MS.length && durationUs > (FSYNC_BUCKETS_MS[bucket] ?? 0) * 1000)
    bucket += 1
  metrics.syncs[bucket] = (metrics.syncs[bucket] ?? 0) + 1
  metrics.syncUs += durationUs
}

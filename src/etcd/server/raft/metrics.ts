import type { Micros } from '../../../base/time.ts'

/** What a member counts for those who watch it. Only its owner changes it. */
export interface Counters {
  leaderChanges: number
  failedProposals: number
  /** How often the log took up to so many milliseconds to be safe: 1, 2, 4 ... 8192, and more. */
  readonly syncs: number[]
  syncUs: Micros
  lastSyncUs: Micros
  /** When the database is written next, or was last: monotonic clock. */
  database: { readonly fromUs: Micros; readonly untilUs: Micros }
}

/** Upper ends of the spans, in milliseconds. Source: etcd v3.4.23, wal/metrics.go. */
export const SYNC_SPANS_MS = Array.from({ length: 14 }, (_, power) => 2 ** power)

/** Nothing has happened. */
export function createCounters(): Counters {
  const syncs = [...SYNC_SPANS_MS.map(() => 0), 0]
  return {
    leaderChanges: 0,
    failedProposals: 0,
    syncs,
    syncUs: 0,
    lastSyncUs: 0,
    database: { fromUs: 0, untilUs: 0 },
  }
}

/** A copy that goes its own way. */
export function cloneCounters(counters: Counters): Counters {
  return { ...counters, syncs: [...counters.syncs] }
}

/** The log was made safe in this time. */
export function noteSync(counters: Counters, tookUs: Micros): void {
  let span = 0
  while (span < SYNC_SPANS_MS.length && tookUs > (SYNC_SPANS_MS[span] ?? 0) * 1000) span += 1
  counters.syncs[span] = (counters.syncs[span] ?? 0) + 1
  counters.syncUs += tookUs
  counters.lastSyncUs = tookUs
}

import type { LogRecord, Recording } from './recording.ts'

/**
 * E12: returns the allowed difference in the Raft index at a time: 0, or 1 after a poll whose exact
 * number of reads is uncertain.
 */
export function raftIndexToleranceAt(recording: Recording, atMs: number): number {
  const isUncounted = recording.observations.some(
    (observation) =>
      observation.kind === 'poll' &&
      observation.replay &&
      observation.t_ms < atMs &&
      (observation.raftEntries === undefined ||
        observation.raftEntries > observation.machines.length),
  )
  return isUncounted ? 1 : 0
}

/** Typical time from Raft start to server start on an idle recording machine. */
const USUAL_START_MS = 200

/**
 * E13: returns the extra timing tolerance (ms) for a recording made on a busy machine, otherwise 0.
 * Load is estimated from the slowest member start-up, which involves no waiting.
 */
export function loadToleranceMs({ logs }: Recording): number {
  const starts = Object.values(logs).map(slowestStartMs)
  return 2 * Math.max(0, Math.max(0, ...starts) - USUAL_START_MS)
}

function slowestStartMs(records: readonly LogRecord[]): number {
  let slowest = 0
  let raftMs = Number.POSITIVE_INFINITY
  for (const { t_ms: atMs, msg = '' } of records) {
    if (msg.startsWith('newRaft ')) raftMs = atMs
    if (!msg.startsWith('starting server...')) continue
    slowest = Math.max(slowest, atMs - raftMs)
    raftMs = Number.POSITIVE_INFINITY
  }
  return slowest
}

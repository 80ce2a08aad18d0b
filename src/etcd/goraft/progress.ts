import { emit, type GoRaft, type Progress } from './raft.ts'

/** A new peer is assumed to have an empty log. */
export function createProgress(nowUs: number): Progress {
  return {
    prevLogIndex: 0,
    inflight: 0,
    lastRequest: undefined,
    tickPending: false,
    lastActivityUs: nowUs,
    missed: 0,
    backoffSeconds: 1,
    nextWarningUs: 0,
  }
}

/** The first append is sent one heartbeat interval later. */
export function startHeartbeat(
  raft: GoRaft,
  peer: string,
  progress: Progress,
  nowUs: number,
): void {
  progress.inflight = 0
  progress.lastRequest = undefined
  progress.tickPending = false
  recordContact(progress, nowUs)
  emit(raft, { kind: 'start-heartbeat', peer })
}

/** Updates the peer's last activity and resets the backoff of its timeout warnings. */
export function recordContact(progress: Progress, nowUs: number): void {
  progress.lastActivityUs = nowUs
  progress.missed = 0
  progress.backoffSeconds = 1
  progress.nextWarningUs = 0
}

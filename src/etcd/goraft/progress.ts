import { emit, type GoRaft, type Progress } from './raft.ts'

/** What is known about a peer that was just added: nothing, so it gets the whole log. */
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

/** Starts the ticker of a peer; its first append leaves one interval later. */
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

/** Notes that the peer was reached: its warnings begin anew. */
export function recordContact(progress: Progress, nowUs: number): void {
  progress.lastActivityUs = nowUs
  progress.missed = 0
  progress.backoffSeconds = 1
  progress.nextWarningUs = 0
}

import type { Attempt } from './effect.ts'
import { entriesAfter, termAt } from './log.ts'
import type { AppendReply, AppendRequest, SnapshotRecoveryReply, SnapshotReply } from './message.ts'
import { recordContact } from './progress.ts'
import { emit, type GoRaft, type Progress } from './raft.ts'
import { adoptTerm, armElection, panic, quorumOf } from './role.ts'

/** Does not apply to an append that starts at the beginning of the log. */
const MAX_ENTRIES_PER_APPEND = 2000

const MAX_BACKOFF_SECONDS = 15

export function handleHeartbeatDue(raft: GoRaft, peer: string): void {
  if (raft.state !== 'leader') return
  const progress = raft.peers.get(peer)
  if (progress === undefined) return
  if (progress.inflight !== 0) progress.tickPending = true
  else sendAppend(raft, peer, progress)
}

/**
 * Sends the entries after the peer's `prevLogIndex`, or offers a snapshot if they are compacted.
 *
 * Source: etcd v0.4.9, goraft, peer.go, flush; log.go, getEntriesAfter.
 */
export function sendAppend(raft: GoRaft, peer: string, progress: Progress): void {
  const { log } = raft
  const { prevLogIndex } = progress
  if (prevLogIndex > log.lastIndex) {
    panic(raft, `raft: Index is beyond end of log: ${log.lastIndex} ${prevLogIndex}`)
    return
  }
  if (prevLogIndex < log.startIndex) {
    emit(raft, { kind: 'offer-snapshot', peer, attempt: beginAttempt(raft, progress) })
    return
  }
  const message = appendMessage(raft, progress)
  const attempt = beginAttempt(raft, progress)
  progress.lastRequest = message
  emit(raft, { kind: 'send-append', peer, attempt, message })
}

function beginAttempt(raft: GoRaft, progress: Progress): Attempt {
  raft.attempts += 1
  progress.inflight = raft.attempts
  progress.lastRequest = undefined
  return raft.attempts
}

/**
 * Handles the reply to a snapshot offer or transfer. An accepted offer is followed by the transfer
 * immediately; a declined one is repeated on the next tick.
 *
 * Source: etcd v0.4.9, goraft, peer.go, sendSnapshotRequest and sendSnapshotRecoveryRequest.
 */
export function handleSnapshotReply(
  raft: GoRaft,
  from: { readonly peer: string; readonly attempt: Attempt },
  reply: SnapshotReply | SnapshotRecoveryReply,
  nowUs: number,
): void {
  const { peer } = from
  const progress = completeAttempt(raft, peer, from.attempt)
  if (progress === undefined) return
  progress.lastActivityUs = nowUs
  if (reply.success && !('commitIndex' in reply)) {
    emit(raft, { kind: 'send-snapshot', peer, attempt: beginAttempt(raft, progress) })
    return
  }
  if (reply.success && 'commitIndex' in reply) progress.prevLogIndex = reply.commitIndex
  sendPending(raft, peer, progress)
}

/** Unlike a failed append, a failed snapshot RPC produces no warning. */
export function handleSnapshotFailed(
  raft: GoRaft,
  from: { readonly peer: string; readonly attempt: Attempt },
): void {
  const progress = completeAttempt(raft, from.peer, from.attempt)
  if (progress !== undefined) sendPending(raft, from.peer, progress)
}

/** Builds the next append, reusing the previous heartbeat if nothing has changed. */
function appendMessage(raft: GoRaft, progress: Progress): AppendRequest {
  const { log, term, commitTarget: commitIndex } = raft
  const { prevLogIndex, lastRequest } = progress
  if (
    lastRequest !== undefined &&
    prevLogIndex === log.lastIndex &&
    lastRequest.entries.length === 0 &&
    lastRequest.prevLogIndex === prevLogIndex &&
    lastRequest.commitIndex === commitIndex &&
    lastRequest.term === term
  ) {
    return lastRequest
  }
  const limit = prevLogIndex === log.startIndex ? log.lastIndex : MAX_ENTRIES_PER_APPEND
  return {
    term,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    commitIndex,
    leaderName: raft.settings.name,
    entries: entriesAfter(log, prevLogIndex, limit),
  }
}

/**
 * Updates the peer's progress and the commit index. Ignores a reply to any RPC but the one in
 * flight.
 *
 * Source: etcd v0.4.9, goraft, peer.go, sendAppendEntriesRequest; server.go,
 * processAppendEntriesResponse.
 */
export function handleAppendReply(
  raft: GoRaft,
  from: { readonly peer: string; readonly attempt: Attempt },
  reply: AppendReply,
  nowUs: number,
): void {
  const progress = completeAttempt(raft, from.peer, from.attempt)
  if (progress === undefined) return
  recordContact(progress, nowUs)
  const countsAsSynced = recordReply(raft, progress, reply)
  if (reply.term > raft.term) {
    adoptTerm(raft, reply.term, '')
    armElection(raft, nowUs)
    return
  }
  if (reply.success) {
    if (countsAsSynced) raft.synced.add(from.peer)
    advanceCommit(raft)
  }
  sendPending(raft, from.peer, progress)
}

export function handleAppendFailed(
  raft: GoRaft,
  from: { readonly peer: string; readonly attempt: Attempt },
  nowUs: number,
): void {
  const { peer } = from
  const progress = completeAttempt(raft, peer, from.attempt)
  if (progress === undefined) return
  recordFailure(raft, peer, progress, nowUs)
  sendPending(raft, peer, progress)
}

/** Counts a failed append. Warns on the first failure, then after 2, 4, 8 and every 15 seconds. */
export function recordFailure(raft: GoRaft, peer: string, progress: Progress, nowUs: number): void {
  // A failure that triggers a warning is not counted, except for the first. This reproduces the
  // counts recorded for a peer that refuses connections: 1, 40, 119.
  if (progress.missed === 0 || nowUs < progress.nextWarningUs) progress.missed += 1
  if (nowUs >= progress.nextWarningUs) {
    progress.backoffSeconds = Math.min(2 * progress.backoffSeconds, MAX_BACKOFF_SECONDS)
    progress.nextWarningUs = nowUs + progress.backoffSeconds * 1_000_000
    const { missed, backoffSeconds } = progress
    emit(raft, { kind: 'heartbeat-timed-out', peer, missed, backoffSeconds })
  }
}

/** Marks an RPC as complete and returns its peer's progress; undefined if it was not in flight. */
function completeAttempt(raft: GoRaft, peer: string, attempt: Attempt): Progress | undefined {
  if (raft.state !== 'leader' || attempt === 0) return undefined
  const removedPeers = raft.removedPeers.get(peer)
  const progress = removedPeers?.inflight === attempt ? removedPeers : raft.peers.get(peer)
  if (progress?.inflight !== attempt) return undefined
  progress.inflight = 0
  return progress
}

/**
 * Sends the append that waited for the previous RPC: a held tick, or a removed peer's final one.
 */
function sendPending(raft: GoRaft, peer: string, progress: Progress): void {
  if (raft.removedPeers.get(peer) === progress) {
    raft.removedPeers.delete(peer)
    sendAppend(raft, peer, progress)
  } else if (progress.tickPending) {
    progress.tickPending = false
    sendAppend(raft, peer, progress)
  }
}

export function sendFinalAppend(raft: GoRaft, peer: string, progress: Progress): void {
  if (progress.inflight !== 0) raft.removedPeers.set(peer, progress)
  else sendAppend(raft, peer, progress)
}

/** Updates `prevLogIndex`. Returns true if the peer acknowledged an entry of the current term. */
function recordReply(raft: GoRaft, progress: Progress, reply: AppendReply): boolean {
  const { rules } = raft.settings
  const request = progress.lastRequest
  if (request === undefined) return false
  if (!reply.success) {
    progress.prevLogIndex = rules.prevIndexAfterRejection({
      prevLogIndex: progress.prevLogIndex,
      requestTerm: request.term,
      replyTerm: reply.term,
      replyIndex: reply.index,
      replyCommitIndex: reply.commitIndex,
    })
    return false
  }
  const last = request.entries.at(-1)
  if (last === undefined) return false
  progress.prevLogIndex = last.index
  return rules.countsAsSynced(last.term, raft.term)
}

function advanceCommit(raft: GoRaft): void {
  if (raft.commitTarget === raft.log.lastIndex) return
  const matchIndexes = [raft.log.lastIndex]
  for (const progress of raft.peers.values()) matchIndexes.push(progress.prevLogIndex)
  const index = raft.settings.rules.committableIndex({
    matchIndexes,
    syncedCount: raft.synced.size,
    quorum: quorumOf(raft),
  })
  // A rejection can move a peer's `prevLogIndex` beyond the end of the leader's log.
  raft.commitTarget = Math.max(raft.commitTarget, Math.min(index, raft.log.lastIndex))
}

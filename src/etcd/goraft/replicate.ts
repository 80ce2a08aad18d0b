import type { Attempt } from './effect.ts'
import { entriesAfter, termAt } from './log.ts'
import type { AppendReply, AppendRequest, SnapshotRecoveryReply, SnapshotReply } from './message.ts'
import { recordContact } from './progress.ts'
import { emit, type GoRaft, type Progress } from './raft.ts'
import { adoptTerm, armElection, panic, quorumOf } from './role.ts'

/** Entries in one append, unless it begins at the very start of the log. Source: goraft. */
const MAX_ENTRIES_PER_APPEND = 2000

/** Back-off of heartbeat warnings stops rising here. Source: goraft. */
const MAX_BACKOFF_SECONDS = 15

/** A tick: sends one append, or keeps the tick while an outcome is outstanding. */
export function handleHeartbeatDue(raft: GoRaft, peer: string): void {
  if (raft.state !== 'leader') return
  const progress = raft.peers.get(peer)
  if (progress === undefined) return
  if (progress.inflight !== 0) progress.tickPending = true
  else sendAppend(raft, peer, progress)
}

/**
 * Sends everything behind the peer's last known index.
 *
 * Source: etcd v0.4.9, goraft, peer.go, flush, and log.go, getEntriesAfter.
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

/** Numbers what is sent next; its outcome is outstanding from now on. */
function beginAttempt(raft: GoRaft, progress: Progress): Attempt {
  raft.attempts += 1
  progress.inflight = raft.attempts
  progress.lastRequest = undefined
  return raft.attempts
}

/**
 * Handles the answer to an offered or a sent snapshot: whoever wants it gets it at once, and appends
 * go on behind it. Whoever does not is offered it again at the next tick.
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

/** Handles a snapshot without an answer: no line is due, and it is offered again. */
export function handleSnapshotFailed(
  raft: GoRaft,
  from: { readonly peer: string; readonly attempt: Attempt },
): void {
  const progress = completeAttempt(raft, from.peer, from.attempt)
  if (progress !== undefined) sendPending(raft, from.peer, progress)
}

/** The next request to a peer; the very same object while nothing changed. */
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
 * Handles the answer to an append. Answers to anything but the outstanding one are lost.
 *
 * Source: etcd v0.4.9, goraft, peer.go, sendAppendEntriesRequest, and server.go,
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

/** Handles an append without an answer. */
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

/** Notes that a peer did not answer: a line is due at first, then after 2, 4, 8, 15 s. */
export function recordFailure(raft: GoRaft, peer: string, progress: Progress, nowUs: number): void {
  // The failure that prints a line is not counted itself, except the first one: this gives the
  // measured 1, 40, 119 of a refusing peer (a failure every 50 ms).
  if (progress.missed === 0 || nowUs < progress.nextWarningUs) progress.missed += 1
  if (nowUs >= progress.nextWarningUs) {
    progress.backoffSeconds = Math.min(2 * progress.backoffSeconds, MAX_BACKOFF_SECONDS)
    progress.nextWarningUs = nowUs + progress.backoffSeconds * 1_000_000
    const { missed, backoffSeconds } = progress
    emit(raft, { kind: 'heartbeat-timed-out', peer, missed, backoffSeconds })
  }
}

/** The progress whose outstanding append this is the outcome of; undefined when it is not. */
function completeAttempt(raft: GoRaft, peer: string, attempt: Attempt): Progress | undefined {
  if (raft.state !== 'leader' || attempt === 0) return undefined
  const removedPeers = raft.removedPeers.get(peer)
  const progress = removedPeers?.inflight === attempt ? removedPeers : raft.peers.get(peer)
  if (progress?.inflight !== attempt) return undefined
  progress.inflight = 0
  return progress
}

/** Sends the kept tick's append, or the last one to a removed peer. */
function sendPending(raft: GoRaft, peer: string, progress: Progress): void {
  if (raft.removedPeers.get(peer) === progress) {
    raft.removedPeers.delete(peer)
    sendAppend(raft, peer, progress)
  } else if (progress.tickPending) {
    progress.tickPending = false
    sendAppend(raft, peer, progress)
  }
}

/** Sends the last append to a peer that was removed, at once or after the outstanding one. */
export function sendFinalAppend(raft: GoRaft, peer: string, progress: Progress): void {
  if (progress.inflight !== 0) raft.removedPeers.set(peer, progress)
  else sendAppend(raft, peer, progress)
}

/** Learns from an answer what the peer holds. True when it holds an entry of the current term. */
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
  const { entries } = request
  // Asking an empty list for place -1 is slow, and most requests are empty.
  const last = entries.length === 0 ? undefined : entries[entries.length - 1]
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
  // A peer may claim to hold more than the leader does.
  raft.commitTarget = Math.max(raft.commitTarget, Math.min(index, raft.log.lastIndex))
}

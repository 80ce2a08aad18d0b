import type { RequestId } from './effect.ts'
import { appendEntry, termAt, truncateAfter } from './log.ts'
import type { AppendReply, AppendRequest } from './message.ts'
import { removeProposals } from './pending-proposals.ts'
import { emit, type GoRaft } from './raft.ts'
import { adoptTerm, armElection, becomeFollower, panic } from './role.ts'

const LATE_WARNING_INTERVAL_US = 5_000_000

/**
 * Handles AppendEntries. Any request whose term is not stale resets the election timer, even if it
 * is rejected.
 *
 * Source: etcd v0.4.9, goraft, server.go, processAppendEntriesRequest.
 */
export function handleAppendRequest(
  raft: GoRaft,
  requestId: RequestId,
  message: AppendRequest,
  nowUs: number,
): void {
  if (raft.state === 'follower') warnIfLate(raft, nowUs)
  if (message.term < raft.term) {
    sendReply(raft, requestId, false)
    return
  }
  if (!acceptLeader(raft, message)) return
  // A member in the snapshotting state has no election timer.
  if (raft.state === 'follower') armElection(raft, nowUs)
  sendReply(raft, requestId, appendToLog(raft, message))
}

/** Follows the sender. Panics and returns false if this member leads the same term. */
function acceptLeader(raft: GoRaft, message: AppendRequest): boolean {
  if (message.term > raft.term) {
    adoptTerm(raft, message.term, message.leaderName)
    return true
  }
  if (raft.state === 'leader') {
    panic(raft, `leader.elected.at.same.term.${raft.term}`)
    return false
  }
  if (raft.state === 'candidate') becomeFollower(raft)
  raft.leader = message.leaderName
  return true
}

/**
 * Truncates the log after `prevLogIndex` and appends the request's entries. Unlike in Raft,
 * matching entries are truncated too, so a delayed request can remove acknowledged entries.
 */
function appendToLog(raft: GoRaft, message: AppendRequest): boolean {
  const { log } = raft
  const { prevLogIndex, entries } = message
  // Checked outside the rule, so that an injected bug cannot truncate outside the log.
  if (prevLogIndex < log.startIndex || prevLogIndex > log.lastIndex) return false
  const logMatches = raft.settings.rules.logMatches({
    prevLogIndex,
    prevLogTerm: message.prevLogTerm,
    commitIndex: raft.commitTarget,
    startIndex: log.startIndex,
    lastIndex: log.lastIndex,
    ownTerm: termAt(log, prevLogIndex),
  })
  if (!logMatches) return false
  if (prevLogIndex < log.lastIndex) truncate(raft, prevLogIndex)
  if (entries.length > 0) {
    for (const entry of entries) appendEntry(log, entry)
    emit(raft, { kind: 'appended', entries })
  }
  raft.commitTarget = Math.max(raft.commitTarget, Math.min(message.commitIndex, log.lastIndex))
  return true
}

function truncate(raft: GoRaft, lastKept: number): void {
  const formerLast = raft.log.lastIndex
  truncateAfter(raft.log, lastKept)
  emit(raft, { kind: 'truncated', from: lastKept + 1 })
  for (const requestId of removeProposals(raft.proposals, lastKept + 1, formerLast)) {
    emit(raft, { kind: 'proposal-lost', requestId })
  }
}

function sendReply(raft: GoRaft, requestId: RequestId, success: boolean): void {
  const { term, log, commitTarget: commitIndex } = raft
  let message: AppendReply | undefined = raft.lastReply
  if (
    message?.term !== term ||
    message.index !== log.lastIndex ||
    message.commitIndex !== commitIndex ||
    message.success !== success
  ) {
    message = { term, index: log.lastIndex, commitIndex, success }
    raft.lastReply = message
  }
  emit(raft, { kind: 'reply-append', requestId, message })
}

/** Warns if more than 80% of the election timeout has passed since the timer was reset. */
function warnIfLate(raft: GoRaft, nowUs: number): void {
  const gapUs = nowUs - raft.armedUs
  if (gapUs * 5 <= raft.settings.electionUs * 4 || nowUs < raft.nextLateWarningUs) return
  raft.nextLateWarningUs = nowUs + LATE_WARNING_INTERVAL_US
  emit(raft, { kind: 'heartbeat-near-timeout', gapUs })
}

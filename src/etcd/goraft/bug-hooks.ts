/** Inputs to the decision on a vote, once voter and candidate are in the same term. */
export interface Ballot {
  /** The candidate's name. */
  readonly candidate: string
  /** Index of the candidate's last entry. */
  readonly candidateLastIndex: number
  /** Term of the candidate's last entry. */
  readonly candidateLastTerm: number
  /** The voter's vote in this term; empty if it has not voted. */
  readonly votedFor: string
  /** Index of the voter's last entry. */
  readonly ownLastIndex: number
  /** Term of the voter's last entry. */
  readonly ownLastTerm: number
}

/** The entry that an AppendEntries request follows, and the state of the receiver's log. */
export interface AppendPosition {
  /** Index of the entry before the new ones. Always from `startIndex` to `lastIndex`. */
  readonly prevLogIndex: number
  /** Term of that entry in the leader's log. */
  readonly prevLogTerm: number
  /** The receiver's commit index. */
  readonly commitIndex: number
  /** Last compacted index; 0 if the log was never compacted. */
  readonly startIndex: number
  /** Index of the receiver's last entry. */
  readonly lastIndex: number
  /** Term of the receiver's entry at `prevLogIndex`. */
  readonly ownTerm: number
}

/** The leader's view of replication, from which it computes the commit index. */
export interface CommitState {
  /** The leader's last index and each peer's `prevLogIndex`, in any order. */
  readonly matchIndexes: readonly number[]
  /** Number of members, the leader included, known to hold an entry of the current term. */
  readonly syncedCount: number
  /** The result of the hook `quorum`. */
  readonly quorum: number
}

/** A rejected AppendEntries request, as the leader sees it. */
export interface Rejection {
  /** The last index that the leader assumed the peer to hold. */
  readonly prevLogIndex: number
  /** The leader's term when it sent the request. */
  readonly requestTerm: number
  /** The peer's term. */
  readonly replyTerm: number
  /** Index of the peer's last entry. */
  readonly replyIndex: number
  /** The peer's commit index. */
  readonly replyCommitIndex: number
}

/** The decisions that Raft's safety depends on. An injected bug replaces one of them. */
export interface GoRaftRules {
  /** Returns the quorum size. `memberCount` includes this member. */
  quorum(memberCount: number): number
  /** Whether a follower becomes a candidate when its election timeout elapses. */
  mayCampaign(lastIndex: number): boolean
  /** Whether a vote request is considered. If not, the candidate is told that it was removed. */
  acceptsCandidate(isMember: boolean): boolean
  /** Whether a node votes for a candidate, given its earlier vote and both logs. */
  mayGrantVote(ballot: Ballot): boolean
  /** Whether a candidate becomes the leader. `voteCount` includes the candidate's own vote. */
  winsElection(voteCount: number, quorum: number): boolean
  /** The consistency check of AppendEntries. */
  logMatches(position: AppendPosition): boolean
  /** Whether acknowledging an entry of `lastEntryTerm` adds a peer to `syncedCount`. */
  countsAsSynced(lastEntryTerm: number, currentTerm: number): boolean
  /** The highest index that the leader may commit; 0 if there is none. */
  committableIndex(count: CommitState): number
  /** The `prevLogIndex` of the next request to a peer that rejected one. */
  prevIndexAfterRejection(rejection: Rejection): number
}

/**
 * The rules of etcd 0.4.9, including its deviations from the Raft paper.
 *
 * Source: etcd v0.4.9, goraft, server.go, log.go and peer.go.
 */
export const REAL_GORAFT_RULES: GoRaftRules = {
  quorum: (memberCount) => Math.floor(memberCount / 2) + 1,
  mayCampaign: (lastIndex) => lastIndex > 0,
  acceptsCandidate: (isMember) => isMember,
  mayGrantVote,
  winsElection: (voteCount, quorum) => voteCount === quorum,
  logMatches,
  countsAsSynced: (lastEntryTerm, currentTerm) => lastEntryTerm === currentTerm,
  committableIndex,
  prevIndexAfterRejection,
}

/**
 * Stricter than Raft's election restriction: last index and last term are checked independently, so
 * a candidate with a higher last term but a shorter log is denied.
 */
function mayGrantVote(ballot: Ballot): boolean {
  if (ballot.votedFor !== '' && ballot.votedFor !== ballot.candidate) return false
  if (ballot.ownLastIndex > ballot.candidateLastIndex) return false
  return ballot.ownLastTerm <= ballot.candidateLastTerm
}

/** The term is not checked when the request starts at the compaction point. */
function logMatches(position: AppendPosition): boolean {
  if (position.prevLogIndex < position.commitIndex) return false
  if (position.prevLogIndex > position.lastIndex) return false
  return position.prevLogIndex === position.startIndex || position.prevLogTerm === position.ownTerm
}

/**
 * The highest index held by a quorum, provided that a quorum holds an entry of the current term.
 */
function committableIndex(count: CommitState): number {
  if (count.syncedCount < count.quorum) return 0
  const largestFirst = [...count.matchIndexes].sort((a, b) => b - a)
  return largestFirst[count.quorum - 1] ?? 0
}

/**
 * Skips forward to the peer's commit index if that is not behind, as after a lost reply. Otherwise
 * steps back by one entry, or to the end of the peer's log.
 */
function prevIndexAfterRejection(rejection: Rejection): number {
  const { prevLogIndex, requestTerm, replyTerm, replyIndex, replyCommitIndex } = rejection
  if (replyTerm > requestTerm) return prevLogIndex
  if (replyTerm === requestTerm && replyCommitIndex >= prevLogIndex) return replyCommitIndex
  return prevLogIndex === 0 ? 0 : Math.min(prevLogIndex - 1, replyIndex)
}

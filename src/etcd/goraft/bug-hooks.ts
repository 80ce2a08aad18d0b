/** Inputs to the decision on a vote, once voter and candidate are in the same term. */
export interface Ballot {
  readonly candidate: string
  readonly candidateLastIndex: number
  readonly candidateLastTerm: number
  /** The voter's vote in this term; empty if it has not voted. */
  readonly votedFor: string
  readonly ownLastIndex: number
  readonly ownLastTerm: number
}

/** The entry that an AppendEntries request follows, and the state of the receiver's log. */
export interface AppendPosition {
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly commitIndex: number
  /** Last compacted index; 0 if the log was never compacted. */
  readonly startIndex: number
  readonly lastIndex: number
  /** Term of the receiver's entry at `prevLogIndex`; -1 if it has none. */
  readonly ownTerm: number
}

/** The leader's view of replication, from which it computes the commit index. */
export interface CommitState {
  /** The leader's last index and each peer's `prevLogIndex`, in any order. */
  readonly matchIndexes: readonly number[]
  /** Number of members, the leader included, known to hold an entry of the current term. */
  readonly syncedCount: number
  readonly quorum: number
}

/** A rejected AppendEntries request, as the leader sees it. */
export interface Rejection {
  readonly prevLogIndex: number
  readonly requestTerm: number
  readonly replyTerm: number
  readonly replyIndex: number
  readonly replyCommitIndex: number
}

/** The decisions that Raft's safety depends on. An injected bug replaces one of them. */
export interface GoRaftRules {
  /** `memberCount` includes this member. */
  quorum(memberCount: number): number
  /** Whether a follower becomes a candidate when its election timeout elapses. */
  mayCampaign(lastIndex: number): boolean
  /** Whether a vote request is considered. If not, the reply carries `REMOVED_TERM`. */
  acceptsCandidate(isMember: boolean): boolean
  /** Whether a node votes for a candidate, given its earlier vote and both logs. */
  mayGrantVote(ballot: Ballot): boolean
  /** `voteCount` includes the candidate's own vote. */
  winsElection(voteCount: number, quorum: number): boolean
  /** The consistency check of AppendEntries. */
  logMatches(position: AppendPosition): boolean
  /** Whether acknowledging an entry of `lastEntryTerm` adds a peer to `GoRaft.synced`. */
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

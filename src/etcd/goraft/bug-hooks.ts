/** What a voter weighs once the terms have been settled. */
export interface Ballot {
  readonly candidate: string
  readonly candidateLastIndex: number
  readonly candidateLastTerm: number
  /** Whom this member voted for in this term; empty: nobody yet. */
  readonly votedFor: string
  readonly ownLastIndex: number
  readonly ownLastTerm: number
}

/** Where an append wants to continue, against the log it meets. */
export interface AppendPosition {
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly commitIndex: number
  /** Last index that was compacted away; 0 without compaction. */
  readonly startIndex: number
  readonly lastIndex: number
  /** Term of the own entry at `prevLogIndex`; -1 when it is outside the log. */
  readonly ownTerm: number
}

/** What a leader knows when it asks how far it may commit. */
export interface CommitState {
  /** Last index of the leader's own log, then what it believes of every peer, in any order. */
  readonly matchIndexes: readonly number[]
  /** How many members (self included) acknowledged an entry of the current term. */
  readonly syncedCount: number
  readonly quorum: number
}

/** A rejected append, seen from the leader. */
export interface Rejection {
  /** What the leader believes the peer holds. */
  readonly prevLogIndex: number
  readonly requestTerm: number
  readonly replyTerm: number
  readonly replyIndex: number
  readonly replyCommitIndex: number
}

/** The safety-relevant choices of goraft: a planted bug replaces one of them. */
export interface GoRaftRules {
  /** How many of `memberCount` members (self included) decide. */
  quorum(memberCount: number): number
  /** May a follower whose election timer ran out campaign? */
  mayCampaign(lastIndex: number): boolean
  /** May a candidate be heard at all? If not, it is told that it was removed. */
  acceptsCandidate(isMember: boolean): boolean
  /** May this vote be granted? */
  mayGrantVote(ballot: Ballot): boolean
  /** Do these votes (own included) make a leader now? */
  winsElection(voteCount: number, quorum: number): boolean
  /** May this append cut and continue the log? */
  logMatches(position: AppendPosition): boolean
  /** Does an acknowledged append make its peer count as synced? Terms of last entry and leader. */
  countsAsSynced(lastEntryTerm: number, currentTerm: number): boolean
  /** Up to which index may the leader commit? 0: nothing. */
  committableIndex(count: CommitState): number
  /** Which index does the leader try next after a rejection? */
  prevIndexAfterRejection(rejection: Rejection): number
}

/**
 * The choices of goraft as they are, flaws included.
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
 * Log length and last term are two conditions of their own, unlike in Raft: a candidate with a
 * higher last term but a shorter log is denied, too.
 *
 * Source: goraft, server.go, processRequestVoteRequest.
 */
function mayGrantVote(ballot: Ballot): boolean {
  if (ballot.votedFor !== '' && ballot.votedFor !== ballot.candidate) return false
  if (ballot.ownLastIndex > ballot.candidateLastIndex) return false
  return ballot.ownLastTerm <= ballot.candidateLastTerm
}

/**
 * At the compacted start everything is cut and no term is looked at.
 *
 * Source: goraft, log.go, truncate.
 */
function logMatches(position: AppendPosition): boolean {
  if (position.prevLogIndex < position.commitIndex) return false
  if (position.prevLogIndex > position.lastIndex) return false
  return position.prevLogIndex === position.startIndex || position.prevLogTerm === position.ownTerm
}

/**
 * Once enough members acknowledged something of this term, the quorum-th largest index counts.
 *
 * Source: goraft, server.go, processAppendEntriesResponse.
 */
function committableIndex(count: CommitState): number {
  if (count.syncedCount < count.quorum) return 0
  const largestFirst = [...count.matchIndexes].sort((a, b) => b - a)
  return largestFirst[count.quorum - 1] ?? 0
}

/** Source: goraft, peer.go, sendAppendEntriesRequest. */
function prevIndexAfterRejection(rejection: Rejection): number {
  const { prevLogIndex, requestTerm, replyTerm, replyIndex, replyCommitIndex } = rejection
  if (replyTerm > requestTerm) return prevLogIndex
  if (replyTerm === requestTerm && replyCommitIndex >= prevLogIndex) return replyCommitIndex
  return prevLogIndex === 0 ? 0 : Math.min(prevLogIndex - 1, replyIndex)
}

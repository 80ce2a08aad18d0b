import type { EntryId } from './log/entry.ts'
import type { MessageKind } from './message.ts'
import { canBumpCommit, type FullWindow, type Progress } from './progress.ts'

/** What a voter weighs; terms have been settled before. */
export interface VoteRequest {
  readonly from: number
  /** 0: no vote in this term yet. */
  readonly ownVote: number
  /** 0: no leader is known in this term. */
  readonly leader: number
  /** A pre-vote for a term that has not begun. */
  readonly isFuturePreVote: boolean
  /** Of the candidate. */
  readonly last: EntryId
  readonly ownLast: EntryId
}

/** What decides whether a leader is still to be trusted by one of its followers. */
export interface Lease {
  readonly checkQuorum: boolean
  /** 0: none is known. */
  readonly leader: number
  readonly electionElapsed: number
  readonly electionTicks: number
  /** The leader itself asked for this election. */
  readonly isTransfer: boolean
}

/** A change of the configuration that is proposed to a leader. */
export interface ConfProposal {
  /** Index of the last change that may not be applied yet; 0: none. */
  readonly pendingIndex: number
  readonly applied: number
  readonly isJoint: boolean
  readonly wantsToLeaveJoint: boolean
}

/** Whether a proposed change may go into the log now, or why not. */
export type ConfVerdict = 'accept' | 'unapplied' | 'leave-joint-first' | 'not-joint'

/**
 * The choices of Raft, each by itself: a planted bug replaces one that safety hangs on, and another time
 * of the library is another set of them.
 */
export interface RaftRules extends Bookkeeping {
  /** Does a node answer who is behind in terms, so that this one hears of the present one? */
  readonly answersOldTerms: boolean
  /** How many of `voters` are a majority. */
  majority(voters: number): number
  /** Does the voter grant its vote? */
  grantsVote(ballot: VoteRequest): boolean
  /** Is the candidate not even heard, because the leader is alive? */
  isLeased(lease: Lease): boolean
  /** May a node campaign while these committed entries wait to be applied? */
  mayCampaign(hasUnappliedConfChange: boolean): boolean
  /** May a leader commit up to an index that a quorum has, and whose entry is of this term? */
  mayCommit(entryTerm: number, currentTerm: number): boolean
  /** What becomes of a proposed change of the configuration? */
  judgeConfChange(proposal: ConfProposal): ConfVerdict
  /** May a leader now leave a joint configuration that it is to leave by itself? */
  mayLeaveJoint(applied: number, pendingIndex: number): boolean
  /** May a leader answer reads, as for what it has committed? Terms of that entry and of now. */
  mayRead(committedTerm: number, currentTerm: number): boolean
  /** Must everything so far be durable before a message of this kind leaves? */
  waitsForDisk(kind: MessageKind): boolean
  /** Up to which index entries may be applied. @param stable Last index that is surely durable. */
  applicableUpTo(committed: number, stable: number, isAsynchronous: boolean): number
  /** Does an append continue this log? Terms before its first entry; `ownTerm` is negative if none. */
  appendFits(ownTerm: number, claimedTerm: number): boolean
  /** May a snapshot be sent to a peer, which may be gone for good? */
  maySendSnapshot(isRecentlyActive: boolean): boolean
  /** Is a snapshot worth restoring? */
  takesSnapshot(snapshotIndex: number, committed: number, isListed: boolean): boolean
  /** Does a leader stay one with these voters active? */
  keepsLeading(isQuorumActive: boolean): boolean
}

/** How leaders and followers keep track of each other: what etcd 3.4 does otherwise than today's library. */
interface Bookkeeping {
  /** Do a candidate's own vote and a leader's own entries count before they are durable? */
  readonly countsOwnAtOnce: boolean
  /** What a follower answers to an append that does not fit. `byTerm` is where the logs may match. */
  rejectionHint(byTerm: EntryId, lastIndex: number): EntryId
  /** Lowest index that a leader sends to a peer that rejects, whatever the peer has acknowledged. */
  lowestNext(match: number): number
  /** Is the term outside the log 0, and not unknown? Then only what must be sent becomes a snapshot. */
  readonly isTermKnownEverywhere: boolean
  readonly fullWindow: FullWindow
  /** Is a probed peer that has everything asked whether it is there, to stream to it again? */
  readonly revivesCaughtUp: boolean
  /** Is a peer told of the commit index after an acknowledgement that commits nothing? */
  tellsCommit(peer: Progress, commit: number, wasPaused: boolean): boolean
  /** Does an acknowledgement end the wait for a snapshot in transfer? */
  endsSnapshot(peer: Progress, firstIndex: number): boolean
  /** What heartbeats carry to confirm reads: a number that includes all before, or a read's own token. */
  readonly reads: 'numbered' | 'by-token'
  /** Does a forwarded message come from who forwards it, and not from who sent it first? */
  readonly forwardsAsOwn: boolean
  /** Are answers to reads taken from nodes that are no members? */
  readonly takesReadsFromStrangers: boolean
  /**
   * `lax`: a pending snapshot keeps nobody from campaigning, only changes of the first kind are looked
   * for among what is not applied, and a transfer does not even look.
   */
  readonly campaignChecks: 'all' | 'lax'
  /** Does a transfer go on when its target becomes a learner? */
  readonly keepsTransferToDemoted: boolean
  /** Is everything handed out until it is known to be stored, and what follows a snapshot along with it? */
  readonly handsOutAgain: boolean
}

/** Raft as etcd's library has it today. Source: etcd-io/raft, raft.go. */
export const raftRules: RaftRules = {
  answersOldTerms: true,
  majority: (voters) => (voters >> 1) + 1,
  grantsVote: ({ from, ownVote, leader, isFuturePreVote, last, ownLast }) => {
    const isFree = ownVote === from || (ownVote === 0 && leader === 0) || isFuturePreVote
    const isUpToDate =
      last.term > ownLast.term || (last.term === ownLast.term && last.index >= ownLast.index)
    return isFree && isUpToDate
  },
  isLeased: ({ checkQuorum, leader, electionElapsed, electionTicks, isTransfer }) =>
    !isTransfer && checkQuorum && leader !== 0 && electionElapsed < electionTicks,
  mayCampaign: (hasUnappliedConfChange) => !hasUnappliedConfChange,
  mayCommit: (entryTerm, currentTerm) => entryTerm === currentTerm,
  judgeConfChange: ({ pendingIndex, applied, isJoint, wantsToLeaveJoint }) => {
    if (pendingIndex > applied) return 'unapplied'
    if (isJoint && !wantsToLeaveJoint) return 'leave-joint-first'
    return !isJoint && wantsToLeaveJoint ? 'not-joint' : 'accept'
  },
  mayLeaveJoint: (applied, pendingIndex) => applied >= pendingIndex,
  mayRead: (committedTerm, currentTerm) => committedTerm === currentTerm,
  waitsForDisk: (kind) => kind === 'app-resp' || kind === 'vote-resp' || kind === 'pre-vote-resp',
  applicableUpTo: (committed, stable, isAsynchronous) =>
    isAsynchronous ? Math.min(committed, stable) : committed,
  appendFits: (ownTerm, claimedTerm) => ownTerm === claimedTerm,
  maySendSnapshot: (isRecentlyActive) => isRecentlyActive,
  takesSnapshot: (snapshotIndex, committed, isListed) => snapshotIndex > committed && isListed,
  keepsLeading: (isQuorumActive) => isQuorumActive,
  countsOwnAtOnce: false,
  rejectionHint: (byTerm) => byTerm,
  lowestNext: (match) => match + 1,
  isTermKnownEverywhere: false,
  fullWindow: 'probes',
  revivesCaughtUp: true,
  tellsCommit: canBumpCommit,
  endsSnapshot: ({ match }, firstIndex) => match + 1 >= firstIndex,
  reads: 'numbered',
  forwardsAsOwn: false,
  takesReadsFromStrangers: false,
  campaignChecks: 'all',
  keepsTransferToDemoted: false,
  handsOutAgain: false,
}

/**
 * Raft as the library inside etcd 3.4 has it. Not for asynchronous mode, which came later.
 *
 * Source: etcd v3.4.23, raft/raft.go, log.go, log_unstable.go, read_only.go, tracker/progress.go.
 */
export const raftRules34: RaftRules = {
  ...raftRules,
  // All messages leave in order: their owner sends those of a follower when the disk has what they promise.
  waitsForDisk: () => false,
  countsOwnAtOnce: true,
  rejectionHint: (_, lastIndex) => ({ term: 0, index: lastIndex }),
  lowestNext: () => 1,
  isTermKnownEverywhere: true,
  fullWindow: 'closed',
  revivesCaughtUp: false,
  tellsCommit: (_peer, _commit, wasPaused) => wasPaused,
  endsSnapshot: ({ match, pendingSnapshot }) => match >= pendingSnapshot,
  reads: 'by-token',
  forwardsAsOwn: true,
  takesReadsFromStrangers: true,
  campaignChecks: 'lax',
  keepsTransferToDemoted: true,
  handsOutAgain: true,
}

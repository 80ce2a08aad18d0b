import type { EntryId } from './log/entry.ts'
import type { MessageKind } from './message.ts'

/** A vote or pre-vote request, together with the state of the voter. */
export interface VoteRequest {
  /** The candidate's numeric Raft ID, which is not the hexadecimal member ID. */
  readonly from: number
  /** The voter's vote in its current term, or 0. */
  readonly ownVote: number
  /** The leader known to the voter, or 0. */
  readonly leader: number
  /** True for a pre-vote request whose term is above the voter's. */
  readonly isFuturePreVote: boolean
  /** The `term` and `index` of the candidate's last entry. */
  readonly last: EntryId
  /** The `term` and `index` of the voter's last entry. */
  readonly ownLast: EntryId
}

/** The state that decides whether a node still considers its leader alive. */
interface LeaderLease {
  /** Whether leaders step down without a quorum. Always true in etcd. */
  readonly checkQuorum: boolean
  /** 0 if no leader is known. */
  readonly leader: number
  /** Ticks since the election timer was reset, as it is by a message from the leader. */
  readonly electionElapsed: number
  /** The configured election timeout in ticks, before randomization. */
  readonly electionTicks: number
  /** True if the leader itself started this election, to transfer leadership. */
  readonly isTransfer: boolean
}

/** A proposed configuration change, together with the state of the leader. */
interface ConfProposal {
  /** The index of the last configuration change that may be unapplied, or 0. */
  readonly pendingIndex: number
  /** The leader's applied index. */
  readonly applied: number
  /** Whether the configuration is joint. Always false in etcd. */
  readonly isJoint: boolean
  /** Whether the change is the empty one that leaves a joint configuration. */
  readonly wantsToLeaveJoint: boolean
}

/** A ReadIndex request at a leader whose configuration has one voter. */
interface SingleVoterRead {
  /** Whether the leader is that voter. It is not if it has applied its own removal. */
  readonly isVoter: boolean
  /** The result of the hook `mayRead`. */
  readonly mayRead: boolean
  /** True if the request has had to wait for `mayRead`, and is now considered again. */
  readonly wasDeferred: boolean
}

/** `accept`, or the reason why a proposed configuration change is ignored. */
export type ConfVerdict = 'accept' | 'unapplied' | 'leave-joint-first' | 'not-joint'

/**
 * The decisions that Raft's safety and liveness depend on. An injected bug replaces one of them.
 * They are the same in every release of the library; `RaftVersion` has the differences.
 */
export interface RaftHooks {
  /** Whether a node responds to a message of an earlier term, so that the sender catches up. */
  readonly respondsToStaleTerms: boolean
  /** Returns the quorum size for a number of voters. */
  majority(voters: number): number
  /** Whether a node grants a vote or pre-vote. */
  grantsVote(request: VoteRequest): boolean
  /** Whether a vote request is ignored because the current leader was heard from recently. */
  isLeased(lease: LeaderLease): boolean
  /** Whether a node may start an election. */
  mayCampaign(hasUnappliedConfChange: boolean): boolean
  /** Whether a leader may commit an entry that a quorum has acknowledged. */
  mayCommit(entryTerm: number, currentTerm: number): boolean
  /** Returns `accept` for a proposed configuration change, or a refusal such as `unapplied`. */
  validateConfChange(proposal: ConfProposal): ConfVerdict
  /** Whether a leader may now propose to leave a joint configuration that has `autoLeave`. */
  mayLeaveJoint(applied: number, pendingIndex: number): boolean
  /** Whether a leader may serve reads, given the term of its last committed entry. */
  mayRead(committedTerm: number, currentTerm: number): boolean
  /** Whether a leader answers a read at once, without heartbeats, if there is only one voter. */
  skipsReadQuorum(read: SingleVoterRead): boolean
  /** Whether a message waits for pending writes. One to the node itself always does. */
  waitsForDisk(kind: MessageKind): boolean
  /**
   * Returns the highest index that may be applied. `stable` is the highest durable index.
   * `isAsynchronous` is always false in etcd.
   */
  applicableUpTo(committed: number, stable: number, isAsynchronous: boolean): number
  /**
   * The consistency check of an append. If the follower lacks the entry, `ownTerm` is 0 in etcd 3.4
   * and 3.5, and negative in later versions.
   */
  appendFits(ownTerm: number, claimedTerm: number): boolean
  /** Whether a leader may send a snapshot to a follower. */
  maySendSnapshot(isRecentlyActive: boolean): boolean
  /** Whether a follower considers a snapshot. `isListed`: its configuration has the follower. */
  acceptsSnapshot(snapshotIndex: number, committed: number, isListed: boolean): boolean
  /** Whether a follower ignores a snapshot while a committed configuration change is unapplied. */
  readonly appliesChangesBeforeSnapshot: boolean
  /** Whether a leader stays in office after a quorum check. */
  keepsLeading(isQuorumActive: boolean): boolean
}

/** The hooks with no bug injected. Source: Raft paper, section 5; Raft thesis, 4, 6.4 and 9.6. */
export const CORRECT_RAFT_HOOKS: RaftHooks = {
  respondsToStaleTerms: true,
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
  validateConfChange: ({ pendingIndex, applied, isJoint, wantsToLeaveJoint }) => {
    if (pendingIndex > applied) return 'unapplied'
    if (isJoint === wantsToLeaveJoint) return 'accept'
    return isJoint ? 'leave-joint-first' : 'not-joint'
  },
  mayLeaveJoint: (applied, pendingIndex) => applied >= pendingIndex,
  mayRead: (committedTerm, currentTerm) => committedTerm === currentTerm,
  skipsReadQuorum: ({ wasDeferred }) => !wasDeferred,
  waitsForDisk: (kind) => kind === 'app-resp' || kind === 'vote-resp' || kind === 'pre-vote-resp',
  applicableUpTo: (committed, stable, isAsynchronous) =>
    isAsynchronous ? Math.min(committed, stable) : committed,
  appendFits: (ownTerm, claimedTerm) => ownTerm === claimedTerm,
  maySendSnapshot: (isRecentlyActive) => isRecentlyActive,
  acceptsSnapshot: (snapshotIndex, committed, isListed) => snapshotIndex > committed && isListed,
  appliesChangesBeforeSnapshot: false,
  keepsLeading: (isQuorumActive) => isQuorumActive,
}

/**
 * The observable differences between releases of etcd's Raft library. All releases are correct;
 * deliberate defects belong in `RaftHooks`.
 */
export interface RaftVersion {
  /**
   * Whether the library holds back vote and append responses until the state they acknowledge is
   * durable. Otherwise all messages keep their order, and the application has to delay them.
   */
  readonly holdsResponsesUntilDurable: boolean
  /** Whether a candidate's own vote and a leader's own entries count before they are durable. */
  readonly countsSelfImmediately: boolean
  /** The hint in a rejected append: the last entry that can match by term, or the last index. */
  readonly rejectionHint: 'by-term' | 'last-index'
  /** Whether a rejection can move a follower's next index back to entries it has acknowledged. */
  readonly probesBelowMatch: boolean
  /** Whether an index outside the log has term 0. Otherwise it matches no term. */
  readonly missingTermIsZero: boolean
  /** How a leader recovers from lost messages while a follower's in-flight window is full. */
  readonly fullWindow: 'send-empty' | 'free-oldest'
  /** Whether an up-to-date follower in probe state returns to replicate without a new entry. */
  readonly resumesCaughtUpProbe: boolean
  /** When an acknowledgement that commits nothing makes the leader send its commit index. */
  readonly resendsCommit: 'if-behind' | 'if-was-paused'
  /** How far a follower in snapshot state must acknowledge for replication to resume. */
  readonly snapshotEndsAt: 'first-index' | 'snapshot-index'
  /**
   * How heartbeats identify a ReadIndex request. A response to a sequence number also confirms all
   * earlier reads; a response to the caller's token confirms only that read.
   */
  readonly readContext: 'sequence-number' | 'token'
  /** Whether a follower that forwards a message replaces the sender's ID with its own. */
  readonly forwardingRewritesSender: boolean
  /** Whether a MsgReadIndexResp is accepted from a node outside the configuration. */
  readonly acceptsReadIndexFromNonMembers: boolean
  /**
   * With `lax`, a pending snapshot does not prevent a campaign, an unapplied configuration change
   * does so only if it is a V1 change, and a leadership transfer skips that check.
   */
  readonly campaignChecks: 'strict' | 'lax'
  /** Whether a leadership transfer continues after its target is demoted to a learner. */
  readonly keepsTransferToDemoted: boolean
  /**
   * Whether every `Ready` repeats all entries not yet known to be durable, and may carry committed
   * entries together with the snapshot that precedes them.
   */
  readonly repeatsUnstableEntries: boolean
}

/** Source: etcd-io/raft at cdfbeed3. */
export const RAFT_LATEST: RaftVersion = {
  holdsResponsesUntilDurable: true,
  countsSelfImmediately: false,
  rejectionHint: 'by-term',
  probesBelowMatch: false,
  missingTermIsZero: false,
  fullWindow: 'send-empty',
  resumesCaughtUpProbe: true,
  resendsCommit: 'if-behind',
  snapshotEndsAt: 'first-index',
  readContext: 'sequence-number',
  forwardingRewritesSender: false,
  acceptsReadIndexFromNonMembers: false,
  campaignChecks: 'strict',
  keepsTransferToDemoted: false,
  repeatsUnstableEntries: false,
}

/**
 * Not to be combined with `asyncStorageWrites`, which that release does not have.
 *
 * Source: etcd v3.4.23, raft/; the recordings in test/fixtures/raft-3.4.
 */
export const RAFT_3_4: RaftVersion = {
  holdsResponsesUntilDurable: false,
  countsSelfImmediately: true,
  rejectionHint: 'last-index',
  probesBelowMatch: true,
  missingTermIsZero: true,
  fullWindow: 'free-oldest',
  resumesCaughtUpProbe: false,
  resendsCommit: 'if-was-paused',
  snapshotEndsAt: 'snapshot-index',
  readContext: 'token',
  forwardingRewritesSender: true,
  acceptsReadIndexFromNonMembers: true,
  campaignChecks: 'lax',
  keepsTransferToDemoted: true,
  repeatsUnstableEntries: true,
}

/** Source: etcd v3.5.30, raft/. No schedules were recorded. */
export const RAFT_3_5: RaftVersion = {
  ...RAFT_3_4,
  rejectionHint: 'by-term',
  forwardingRewritesSender: false,
  campaignChecks: 'strict',
  keepsTransferToDemoted: false,
}

/** Source: etcd-io/raft v3.6.0. No schedules were recorded. */
export const RAFT_3_6: RaftVersion = { ...RAFT_LATEST, readContext: 'token' }

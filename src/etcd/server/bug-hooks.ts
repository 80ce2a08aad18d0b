import type { PermissionCache } from '../auth/store.ts'
import type { DiscoveryRules } from '../discovery/bug-hooks.ts'
import type { Mvcc, SavedMvcc } from '../mvcc/mvcc.ts'
import type { TxnRequest } from '../mvcc/request.ts'
import type { RaftHooks } from '../raft/bug-hooks.ts'
import type { HardState } from '../raft/ready.ts'
import type { ExpiryRules } from '../shared/expiry-rules.ts'
import type { InternalLimits } from '../shared/limits.ts'

/** The safety-critical decisions of the etcd 3.4 server. An injected bug overrides one of them. */
export interface EtcdServerRules {
  readonly raft: RaftHooks
  readonly expiry: ExpiryRules
  readonly discovery: DiscoveryRules
  readonly member: MemberRules
  readonly limits: InternalLimits
}

/** Describes a pending WAL write. */
export interface PendingWalWrite {
  /** False if the write has only a term, a vote or a commit index. */
  readonly hasEntries: boolean
  /** True if the write contains entries or a new term or vote (upstream's `MustSync`). */
  readonly needsSync: boolean
}

/** Hooks for the code around Raft: persistence, restart and reads. */
export interface MemberRules extends V3Rules, MembershipRules {
  /** Whether Raft messages may be sent before the WAL fsync completes. True only on the leader. */
  sendsBeforeSync(isLeader: boolean): boolean
  /**
   * Whether a sole voter may apply an entry and respond to the client before the entry is durable.
   */
  readonly appliesBeforeSync: boolean
  /** Whether a WAL write must be fsynced before the member continues. */
  mustSync(write: PendingWalWrite): boolean
  /**
   * Returns the `term`, `vote` and `commit` that a member restarts with.
   *
   * @param lastTerm - Term of the last log entry, or 0 if the log is empty.
   */
  restoreHardState(stored: HardState, lastTerm: number): HardState
  /** Returns the index up to which a member that restarts takes its snapshot or database to be applied. */
  appliedIndexOnRestart(storedIndex: number, committed: number): number
  /** Whether a v2 quorum read goes through the Raft log. */
  readonly readsThroughLog: boolean
  /** Returns the first index that a v2 watch delivers. 0 means the next change. */
  v2WatchStartIndex(waitIndex: number): number
  /** Whether a member may bootstrap again although a peer lists it as already started. */
  readonly allowsRebootstrap: boolean
  /** Whether a member with an empty WAL and no snapshot replaces that WAL, and starts as a new member. */
  readonly discardsEmptyWal: boolean
  /** Whether the WAL of an initial member has the entries of all initial members when it is created. */
  readonly createsWalWithMembers: boolean
  /**
   * Whether a request for a peer's version or downgrade status fails after the request timeout.
   *
   * @param isLimitedInRelease - True from etcd 3.6 on.
   */
  limitsVersionRequests(isLimitedInRelease: boolean): boolean
}

/** Hooks for the v3 API. */
interface V3Rules {
  /** Whether a linearizable read waits for ReadIndex. */
  readonly usesReadIndex: boolean
  /** Whether a new leader refreshes all leases to their full TTL. */
  readonly refreshesLeasesOnPromote: boolean
  /** Whether a member proposes to revoke a lease that it found expired. A follower forwards that. */
  revokesExpiredLease(isStillLeader: boolean): boolean
  /**
   * Returns the first revision that a watcher receives.
   *
   * @param next - The revision that the watcher requested, or `currentRevision + 1` if it named none.
   */
  watchStartRevision(next: number, currentRevision: number): number
  /**
   * Returns the transaction to propose. etcd proposes it unchanged and evaluates its compares at
   * apply time.
   */
  txnToPropose<T extends TxnRequest>(request: T, keys: Mvcc): T
  /**
   * Whether a v3 request is applied a second time.
   *
   * @param lastBefore - The consistent index of the database when this process opened it.
   */
  appliesAgain(index: number, lastBefore: number): boolean
  /** Whether a put with a different lease detaches the key from its previous lease. */
  readonly detachesFromOldLease: boolean
  /** Returns the keys that a member loads from its own database or the leader's. */
  restoreKeys(saved: SavedMvcc): SavedMvcc
  /** Returns the permission cache of a member that has installed a snapshot from the leader. */
  permissionsAfterSnapshot(rebuilt: PermissionCache, previous: PermissionCache): PermissionCache
  /** Whether a member loads the leases of its own database or the leader's. */
  readonly restoresLeases: boolean
  /** Whether compaction keeps the latest revision of each key. */
  readonly keepsLatest: boolean
}

/** Hooks for membership changes. */
interface MembershipRules {
  /**
   * Whether the Raft loop waits until a committed membership change has been applied, before it
   * tells Raft to advance. False only on the leader.
   */
  awaitsMemberChange(isLeader: boolean): boolean
  /** Whether learners count towards the quorum. */
  readonly learnersVote: boolean
  /** Whether a member removal is applied to the Raft configuration, so that the quorum shrinks. */
  readonly appliesRemovalToRaft: boolean
  /** Whether a removed member shuts down, and the others stop exchanging messages with it. */
  readonly disconnectsRemoved: boolean
}

/**
 * The behaviour of real etcd, with no bug injected.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, server.go, v3_server.go, api/v2http/client.go.
 */
export const REAL_MEMBER_RULES: MemberRules = {
  sendsBeforeSync: (isLeader) => isLeader,
  appliesBeforeSync: false,
  mustSync: ({ needsSync }) => needsSync,
  restoreHardState: (stored) => stored,
  appliedIndexOnRestart: (storedIndex) => storedIndex,
  readsThroughLog: true,
  v2WatchStartIndex: (waitIndex) => waitIndex,
  allowsRebootstrap: false,
  discardsEmptyWal: false,
  createsWalWithMembers: false,
  limitsVersionRequests: (isLimitedInRelease) => isLimitedInRelease,
  usesReadIndex: true,
  refreshesLeasesOnPromote: true,
  revokesExpiredLease: () => true,
  watchStartRevision: (next) => next,
  txnToPropose: (request) => request,
  appliesAgain: () => false,
  detachesFromOldLease: true,
  restoreKeys: (saved) => saved,
  permissionsAfterSnapshot: (rebuilt) => rebuilt,
  restoresLeases: true,
  keepsLatest: true,
  awaitsMemberChange: (isLeader) => !isLeader,
  learnersVote: false,
  appliesRemovalToRaft: true,
  disconnectsRemoved: true,
}

import type { DiscoveryRules } from '../discovery/bug-hooks.ts'
import type { Mvcc } from '../mvcc/mvcc.ts'
import type { TxnRequest } from '../mvcc/request.ts'
import type { RaftHooks } from '../raft/bug-hooks.ts'
import type { HardState } from '../raft/ready.ts'
import type { ExpiryRules } from '../shared/expiry-rules.ts'

/** The safety-relevant choices of the 3.4 edition, as a value: a planted bug replaces one of them. */
export interface Etcd34Rules {
  readonly raft: RaftHooks
  readonly expiry: ExpiryRules
  readonly discovery: DiscoveryRules
  readonly member: MemberRules
}

/** What a member wants its disk to keep. */
export interface Unsaved {
  readonly hasEntries: boolean
  /** A new term or vote, or entries. */
  readonly isPromise: boolean
}

/** What a member does around its Raft: disk, restart, and reads. */
export interface MemberRules extends KeysRules, MembershipRules {
  /** May messages leave while the disk is still at work on what they promise? */
  sendsUnsaved(isLeader: boolean): boolean
  /** May an entry be applied, and its client answered, before the only disk that counts has it? */
  readonly appliesUnsaved: boolean
  /** Must this be durable before anything else happens? */
  mustSync(unsaved: Unsaved): boolean
  /** What of its promises a member knows when it starts again. @param lastTerm Of the last entry; 0 without one. */
  recalls(kept: HardState, lastTerm: number): HardState
  /** The entry after which a member that starts from a snapshot goes on. */
  resumesAfter(snapshotIndex: number, committed: number): number
  /** Does a read that asks for a quorum go through the log? */
  readonly readsThroughLog: boolean
  /** The first change that a waiting client is told of; 0: the next one. */
  watchesFrom(waitIndex: number): number
  /** May a member found a cluster in which others have known it as one that serves? */
  readonly foundsAgain: boolean
}

/** What a member does for clients of version 3. */
interface KeysRules {
  /** Does a read wait for what the leader has committed, unless it may be old? */
  readonly readsByIndex: boolean
  /** Has every lease its whole time again when another member begins to count it? */
  readonly renewsLeases: boolean
  /** The first revision that a watcher is told of. @param next The one that it wants. */
  watchesKeysFrom(next: number, presentRevision: number): number
  /** A transaction as it goes into the log: there it is decided. */
  logsTransaction<T extends TxnRequest>(request: T, keys: Mvcc): T
  /** Is a request applied once more? @param lastBefore Of the entries that were committed before this start. */
  appliesAgain(index: number, lastBefore: number): boolean
  /** Does a key that is written under another lease leave the one before? */
  readonly movesKeys: boolean
  /** Are leases in snapshots? */
  readonly savesLeases: boolean
  /** Does a compaction leave the last change of each key? */
  readonly keepsLatest: boolean
}

/** What a member makes of changes of the membership. */
interface MembershipRules {
  /** Does a learner count for the quorum? */
  readonly learnersVote: boolean
  /** Does Raft hear of a removal, so that nobody waits for who is gone? */
  readonly tellsOfRemovals: boolean
}

/** Source: etcd v3.4.23, etcdserver/raft.go, server.go, v3_server.go, api/v2http/client.go. */
export const REAL_MEMBER_RULES: MemberRules = {
  sendsUnsaved: (isLeader) => isLeader,
  appliesUnsaved: false,
  mustSync: ({ isPromise }) => isPromise,
  recalls: (kept) => kept,
  resumesAfter: (snapshotIndex) => snapshotIndex,
  readsThroughLog: true,
  watchesFrom: (waitIndex) => waitIndex,
  foundsAgain: false,
  readsByIndex: true,
  renewsLeases: true,
  watchesKeysFrom: (next) => next,
  logsTransaction: (request) => request,
  appliesAgain: () => false,
  movesKeys: true,
  savesLeases: true,
  keepsLatest: true,
  learnersVote: false,
  tellsOfRemovals: true,
}

// The differences between the releases of the 3.x server, as data. A process keeps the profile that
// it started with, so the members of one cluster, and successive processes on one data directory,
// can have different profiles. Flags are in `options/flag-table.ts`.
//
// Source: the recordings in test/fixtures/etcd-3.5 and etcd-3.6, and etcd's source at those tags.

import { assert } from '../../base/assert.ts'
import { capabilitiesOf, type EtcdCapabilities, type EtcdVersion } from '../../base/version.ts'
import { DISK_STEPS, type DiskStep } from '../../sim/host/disk-steps.ts'
import type { System } from '../../sim/host/system.ts'
import { KV_RULES_3_4, type KvRules } from '../mvcc/request.ts'
import { RAFT_3_4, RAFT_3_5, RAFT_3_6, RAFT_LATEST, type RaftVersion } from '../raft/version.ts'

/** How one release of the server behaves. */
export interface ServerProfile
  extends EtcdCapabilities,
    Startup,
    Replication,
    MembershipRules,
    VersionRules,
    ClientApi,
    KvRules {
  readonly version: EtcdVersion
}

interface Startup {
  readonly goVersion: string
  /**
   * Whether the error for an unexpected positional argument shows the argument in double quotes.
   */
  readonly doubleQuotesArguments: boolean
  /**
   * Whether start-up has the structure and log lines of upstream's `etcdserver/bootstrap.go`. If
   * so, the server also reads the cluster version from the backend before it replays the log.
   */
  readonly hasBootstrapPhase: boolean
  /**
   * Whether the `ETCD_VERSION` variable is ignored with a warning, instead of being read as the
   * `--version` flag.
   */
  readonly ignoresVersionVariable: boolean
  /** Whether a URL that a flag lists twice counts once. */
  readonly dropsRepeatedUrls: boolean
  /** Whether an error in the configuration file names the Go struct that embeds the key. */
  readonly namesEmbeddedStructs: boolean
  /** The settings whose defaults in a configuration file differ from those of their flags. */
  readonly configFileDefaults: Readonly<Record<string, string>>
  /** Whether an empty `--auto-compaction-mode` is an error. */
  readonly requiresCompactionMode: boolean
  /** Whether an advertised URL can be the path of a Unix socket. */
  readonly advertisesSockets: boolean
  /**
   * The flag prefix, `client-listen` or `listen-client`, in the error for a URL that is configured
   * for both gRPC and HTTP.
   */
  readonly listenFlagInErrors: string
  /**
   * The storage version that the release reports until it has migrated the data, or null if the
   * release has no storage version.
   */
  readonly minStorageVersion: string | null
}

interface Replication {
  readonly raft: RaftVersion
  /**
   * Whether a peer stream is closed after 5 s without data. Later releases still configure that
   * timeout, but on `http.Transport.Dial`, which Go ignores because `DialContext` is set too.
   */
  readonly hasStreamReadTimeout: boolean
  /**
   * Whether a retried ReadIndex has a new request ID. With the same ID, a late heartbeat response
   * to the first attempt can confirm a stale read (etcd issue 20418).
   */
  readonly renewsReadIndexId: boolean
  /**
   * The number of applied entries after which the in-memory Raft log is compacted even without a
   * snapshot.
   */
  readonly logCompactionEntries: number
  /**
   * Whether the release can apply a `ClusterRequest`. A release that cannot panics on such an
   * entry.
   */
  readonly appliesClusterRequests: boolean
  /**
   * Whether member attributes and the cluster version are proposed as a `ClusterRequest` instead of
   * a v2 request.
   */
  readonly proposesClusterRequests: boolean
}

interface MembershipRules {
  /** Whether MemberPromote rejects an unknown member before proposing the change. */
  readonly checksPromotedMember: boolean
  /** Whether MemberPromote first waits, for up to a second, until the member has applied its queue. */
  readonly promotionAwaitsApply: boolean
  /** Whether a promotion that is forwarded to the leader carries the caller's auth token. */
  readonly forwardsPromotionToken: boolean
  /** Whether a learner is still listed as a learner after MemberUpdate (etcd PR 21736). */
  readonly keepsLearnerOnUpdate: boolean
  readonly servesSnapshotAsLearner: boolean
  /** Whether a member refuses to start in a cluster with more learners than `--max-learners`. */
  readonly checksLearnersAtStart: boolean
  /** Whether a member that restarts takes its member list from the database; see stored-members.ts. */
  readonly readsMembersFromDatabase: boolean
  /** Whether it also takes Raft's voters and learners from that list. */
  readonly readsVotersFromDatabase: boolean
  /** Whether a restart uses the newest `.snap` file that the WAL confirms, or else the WAL's last snapshot record. */
  readonly readsSnapshotFiles: boolean
  /** Whether the apply loop continues while the member's own snapshot is written. */
  readonly savesSnapshotInBackground: boolean
  /** Whether a `Ready` that commits some of its own entries is synced before they are applied. */
  readonly syncsBeforeApplying: boolean
  /** Whether each commit stores the applied index, or else only that of the last v3 write. */
  readonly commitsAppliedIndex: boolean
  /** Whether `snapshot restore` ends by storing the new members, and then the new consistent index. */
  readonly restoresIndexLast: boolean
  /** Whether `--force-new-cluster` also removes the learners that are in the snapshot. */
  readonly forcesOutLearners: boolean
  /** Whether `--force-new-cluster` counts every entry that the backend has applied as committed. */
  readonly forcesFromConsistentIndex: boolean
  /** Whether a Raft message that is addressed to another member ID is rejected. */
  readonly checksMessageRecipient: boolean
  readonly servesGrpcOnPeerPort: boolean
}

interface VersionRules {
  /** Whether the leader lowers the cluster version once a downgrade is enabled. */
  readonly canDowngrade: boolean
  /** Whether etcd exits at start-up if a downgrade is enabled and its version is not the target. */
  readonly runsOnlyDowngradeTarget: boolean
  /** Whether the peer port serves `/downgrade/enabled`, and a joining member requests it. */
  readonly checksDowngradeOnJoin: boolean
  /** Whether a shutdown waits for the requests and streams of clients, for up to the request timeout. */
  readonly drainsClients: boolean
  /** Whether a shutdown ends by waiting for the connections of peers, for up to a second. */
  readonly drainsPeers: boolean
  /** Whether a call asks if auth is enabled even when it has no token, and so waits while that changes. */
  readonly callsTakeAuthLock: boolean
  /** Whether the client listener reports an error if the server stops before it is ready. */
  readonly failsListenerAtStop: boolean
  /** How a binary that is older than the cluster version exits. */
  readonly downgradeCrash: 'fatal' | 'panic'
  /** Whether requests for a peer's version or downgrade status fail after the request timeout. */
  readonly limitsVersionRequests: boolean
  /**
   * The v2 requests in the log that the release can apply; it panics on any other. `cluster` stands
   * for member attributes and the cluster version.
   */
  readonly v2Requests: 'all' | 'cluster' | 'none'
  /** Whether `--v2-deprecation` makes the member refuse a snapshot that has v2 keys. */
  readonly checksV2Keys: boolean
}

interface ClientApi {
  /** The release of grpc-gateway, which decides how JSON is parsed and errors are formatted. */
  readonly gateway: '1.9' | '1.16' | '2'
  /** The gRPC methods and gateway paths that only later versions have. */
  readonly missingCalls: readonly string[]
  /**
   * Whether `/health` reports a reason and avoids writing a log entry, and whether `/livez` and
   * `/readyz` exist.
   */
  readonly hasHealthProbes: boolean
  readonly hasLinearizableMemberList: boolean
  /**
   * Whether Alarm responses have a header. If so, the server also ignores a request to activate the
   * alarm type NONE.
   */
  readonly hasAlarmHeader: boolean
  /** Whether permissions and the quota are still checked after an alarm has been raised. */
  readonly keepsChecksUnderAlarm: boolean
  /** The gRPC codes of "context deadline exceeded" and "rpc not supported for learner". */
  readonly deadlineCode: number
  readonly learnerCode: number
  /**
   * Whether the stricter auth checks apply: every call needs a user once auth is enabled, Compact
   * and MoveLeader need root, nested transactions are checked, and a permission with an empty range
   * is rejected.
   */
  readonly hasStrictAuth: boolean
  readonly statusNeedsRoot: boolean
  readonly authStatusNeedsRoot: boolean
  /** Whether Authenticate ignores an attached token, which may be outdated. */
  readonly ignoresTokenAtLogin: boolean
  /**
   * A member validates a token once it has applied the entry that issued the token, minus this many
   * entries. With 1, a member that is one entry behind therefore rejects a valid token.
   * Source: etcd v3.5.30, etcdserver/apply.go, Authenticate, which reads the consistent index early.
   */
  readonly tokenIndexLag: 0 | 1
  /**
   * Whether the member that receives a password hashes it before proposing. It then refuses more
   * than 72 bytes, and a change to the empty password stores no hash.
   */
  readonly hashesPasswordFirst: boolean
  readonly acceptsBearerPrefix: boolean
  /** Whether RoleGet reports access to all keys for `root`, instead of its stored permissions. */
  readonly showsRootPermission: boolean
  /** Whether maintenance calls report authentication errors with their gRPC codes. */
  readonly translatesMaintenanceErrors: boolean
  /** Whether Alarm reports errors with their gRPC codes. */
  readonly translatesAlarmErrors: boolean
  /** Whether the CORRUPT alarm of the periodic check has the ID of the differing member, or 0. */
  readonly namesCorruptMember: boolean
  /**
   * Whether a member rejects a peer's request for its KV hash if the peer is in another cluster.
   */
  readonly checksClusterOfHashRequest: boolean
  /** Whether puts in nested transactions count towards the quota. */
  readonly countsNestedPuts: boolean
  readonly validatesSortOptions: boolean
  /** Whether periodic compaction skips a revision that it has already compacted. */
  readonly skipsRepeatedCompaction: boolean
  /** Whether a v2 update with `prevExist=true` can change the TTL of a directory. */
  readonly updatesV2Directories: boolean
  /** The panic when a put in a transaction needs a key that the transaction has deleted. */
  readonly txnPanic: string
  /** Whether compaction keeps a deletion made at exactly the compacted revision. */
  readonly keepsTombstoneAtCompaction: boolean
  /**
   * Whether the hashes of recent compactions are cached, so that HashKV can answer for those
   * compacted revisions.
   */
  readonly cachesCompactionHashes: boolean
  readonly reportsHashRevision: boolean
  /** Whether a progress request is answered only if the stream has watchers and all are synced. */
  readonly ignoresProgressUnlessSynced: boolean
  readonly rejectsNegativeWatchRevision: boolean
  /**
   * Whether a lock waiter whose key was deleted while it waited gets an error instead of the lock.
   */
  readonly checksLockKey: boolean
  /** Whether a watch from a key onwards needs permission for that whole range, or only the key. */
  readonly checksOpenWatchRange: boolean
  /**
   * Whether a watcher continues after its last event when the member receives a snapshot. Otherwise
   * it restarts where it last caught up, and forgets a future start revision.
   */
  readonly resumesWatchersAfterSnapshot: boolean
  /**
   * Whether a leader whose Raft loop is stalled checks that it still leads before it renews or
   * revokes a lease (etcd issue 15247).
   */
  readonly confirmsLeadershipForLeases: boolean
  /**
   * Whether the backend database commits as soon as a record is deleted from it, such as a lease or
   * a member. Deleting a key does not count, since that adds a tombstone.
   */
  readonly commitsDeletionsAtOnce: boolean
  /** Whether the quota check of a write waits for a defragmentation, so that nothing is proposed. */
  readonly defragBlocksQuotaCheck: boolean
  /**
   * Whether all members check the reads of a transaction, or only the one that answers it (etcd
   * issue 18667).
   */
  readonly appliesTxnReadsEverywhere: boolean
}

const V3_4: ServerProfile = {
  ...capabilitiesOf('3.4'),
  ...KV_RULES_3_4,
  version: '3.4',
  goVersion: 'go1.19.8',
  doubleQuotesArguments: false,
  hasBootstrapPhase: false,
  ignoresVersionVariable: false,
  dropsRepeatedUrls: false,
  namesEmbeddedStructs: false,
  configFileDefaults: { 'auto-compaction-mode': '', 'enable-grpc-gateway': 'false' },
  requiresCompactionMode: false,
  advertisesSockets: false,
  listenFlagInErrors: 'client-listen',
  minStorageVersion: null,
  raft: RAFT_3_4,
  hasStreamReadTimeout: true,
  renewsReadIndexId: false,
  logCompactionEntries: Number.POSITIVE_INFINITY,
  appliesClusterRequests: false,
  proposesClusterRequests: false,
  canDowngrade: false,
  checksPromotedMember: false,
  promotionAwaitsApply: false,
  forwardsPromotionToken: false,
  keepsLearnerOnUpdate: false,
  servesSnapshotAsLearner: false,
  checksLearnersAtStart: false,
  readsMembersFromDatabase: false,
  readsVotersFromDatabase: false,
  readsSnapshotFiles: true,
  savesSnapshotInBackground: true,
  syncsBeforeApplying: true,
  commitsAppliedIndex: false,
  restoresIndexLast: false,
  forcesOutLearners: false,
  forcesFromConsistentIndex: false,
  checksMessageRecipient: false,
  servesGrpcOnPeerPort: true,
  runsOnlyDowngradeTarget: false,
  checksDowngradeOnJoin: false,
  drainsClients: false,
  drainsPeers: false,
  callsTakeAuthLock: false,
  failsListenerAtStop: false,
  downgradeCrash: 'fatal',
  limitsVersionRequests: false,
  v2Requests: 'all',
  checksV2Keys: false,
  gateway: '1.9',
  missingCalls: [
    'etcdserverpb.Auth/AuthStatus',
    'etcdserverpb.Maintenance/Downgrade',
    '/maintenance/hashkv',
  ],
  hasHealthProbes: false,
  hasLinearizableMemberList: false,
  hasAlarmHeader: false,
  keepsChecksUnderAlarm: false,
  deadlineCode: 2,
  learnerCode: 14,
  hasStrictAuth: false,
  statusNeedsRoot: false,
  authStatusNeedsRoot: false,
  ignoresTokenAtLogin: false,
  tokenIndexLag: 0,
  hashesPasswordFirst: false,
  acceptsBearerPrefix: false,
  showsRootPermission: false,
  translatesMaintenanceErrors: false,
  translatesAlarmErrors: false,
  namesCorruptMember: false,
  checksClusterOfHashRequest: false,
  countsNestedPuts: false,
  validatesSortOptions: false,
  skipsRepeatedCompaction: false,
  updatesV2Directories: true,
  txnPanic: 'unexpected error during txn: etcdserver: key not found',
  keepsTombstoneAtCompaction: false,
  cachesCompactionHashes: false,
  reportsHashRevision: false,
  ignoresProgressUnlessSynced: false,
  rejectsNegativeWatchRevision: false,
  checksLockKey: false,
  checksOpenWatchRange: false,
  resumesWatchersAfterSnapshot: false,
  confirmsLeadershipForLeases: false,
  commitsDeletionsAtOnce: false,
  defragBlocksQuotaCheck: false,
  appliesTxnReadsEverywhere: false,
}

const V3_5: ServerProfile = {
  ...V3_4,
  ...capabilitiesOf('3.5'),
  version: '3.5',
  goVersion: 'go1.26.3',
  ignoresVersionVariable: true,
  dropsRepeatedUrls: true,
  namesEmbeddedStructs: true,
  configFileDefaults: { 'auto-compaction-mode': '' },
  raft: RAFT_3_5,
  hasStreamReadTimeout: false,
  renewsReadIndexId: true,
  appliesClusterRequests: true,
  checksPromotedMember: true,
  promotionAwaitsApply: true,
  forwardsPromotionToken: true,
  servesSnapshotAsLearner: true,
  commitsAppliedIndex: true,
  restoresIndexLast: true,
  forcesOutLearners: true,
  forcesFromConsistentIndex: true,
  checksMessageRecipient: true,
  runsOnlyDowngradeTarget: true,
  checksDowngradeOnJoin: true,
  drainsClients: true,
  drainsPeers: true,
  callsTakeAuthLock: true,
  failsListenerAtStop: true,
  checksV2Keys: true,
  gateway: '1.16',
  missingCalls: [],
  hasHealthProbes: true,
  hasLinearizableMemberList: true,
  hasAlarmHeader: true,
  deadlineCode: 4,
  hasStrictAuth: true,
  statusNeedsRoot: true,
  authStatusNeedsRoot: true,
  ignoresTokenAtLogin: true,
  tokenIndexLag: 1,
  hashesPasswordFirst: true,
  keepsTombstoneAtCompaction: true,
  cachesCompactionHashes: true,
  ignoresProgressUnlessSynced: true,
  rejectsNegativeWatchRevision: true,
  checksLockKey: true,
  translatesAlarmErrors: true,
  checksClusterOfHashRequest: true,
  updatesV2Directories: false,
  txnPanic: 'unexpected error during txn with writes',
  resumesWatchersAfterSnapshot: true,
  confirmsLeadershipForLeases: true,
  commitsDeletionsAtOnce: true,
  defragBlocksQuotaCheck: true,
}

const V3_6: ServerProfile = {
  ...V3_5,
  ...capabilitiesOf('3.6'),
  version: '3.6',
  doubleQuotesArguments: true,
  hasBootstrapPhase: true,
  configFileDefaults: {},
  requiresCompactionMode: true,
  listenFlagInErrors: 'listen-client',
  minStorageVersion: '3.5.0',
  raft: RAFT_3_6,
  logCompactionEntries: 100,
  proposesClusterRequests: true,
  canDowngrade: true,
  keepsLearnerOnUpdate: true,
  checksLearnersAtStart: true,
  readsMembersFromDatabase: true,
  savesSnapshotInBackground: false,
  syncsBeforeApplying: false,
  servesGrpcOnPeerPort: false,
  runsOnlyDowngradeTarget: false,
  downgradeCrash: 'panic',
  limitsVersionRequests: true,
  v2Requests: 'cluster',
  gateway: '2',
  keepsChecksUnderAlarm: true,
  learnerCode: 9,
  statusNeedsRoot: false,
  translatesMaintenanceErrors: true,
  countsNestedPuts: true,
  defragBlocksQuotaCheck: false,
  validatesSortOptions: true,
  checksTxnInOrder: true,
  skipsRepeatedCompaction: true,
  reportsHashRevision: true,
  acceptsBearerPrefix: true,
  showsRootPermission: true,
  namesCorruptMember: true,
  checksOpenWatchRange: true,
}

const V3_7: ServerProfile = {
  ...V3_6,
  ...capabilitiesOf('3.7'),
  version: '3.7',
  advertisesSockets: true,
  readsVotersFromDatabase: true,
  readsSnapshotFiles: false,
  minStorageVersion: '3.6.0',
  v2Requests: 'none',
  checksV2Keys: false,
  raft: RAFT_LATEST,
  checksLeaseBeforeKey: true,
  omitsLeaseFromKeysOnly: true,
  authStatusNeedsRoot: false,
  txnPanic: 'runtime error: index out of range [0] with length 0',
  appliesTxnReadsEverywhere: true,
}

const PROFILES: Readonly<Record<Exclude<EtcdVersion, '0.4'>, ServerProfile>> = {
  '3.4': V3_4,
  '3.5': V3_5,
  '3.6': V3_6,
  '3.7': V3_7,
}

/** Returns the profile of a process. */
export function profileOf({ etcdVersion }: Pick<System, 'etcdVersion'>): ServerProfile {
  assert(etcdVersion !== '0.4', 'only etcd 3.x has a server profile')
  return PROFILES[etcdVersion]
}

/** Returns true if a release can wait for ever for the version of a peer. */
export const lacksVersionTimeout = (etcdVersion: EtcdVersion): boolean =>
  etcdVersion !== '0.4' && !profileOf({ etcdVersion }).limitsVersionRequests

/** Lists the steps in which a release of etcd 3.x writes its data directory. */
export const listDiskSteps = (etcdVersion: EtcdVersion): readonly DiskStep[] =>
  DISK_STEPS.filter(
    (step) => profileOf({ etcdVersion }).restoresIndexLast || !/^restore-.*members$/.test(step),
  )

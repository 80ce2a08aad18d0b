import type { EtcdVersion } from '../../../base/version.ts'
import type { Disk } from '../../../sim/host/disk.ts'
import type { DiskStep } from '../../../sim/host/disk-steps.ts'
import type { System } from '../../../sim/host/system.ts'
import { compactTo } from '../../mvcc/compaction.ts'
import type { Snapshot } from '../../raft/message.ts'
import { createInitialEntries } from '../../raft/node.ts'
import { NO_MEMBERS } from '../../raft/tracker.ts'
import { createStore, digestStore, type Store } from '../../v2store/store.ts'
import { type DatabaseRestored, identifyDatabase } from '../api-event.ts'
import { encodeSnapshotState } from '../apply/apply.ts'
import { addMember, createMembership, NO_STORED_MEMBERS } from '../apply/membership.ts'
import {
  createBackend,
  recoverBackend,
  type SavedBackend,
  saveBackend,
} from '../apply/v3/backend.ts'
import { type DatabaseFile, EMPTY_DATABASE, updateDatabase } from '../files/database.ts'
import { writeSnapshot } from '../files/snapshots.ts'
import { appendAndSync, createWal, type WalMetadata } from '../files/wal.ts'
import { toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'
import { parseEtcdUrls } from '../options/urls.ts'
import { parseUrlsMap } from '../options/urls-map.ts'
import { profileOf } from '../profile.ts'
import { createBootstrapPlan, createInitialMembers, validateBootstrap } from './bootstrap-mode.ts'
import { toRaftPeers } from './create-wal.ts'

/** The flags of `snapshot restore`. */
export interface RestoreOptions {
  readonly name: string
  readonly dataDir: string
  readonly initialCluster: string
  readonly initialClusterToken: string
  readonly advertisePeerUrls: string
  /**
   * The value of `--bump-revision`. If it is positive, it is added to the revision, and the store
   * is marked as compacted at the new revision.
   */
  readonly revisionBump: number
  /** The version of the etcdctl or etcdutl that performs the restore. */
  readonly etcdVersion: EtcdVersion
  /** The v2 store to which the members are added. Default: an empty one, as in a real restore. */
  readonly store?: Store
}

/** What `restoreDataDir` writes. */
export interface RestorePlan {
  readonly kind: 'planned'
  readonly metadata: WalMetadata
  readonly members: readonly Member[]
  readonly snapshot: Snapshot
  /** The database as it is copied, and its content after any revision bump. */
  readonly backup: DatabaseFile
  readonly v3: SavedBackend
  /** Describes the directory to the invariant checkers. */
  readonly event: DatabaseRestored
}

/**
 * Plans the data directory of one member of a new cluster that starts with the snapshot's keys,
 * leases, users and alarms. The old membership is dropped.
 *
 * Source: etcd v3.5.16, etcdutl/snapshot/v3_snapshot.go, Restore.
 */
export function planRestore(
  backup: DatabaseFile,
  options: RestoreOptions,
  dns: Pick<System, 'lookUpAddress'>,
): RestorePlan | { readonly kind: 'error'; readonly message: string } {
  const { name, dataDir, revisionBump, store = createStore('3.4') } = options
  const advertised = parseEtcdUrls(options.advertisePeerUrls.split(','))
  if (advertised.kind === 'error') return advertised
  const cluster = parseUrlsMap(options.initialCluster)
  if (cluster.kind === 'error') return cluster
  const local = { name, advertisePeerUrls: advertised.urls, discovery: '' }
  const message = validateBootstrap(local, cluster.urls, dns)
  if (message !== undefined) return { kind: 'error', message }

  const members = createInitialMembers(cluster.urls, options.initialClusterToken)
  const { id, clusterId } = createBootstrapPlan(name, members)
  const membership = createMembership(clusterId, id)
  for (const member of members) addMember(membership, store, member)
  const backend = createBackend()
  recoverBackend(backend, backup.v3)
  const { keys } = backend
  if (revisionBump > 0) {
    keys.revision += revisionBump
    compactTo(keys, keys.revision)
  }
  const snapshot = {
    // As at any bootstrap, the log has one entry of term 1 for each member.
    index: members.length,
    term: 1,
    confState: {
      ...NO_MEMBERS.configuration,
      voters: members.map((member) => toRaftId(member.id)),
    },
    data: encodeSnapshotState(store),
  }
  const v3 = saveBackend(backend)
  const event: DatabaseRestored = {
    kind: 'database.restored',
    dataDir,
    origin: identifyDatabase(backup),
    revisionBump,
    members,
    storeDigest: digestStore(store),
    databaseDigest: v3.digest,
  }
  return { kind: 'planned', metadata: { id, clusterId }, members, snapshot, backup, v3, event }
}

/**
 * Writes the files in the final directory. Nothing marks it as complete, and until the step
 * `restore-index`, the database has the consistent index of the backup.
 *
 * Source: system call traces of 3.4.23, 3.5.30, 3.6.14 and 3.7.1.
 */
export function restoreDataDir(
  { metadata, members, snapshot, backup, v3 }: RestorePlan,
  options: RestoreOptions,
  disk: Disk,
): void {
  const { dataDir } = options
  const { index, term } = snapshot
  const commit = (step: DiskStep, change: Partial<DatabaseFile>) => {
    updateDatabase(dataDir, change, disk)
    disk.reach(step)
  }
  const { restoresIndexLast, hasBootstrapPhase } = profileOf(options)
  // Only a release that reads the cluster version from the database notices that of the backup.
  const { cluster, storage } = (hasBootstrapPhase ? backup : EMPTY_DATABASE).versions
  const versions = { ...EMPTY_DATABASE.versions, cluster, storage }
  commit('restore-database', { ...backup, versions, isRestored: true })
  if (restoresIndexLast) commit('restore-old-members', { members: NO_STORED_MEMBERS })
  else commit('restore-index', { members: NO_STORED_MEMBERS, consistentIndex: index })
  updateDatabase(dataDir, { v3 }, disk)
  const wal = createWal(dataDir, metadata, disk)
  disk.reach('restore-wal')
  const entries = createInitialEntries(toRaftPeers(members))
  appendAndSync(wal, [...entries, { term, vote: 0, commit: index }], disk)
  disk.reach('restore-entries')
  writeSnapshot(dataDir, snapshot, disk)
  disk.reach('restore-file')
  appendAndSync(wal, [{ snapshot }], disk)
  disk.reach('restore-record')
  if (!restoresIndexLast) return
  commit('restore-members', { members: { index, members, removed: [] } })
  commit('restore-index', { consistentIndex: index })
}

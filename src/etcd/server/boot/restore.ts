import type { EtcdVersion } from '../../../base/version.ts'
import type { Disk } from '../../../sim/host/disk.ts'
import type { System } from '../../../sim/host/system.ts'
import { compactTo } from '../../mvcc/compaction.ts'
import { NO_MEMBERS } from '../../raft/tracker.ts'
import { createStore, type Store } from '../../v2store/store.ts'
import { encodeSnapshotState } from '../apply/apply.ts'
import { addMember, createMembership, storeClusterVersion } from '../apply/membership.ts'
import { createBackend, recoverBackend } from '../apply/v3/backend.ts'
import type { DatabaseSnapshot } from '../apply/v3/snapshot-db.ts'
import { type HexId, toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'
import { parseEtcdUrls } from '../options/urls.ts'
import { parseUrlsMap } from '../options/urls-map.ts'
import { profileOf } from '../profile.ts'
import { digestState } from '../raft/apply-entry.ts'
import { writeRestoredMember } from '../raft/storage.ts'
import { createBootstrapPlan, createInitialMembers, validateBootstrap } from './bootstrap-mode.ts'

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

export type RestoreResult =
  | {
      readonly kind: 'restored'
      readonly clusterId: HexId
      readonly revision: number
      readonly members: readonly Member[]
      /** See `digestState`. */
      readonly digest: number
    }
  | { readonly kind: 'error'; readonly message: string }

/**
 * Creates the data directory of one member of a new cluster that starts with the snapshot's keys,
 * leases, users and alarms. The old membership is dropped.
 *
 * Source: etcd v3.5.16, etcdutl/snapshot/v3_snapshot.go, Restore.
 */
export function restoreDataDir(
  saved: Pick<DatabaseSnapshot, 'v3' | 'clusterVersion'>,
  options: RestoreOptions,
  disk: Disk,
  dns: Pick<System, 'lookUpAddress'>,
): RestoreResult {
  const { name, revisionBump, store = createStore('3.4') } = options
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
  if (profileOf(options).hasBootstrapPhase && saved.clusterVersion !== null) {
    storeClusterVersion(membership, store, saved.clusterVersion)
  }
  const backend = createBackend(0)
  recoverBackend(backend, saved.v3)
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
    data: encodeSnapshotState(store, backend),
  }
  writeRestoredMember(options, { id, clusterId }, { snapshot, compacted: keys.compacted }, disk)
  const digest = digestState({ store, backend })
  return { kind: 'restored', clusterId, revision: keys.revision, members, digest }
}

// The cluster version is the lowest minor version among the members, agreed on through Raft. It
// determines which binaries may open a data directory or join the cluster, and the storage version
// is migrated to match it. `raft/version-monitor.ts` decides the cluster version, and this file
// applies it.
//
// Upstream: etcdserver/api/membership/cluster.go, SetVersion; etcdserver/version.

import type { System } from '../../../sim/host/system.ts'
import { emitEvent, printFatalError } from '../../shared/emit.ts'
import type { EtcdVersionRefused } from '../../shared/event.ts'
import { updateDatabase } from '../files/database.ts'
import { logEvent } from '../logger.ts'
import { profileOf } from '../profile.ts'
import { storeClusterVersion } from './membership.ts'
import type { Replica, VersionRecord } from './state-machine.ts'

/** Returns the major and minor version: "3.4" for "3.4.23". */
export function shortVersion(version: string): string {
  const secondDot = version.indexOf('.', version.indexOf('.') + 1)
  return secondDot < 0 ? version : version.slice(0, secondDot)
}

/** Returns the cluster version that a release supports: "3.4.0" for "3.4.23". */
export const toClusterVersion = (release: string): string => `${shortVersion(release)}.0`

/**
 * Returns true if `a` is an earlier minor version than `b`. Comparing strings is enough, because
 * every simulated minor version has one digit.
 */
export const isOlder = (a: string, b: string): boolean => shortVersion(a) < shortVersion(b)

/** The cluster version while some member's version is still unknown. */
export const MIN_CLUSTER_VERSION = '3.0.0'

/**
 * Departure: the versions reach the database at once, and not with the next batch.
 * See `versions-stored-at-once` in docs/fidelity.md.
 */
function storeVersions(replica: Replica, change: Partial<VersionRecord>, system: System): void {
  replica.versions = { ...replica.versions, ...change }
  updateDatabase(replica.config.dataDir, { versions: replica.versions }, system.disk)
}

/** Returns the storage version, or undefined if this version of etcd has none. */
export function storageVersionOf({
  versions,
  config,
}: Pick<Replica, 'versions' | 'config'>): string | undefined {
  const { minStorageVersion } = profileOf(config)
  return minStorageVersion === null ? undefined : (versions.storage ?? minStorageVersion)
}

/**
 * Applies a new cluster version. The process exits if its own etcd version is older than the new
 * cluster version.
 */
export function setClusterVersion(replica: Replica, version: string, system: System): void {
  const { membership, store, applied, config } = replica
  const { version: before } = membership
  storeClusterVersion(membership, store, version)
  logClusterVersion(replica, before, version, system)
  if (exitIfDowngraded(replica, system) || applied.index <= replica.versions.index) return
  recordClusterVersion(replica, system)
  if (before === null || before === MIN_CLUSTER_VERSION || before === version) return
  // After a downgrade, take a snapshot so that the older binary does not have to replay entries
  // that the newer binary wrote.
  if (isOlder(version, before)) replica.needsSnapshot = true
  emitEvent(system, {
    kind: 'cluster.version-changed',
    name: config.name,
    memberId: replica.id,
    previousVersion: before,
    clusterVersion: version,
  })
}

function logClusterVersion(
  { id, membership }: Replica,
  before: string | null,
  version: string,
  system: System,
): void {
  const ids = { 'cluster-id': membership.clusterId, 'local-member-id': id }
  const to = shortVersion(version)
  const from = before === null ? undefined : shortVersion(before)
  const text =
    from === undefined
      ? `set the initial cluster version to ${to}`
      : `updated the cluster version from ${from} to ${to}`
  logEvent(system, {
    level: 'info',
    msg: from === undefined ? 'set initial cluster version' : 'updated cluster version',
    fields: from === undefined ? { ...ids, 'cluster-version': to } : { ...ids, from, to },
    capnslog: [
      ['N', 'etcdserver/membership', text],
      ['I', 'etcdserver/api', `enabled capabilities for version ${to}`],
    ],
  })
}

/** Saves the membership's cluster version, and migrates the storage to it. */
export function recordClusterVersion(replica: Replica, system: System): void {
  const { membership, versions, applied } = replica
  if (versions.cluster === membership.version) return
  storeVersions(replica, { cluster: membership.version, index: applied.index }, system)
  migrateStorage(replica, system)
}

/** Saves the membership's downgrade target. */
export function recordDowngradeTarget(replica: Replica, system: System): void {
  const { downgradeTarget } = replica.membership
  storeVersions(replica, { downgradeTarget }, system)
}

/**
 * Moves the storage version to the cluster version, if it is not there yet.
 *
 * Source: etcd v3.6.14, etcdserver/version/monitor.go, UpdateStorageVersionIfNeeded.
 */
export function migrateStorage(replica: Replica, system: System): void {
  const { membership, config, versions, migrationDueUs } = replica
  const { minStorageVersion } = profileOf(config)
  const storage = versions.cluster ?? MIN_CLUSTER_VERSION
  if (minStorageVersion === null || isOlder(storage, minStorageVersion)) return
  if (storage === storageVersionOf(replica) || system.monotonic() < migrationDueUs) return
  storeVersions(replica, { storage }, system)
  logEvent(system, {
    level: 'info',
    msg: 'updated storage version',
    fields: { 'new-storage-version': storage },
  })
  if (membership.downgradeTarget !== storage) return
  logEvent(system, {
    level: 'info',
    msg: 'The server is ready to downgrade',
    fields: { 'target-version': storage, 'server-version': profileOf(config).release },
  })
}

/**
 * Exits and returns true if this binary is older than the cluster version, or is not the one that
 * an enabled downgrade requires.
 *
 * Source: etcd v3.5.30, membership/downgrade.go, mustDetectDowngrade; v3.6.14, version/downgrade.go.
 */
export function exitIfDowngraded(replica: Replica, system: System): boolean {
  const { version } = replica.membership
  const { downgradeTarget: target } = replica.versions
  const { release, runsOnlyDowngradeTarget, downgradeCrash } = profileOf(system)
  if (target !== null && runsOnlyDowngradeTarget) {
    if (target === toClusterVersion(release)) return false
    logEvent(system, {
      level: 'fatal',
      msg: 'invalid downgrade; server version is not allowed to join when downgrade is enabled',
      fields: { 'current-server-version': release, 'target-cluster-version': target },
    })
    emitVersionRefused('downgrade-enabled', version, system)
  } else if (version !== null && isOlder(release, version)) {
    const cluster = shortVersion(version)
    const detail = `current version: ${release} is lower than determined cluster version: ${cluster}`
    const msg = 'invalid downgrade; server version is lower than determined cluster version'
    logEvent(system, {
      level: downgradeCrash,
      msg,
      fields: { 'current-server-version': release, 'determined-cluster-version': cluster },
      capnslog: [['C', 'etcdserver/membership', `cluster cannot be downgraded (${detail}).`]],
    })
    if (downgradeCrash === 'panic') printFatalError(system, `panic: ${msg}`)
    emitVersionRefused('cluster-newer', version, system)
  } else return false
  replica.leaving = { kind: 'broken' }
  system.exit(downgradeCrash === 'panic' ? 2 : 1)
  return true
}

/**
 * Emits `etcd.version-refused`: this etcd version cannot run with its data directory or cluster.
 */
export function emitVersionRefused(
  reason: EtcdVersionRefused['reason'],
  clusterVersion: string | null,
  system: System,
): void {
  const { etcdVersion } = system
  const cluster = shortVersion(clusterVersion ?? '')
  emitEvent(system, { kind: 'etcd.version-refused', reason, etcdVersion, clusterVersion: cluster })
}

import type { System } from '../../../sim/host/system.ts'
import { validateV2Keys } from '../apply/apply.ts'
import {
  emitVersionRefused,
  isOlder,
  MIN_CLUSTER_VERSION,
  readVersionRecord,
  toClusterVersion,
} from '../apply/cluster-version.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'
import { readSnapshotState } from '../raft/storage.ts'
import type { MembersFetchResult } from '../transport/members-fetch.ts'
import { failStart } from './exit.ts'

/**
 * Exits and returns true if this etcd version cannot open the data directory. An etcd that has no
 * storage version detects a newer cluster version only later, once it has loaded the membership.
 *
 * Source: etcd v3.6.14, etcdserver/bootstrap.go, bootstrapBackend and recoverSnapshot;
 * storage/schema/schema.go, schemaChangesForVersion.
 */
export function exitIfDataIsUnsupported(config: Config, system: System): boolean {
  const { release, minStorageVersion } = profileOf(system)
  const cluster = readVersionRecord(config, system)?.cluster ?? MIN_CLUSTER_VERSION
  const snapshot = readSnapshotState(config, system)
  const error = snapshot && validateV2Keys(config, snapshot)
  if (error !== undefined) {
    logEvent(system, { level: 'error', msg: 'illegal v2store content', fields: { error } })
    emitVersionRefused('v2-data', cluster, system)
    failStart(config, 'server', error, system)
    return true
  }
  if (minStorageVersion === null || !isOlder(release, cluster)) return false
  emitVersionRefused('cluster-newer', cluster, system)
  failStart(config, 'server', `version "${cluster}" is not supported`, system)
  return true
}

/**
 * Returns an error message if this version may not join a cluster. During a downgrade, the cluster
 * version must be above the member's, so no member can join once the cluster version has been
 * lowered.
 *
 * Source: etcd v3.5.30, etcdserver/cluster_util.go, isCompatibleWithCluster and allowedVersionRange.
 */
export function validateClusterVersion(
  { clusterVersion, downgradeTarget }: Extract<MembersFetchResult, { kind: 'found' }>,
  system: System,
): string | undefined {
  if (clusterVersion === null) return undefined
  const { release, checksDowngradeOnJoin } = profileOf(system)
  const isNewer = isOlder(release, clusterVersion)
  const isDowngrading = downgradeTarget !== null && checksDowngradeOnJoin
  if (isDowngrading ? isNewer && downgradeTarget === toClusterVersion(release) : !isNewer)
    return undefined
  emitVersionRefused(isDowngrading ? 'downgrade-enabled' : 'cluster-newer', clusterVersion, system)
  return 'incompatible with current running cluster'
}

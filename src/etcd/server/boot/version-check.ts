import type { System } from '../../../sim/host/system.ts'
import { printFatalError } from '../../shared/emit.ts'
import {
  emitVersionRefused,
  isOlder,
  MIN_CLUSTER_VERSION,
  readVersionRecord,
} from '../apply/cluster-version.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'
import { hasV2Keys } from '../raft/storage.ts'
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
  if (config.v2Deprecation === 'write-only' && hasV2Keys(config, system)) {
    const error =
      'detected disallowed custom content in v2store for stage --v2-deprecation=write-only'
    logEvent(system, { level: 'error', msg: 'illegal v2store content', fields: { error } })
    emitVersionRefused('v2-data', cluster, system)
    failStart(config, 'server', error, system)
    return true
  }
  if (minStorageVersion === null || cluster === MIN_CLUSTER_VERSION) return false
  // Data from a release that had no storage version counts as `FIRST_STORAGE_VERSION`.
  const storage = isOlder(cluster, FIRST_STORAGE_VERSION) ? FIRST_STORAGE_VERSION : cluster
  if (isOlder(release, storage)) {
    emitVersionRefused('cluster-newer', cluster, system)
    failStart(config, 'server', `version "${storage}" is not supported`, system)
    return true
  }
  if (!isOlder(storage, minStorageVersion)) return false
  printFatalError(system, OLD_DATA_PANIC)
  emitVersionRefused('data-too-old', cluster, system)
  system.exit(2)
  return true
}

const FIRST_STORAGE_VERSION = '3.5.0'

/** Source: etcd 3.7.1 on the data of 3.5, as reported in k0sproject/k0smotron issue 1578. */
const OLD_DATA_PANIC =
  'panic: unmarshal should never fail (proto: cannot parse invalid wire-format data)'

/**
 * Returns an error message if this version is too old to join a cluster.
 *
 * Source: etcd v3.4.23, etcdserver/cluster_util.go, isCompatibleWithCluster.
 */
export function validateClusterVersion(
  clusterVersion: string | null,
  system: System,
): string | undefined {
  if (clusterVersion === null || !isOlder(profileOf(system).release, clusterVersion))
    return undefined
  emitVersionRefused('cluster-newer', clusterVersion, system)
  return 'incompatible with current running cluster'
}

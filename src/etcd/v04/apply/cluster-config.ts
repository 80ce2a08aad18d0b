import { type JsonObject, parseJsonObject } from '../../../base/json.ts'
import { memoizeLast } from '../../../base/memoize.ts'

/** Cluster-wide settings, stored at `/_etcd/config`. */
export interface ClusterConfig {
  /** Maximum number of Raft members; at least 3. Additional machines become standbys. */
  readonly activeSize: number
  /** Seconds of inactivity after which a member is removed; at least 2. */
  readonly removeDelay: number
  /** Seconds between a standby's syncs with the cluster; at least 1. */
  readonly syncInterval: number
}

/** Source: etcd v0.4.9, server/cluster_config.go. */
export const DEFAULT_CLUSTER_CONFIG: ClusterConfig = {
  activeSize: 9,
  removeDelay: 1800,
  syncInterval: 5,
}

/** Raises each setting to the minimum that etcd accepts. */
export function clampClusterConfig(config: ClusterConfig): ClusterConfig {
  return {
    activeSize: Math.max(3, config.activeSize),
    removeDelay: Math.max(2, config.removeDelay),
    syncInterval: Math.max(1, config.syncInterval),
  }
}

/** Renders JSON in upstream's field order, without a trailing newline. */
export function renderClusterConfig(config: ClusterConfig): string {
  const { activeSize, removeDelay, syncInterval } = config
  return JSON.stringify({ activeSize, removeDelay, syncInterval })
}

/**
 * Parses the output of `renderClusterConfig`, returning the defaults for invalid JSON. Memoized,
 * because the config is read often and rarely changes.
 */
export const parseClusterConfig = memoizeLast(
  (text: string): ClusterConfig =>
    mergeClusterConfig(DEFAULT_CLUSTER_CONFIG, parseJsonObject(text) ?? {}),
)

/**
 * Overrides the settings for which `change` has a number. `activeSize` is truncated to an integer.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go, setClusterConfigHttpHandler.
 */
export function mergeClusterConfig(config: ClusterConfig, change: JsonObject): ClusterConfig {
  const numberOr = (name: string, fallback: number) => {
    const value = change[name]
    return typeof value === 'number' ? value : fallback
  }
  return {
    activeSize: Math.trunc(numberOr('activeSize', config.activeSize)),
    removeDelay: numberOr('removeDelay', config.removeDelay),
    syncInterval: numberOr('syncInterval', config.syncInterval),
  }
}

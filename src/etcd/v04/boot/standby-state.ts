import type { Micros } from '../../../base/time.ts'
import { NEVER } from '../../../base/time.ts'
import { DEFAULT_CLUSTER_CONFIG } from '../apply/cluster-config.ts'
import type { ListedMachine } from './join-decision.ts'
import type { PeerQuery } from './peer-query.ts'

/** Contents of the `standby_info` file. */
export interface StandbyInfo {
  /**
   * Whether the machine is in standby mode. If so, a restart re-enters it without contacting peers.
   */
  readonly isRunning: boolean
  /** The member list from the last sync; empty before the first. */
  readonly cluster: readonly ListedMachine[]
  /** Seconds between syncs. */
  readonly syncInterval: number
}

/** A standby's in-flight operation. */
export type StandbyOperation =
  /** Fetching the member list and cluster config, trying each member until one responds. */
  | {
      readonly kind: 'sync'
      /** Peer URLs, tried in order. */
      readonly urls: readonly string[]
      urlIndex: number
      query: PeerQuery
      /** The member list that the current peer returned. */
      machines: readonly ListedMachine[]
    }
  /** Requesting promotion from the leader. */
  | { readonly kind: 'join'; readonly leaderUrl: string; query: PeerQuery }

/** Standby state of a process. It is idle in peer mode. */
export interface Standby {
  info: StandbyInfo
  /** Null between syncs. */
  operation: StandbyOperation | null
  /** Time of the next sync, on the monotonic clock. */
  nextSyncUs: Micros
  /** Fixed on entering standby mode. A new sync interval takes effect only on the next entry. */
  intervalUs: Micros
  /** A tick fired while an operation was in flight. */
  isSyncDeferred: boolean
}

/** Used when the data directory has no `standby_info` file. */
export const NO_STANDBY_INFO: StandbyInfo = {
  isRunning: false,
  cluster: [],
  syncInterval: DEFAULT_CLUSTER_CONFIG.syncInterval,
}

export function createStandby(info: StandbyInfo): Standby {
  return { info, operation: null, nextSyncUs: NEVER, intervalUs: NEVER, isSyncDeferred: false }
}

export function cloneStandby(standby: Standby): Standby {
  const { operation } = standby
  if (operation === null) return { ...standby }
  return { ...standby, operation: { ...operation, query: { ...operation.query } } }
}

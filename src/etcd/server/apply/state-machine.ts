import type { Micros } from '../../../base/time.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { RpcErrorName } from '../../api/errors.ts'
import type { RpcResult } from '../../api/typed-message.ts'
import type { ConfState } from '../../raft/conf-change.ts'
import type { Raft } from '../../raft/raft.ts'
import type { StoreResult } from '../../v2store/event.ts'
import type { Store } from '../../v2store/store.ts'
import type { EtcdServerRules } from '../bug-hooks.ts'
import type { HexId } from '../ids.ts'
import type { Config } from '../options/config.ts'
import type { Transport } from '../transport/state.ts'
import type { MemberChangeError, Membership } from './membership.ts'
import type { Backend } from './v3/backend.ts'

/**
 * A member's replicated state machine, plus the Raft node and transport that conf changes update.
 */
export interface Replica {
  readonly config: Config
  readonly rules: EtcdServerRules
  readonly id: HexId
  raft: Raft
  /**
   * The configuration for this member's snapshots: Raft's own when the last membership change was
   * applied, or that of a later snapshot from the leader. Upstream: `etcdProgress.confState`.
   */
  confState: ConfState
  /** The v2 store. */
  store: Store
  /** See `ExpiryState`. */
  syncLagUs?: number
  /** The v3 backend. */
  readonly backend: Backend
  readonly membership: Membership
  /** The consistent index of the database when it was opened. Entries up to it do not change the database. */
  skipIndex: number
  readonly transport: Transport
  /** Open v2 watch requests, keyed by the store's watcher number. */
  readonly watches: Map<number, ExchangeId>
  /** Index and term of the last applied entry. */
  applied: { readonly index: number; readonly term: number }
  versions: VersionRecord
  /** The earliest time at which the storage version may be migrated, on the monotonic clock. */
  migrationDueUs: Micros
  /** True if a snapshot must be taken next, regardless of `--snapshot-count`. */
  needsSnapshot: boolean
  /** Set once the process is shutting down. */
  leaving: ShutdownState | null
}

/** The reason for a shutdown in progress. */
export type ShutdownState =
  /** The member accepts no more clients on a port, and finishes their pending requests. */
  | { readonly kind: 'draining'; readonly signal: 'SIGTERM' | 'SIGINT'; readonly port: number }
  | {
      readonly kind: 'transferring'
      readonly to: HexId
      readonly sinceUs: Micros
      readonly signal: 'SIGTERM' | 'SIGINT'
    }
  /** The member applied its own removal, and stops after a short delay. */
  | { readonly kind: 'removed' }
  /** A peer reported that this member has been removed, so it stops immediately. */
  | { readonly kind: 'removed-by-peer'; readonly isLogged: boolean }
  /**
   * The member has stopped Raft, and waits for its version monitor to finish a round, and for its
   * backend to close. `signal` is null if it stops because it was removed.
   */
  | { readonly kind: 'lingering'; readonly signal: 'SIGTERM' | 'SIGINT' | null }
  /** The server has stopped after a signal, and the process waits for the connections of peers. */
  | { readonly kind: 'closing'; readonly signal: 'SIGTERM' | 'SIGINT' }
  /** The process crashed while applying an entry. */
  | { readonly kind: 'broken' }

/** The result of applying an entry. */
export type ApplyResult =
  /**
   * A v2 store operation. `index` is the store index right after it; later entries may already be
   * applied.
   */
  | { readonly kind: 'stored'; readonly result: StoreResult; readonly index: number }
  /**
   * A v3 request was applied, or rejected identically on all members. `refusal` is set if an alarm
   * or a missing permission prevented its execution.
   */
  | { readonly kind: 'v3'; readonly result: RpcResult; readonly refusal: RpcErrorName | undefined }
  /** The entry was applied and has no result to return. */
  | { readonly kind: 'done' }
  /** A membership change was rejected at apply time. */
  | { readonly kind: 'rejected'; readonly reason: MemberChangeError }

/** The cluster and storage versions in the database. */
export interface VersionRecord {
  /**
   * The last cluster version that was applied. Unlike `Membership.version`, it does not go back to
   * an earlier value during WAL replay.
   */
  readonly cluster: string | null
  /** The applied index at which `cluster` was set. */
  readonly index: number
  /** The target of the downgrade in progress, which a member knows before it replays the WAL. */
  readonly downgradeTarget: string | null
  /** The storage version, or null if it has never been migrated. */
  readonly storage: string | null
}

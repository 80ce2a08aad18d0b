import type { Micros } from '../../../base/time.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { Result } from '../../api/typed-message.ts'
import type { Raft } from '../../raft/raft.ts'
import type { StoreResult } from '../../v2store/event.ts'
import type { Store } from '../../v2store/store.ts'
import type { Etcd34Rules } from '../bug-hooks.ts'
import type { HexId } from '../ids.ts'
import type { Config } from '../options/config.ts'
import type { Transport } from '../transport/state.ts'
import type { ChangeRefusal, Membership } from './membership.ts'
import type { Backend } from './v3/backend.ts'

/** The part of a member that entries of the log change, and what they reach. */
export interface Replica {
  readonly config: Config
  readonly rules: Etcd34Rules
  readonly id: HexId
  raft: Raft
  /** What version 2 sees. */
  store: Store
  /** What version 3 sees. */
  readonly backend: Backend
  readonly membership: Membership
  readonly transport: Transport
  /** Clients that wait for changes, by the store's watcher number. */
  readonly watches: Map<number, ExchangeId>
  /** Index and term of the last entry applied. */
  applied: { readonly index: number; readonly term: number }
  /** Set while the process ends in good order. */
  leaving: Leaving | null
}

/** The end of a process in good order. */
export type Leaving =
  | {
      readonly kind: 'transferring'
      readonly to: HexId
      readonly sinceUs: Micros
      readonly signal: 'SIGTERM' | 'SIGINT'
    }
  /** Removed: a last moment for what is under way. */
  | { readonly kind: 'removed' }
  /** A peer said that this member was removed: it ends at once. */
  | { readonly kind: 'expelled'; readonly isTold: boolean }
  /** Applying an entry has failed halfway. */
  | { readonly kind: 'broken' }

/** What has come of an entry. */
export type Applied =
  /** `index`: the store's after it; others may have been applied since. */
  | { readonly kind: 'stored'; readonly result: StoreResult; readonly index: number }
  /** A request of version 3 was applied, or refused by all members alike. */
  | { readonly kind: 'v3'; readonly result: Result }
  /** A request about the cluster itself was applied. */
  | { readonly kind: 'done' }
  /** A change of the membership was refused when it was applied. */
  | { readonly kind: 'refused'; readonly reason: ChangeRefusal }

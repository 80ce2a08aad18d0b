import type { Micros } from '../../../base/time.ts'
import type { SizedClient } from '../../discovery/v2-request.ts'
import type { HeldRequest } from '../api/state.ts'
import type { Etcd34Rules } from '../bug-hooks.ts'
import type { HexId } from '../ids.ts'
import type { Member } from '../member.ts'
import type { Config } from '../options/config.ts'
import type { Proxy34 } from '../proxy/state.ts'
import type { MembersFetch } from '../transport/members-fetch.ts'
import type { Opening } from './data-dir.ts'

/** What a process is as long as it is no member. */
export type Booted =
  | { readonly kind: 'booting'; readonly boot: Boot }
  | { readonly kind: 'proxy'; readonly proxy: Proxy34 }
  | { readonly kind: 'ended' }

/** A process that wants to be a member and has no Raft yet. Its ports are bound and silent. */
export interface Boot {
  readonly config: Config
  readonly rules: Etcd34Rules
  /** Monotonic clock. */
  readonly startedUs: Micros
  /** An earlier attempt left its directory: who was a member once becomes no proxy. */
  readonly hasMember: boolean
  step: BootStep
  /** Requests that arrived before their ports are served. */
  held: readonly HeldRequest[]
}

/** What a booting process waits for. */
export type BootStep =
  /** Another process uses the data directory. */
  | (Extract<Opening, { kind: 'locked-out' }> & { readonly branch: MemberBranch })
  /** Whether one of the other founders knows this one already. */
  | { readonly kind: 'asking-founders'; readonly plan: FoundingPlan; readonly fetch: MembersFetch }
  | { readonly kind: 'discovering'; readonly id: HexId; readonly client: SizedClient }
  /** Who belongs to the cluster that it was added to. */
  | {
      readonly kind: 'fetching-cluster'
      readonly members: readonly Member[]
      readonly fetch: MembersFetch
    }
  | StartingStep

/** Files are made, one sync after the other; Raft is next. */
export interface StartingStep {
  readonly kind: 'starting'
  readonly plan: RaftPlan
  readonly syncsLeft: number
}

/** How a member begins, by what its data directory holds. */
export type MemberBranch = 'restart' | 'new' | 'join'

/** Who founds a cluster. */
export interface FoundingPlan {
  readonly id: HexId
  readonly clusterId: HexId
  readonly members: readonly Member[]
}

/** How Raft begins. */
export type RaftPlan =
  | ({ readonly kind: 'found' } & FoundingPlan)
  /** With an empty log; the leader feeds it. `members` are known to the transport only. */
  | ({ readonly kind: 'join' } & FoundingPlan)
  | { readonly kind: 'restart' }

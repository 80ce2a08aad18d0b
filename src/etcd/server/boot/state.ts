import type { Micros } from '../../../base/time.ts'
import type { StartOptions } from '../../../sim/host/program.ts'
import type { V2DiscoveryClient } from '../../discovery/v2/client.ts'
import type { V3DiscoveryClient } from '../../discovery/v3/client.ts'
import type { HardState } from '../../raft/ready.ts'
import type { IncomingRequest } from '../api/state.ts'
import type { EtcdServerRules } from '../bug-hooks.ts'
import type { WalContent } from '../files/wal.ts'
import type { HexId } from '../ids.ts'
import type { Member } from '../member.ts'
import type { Config } from '../options/config.ts'
import type { V2Proxy } from '../proxy/state.ts'
import type { MemberQuery } from '../transport/member-query.ts'
import type { MembersFetch, MembersFetchResult } from '../transport/members-fetch.ts'
import type { OpenDatabaseResult } from './data-dir.ts'

/** The phases of a process other than running as a member. */
export type NonMemberPhase =
  | { readonly kind: 'loading'; readonly member: MemberBoot }
  | { readonly kind: 'booting'; readonly boot: Boot }
  | { readonly kind: 'proxy'; readonly proxy: V2Proxy }
  | { readonly kind: 'ended' }

/**
 * A process that is starting as a member and has no Raft node yet. Its ports are bound, but it
 * serves no requests.
 */
export interface Boot {
  readonly config: Config
  readonly rules: EtcdServerRules
  /** Process start time, on the monotonic clock. */
  readonly startedUs: Micros
  /** Whether the member directory already exists, which rules out the proxy fallback. */
  readonly hasMember: boolean
  step: BootStep
  /** Requests that arrived before the member started serving. */
  held: readonly IncomingRequest[]
}

/** The operation that a booting process is waiting for. */
export type BootStep =
  /** Another process holds the lock on the backend database. */
  | (Extract<OpenDatabaseResult, { kind: 'locked-out' }> & { readonly branch: MemberBootstrapMode })
  /** A lookup has failed while the member checked its flags, or compared them with the `fetched` cluster. */
  | {
      readonly kind: 'resolving'
      readonly sinceUs: Micros
      readonly fetched: MembersFetchResult | null
    }
  /** Checks with the other initial members whether this member was already bootstrapped. */
  | {
      readonly kind: 'checking-bootstrapped'
      readonly plan: BootstrapPlan
      readonly fetch: MembersFetch
    }
  | { readonly kind: 'discovering'; readonly id: HexId; readonly client: V2DiscoveryClient }
  | { readonly kind: 'discovering-v3'; readonly client: V3DiscoveryClient }
  /** Fetches the member list of the cluster that this member was added to. */
  | {
      readonly kind: 'fetching-cluster'
      readonly members: readonly Member[]
      readonly fetch: MembersFetch
    }
  | VersionCheckStep
  | StartingStep

/** A joining member asks the others, one at a time, whether its version may join. */
export interface VersionCheckStep {
  readonly kind: 'checking-versions'
  readonly plan: BootstrapPlan
  readonly query: MemberQuery
  /** The queries after the current one. */
  readonly remaining: readonly Pick<MemberQuery, 'member' | 'path'>[]
  /** The cluster versions that members have reported. */
  readonly versions: readonly string[]
}

/** The last boot step: a sequence of fsyncs, after which Raft starts. */
export interface StartingStep {
  readonly kind: 'starting'
  readonly plan: RaftPlan
  readonly syncsLeft: number
}

/** What a process knows before it binds the ports of a member. */
export interface MemberBoot extends Pick<Boot, 'config' | 'rules' | 'hasMember'> {
  readonly branch: MemberBootstrapMode
  readonly files: NonNullable<StartOptions['files']>
  readonly hasAllFiles: boolean
  readonly missingFiles: readonly string[]
}

/** The bootstrap modes that start a member rather than a proxy. */
export type MemberBootstrapMode = 'restart' | 'new' | 'join'

/** The local member ID, the cluster ID and the members that a new member starts with. */
export interface BootstrapPlan {
  readonly id: HexId
  readonly clusterId: HexId
  readonly members: readonly Member[]
}

/** How to start the Raft node. */
export type RaftPlan =
  | ({ readonly kind: 'bootstrap' } & BootstrapPlan)
  /** Starts with an empty log and catches up from the leader. Only the transport uses `members`. */
  | ({ readonly kind: 'join' } & BootstrapPlan)
  | { readonly kind: 'restart'; readonly content: WalContent }

/** The open WAL, and the state that Raft starts with. */
export interface StartingLog extends Omit<WalContent, 'afterGap'> {
  readonly hardState: HardState
  /** True if this process has created the WAL. */
  readonly isNew: boolean
}

import type { SimTime } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { TokenEntry, TokenView } from '../../etcd/discovery/token-view.ts'
import type { KeyStats, MemberView } from '../../sim/host/member-view.ts'
import type { MachineView, RunningMember } from '../../world/runtime/view.ts'

/** A moment of a run. */
export interface MomentView {
  /** Microseconds since the start. */
  readonly time: SimTime
  /** The same on a clock that runs true, with all its digits. */
  readonly date: string
}

/**
 * What every machine is and what every member knows at one moment: the answer of `etcdsim state --json`, and a part
 * of that of `GET /_sim/state`. Members are called by their machines everywhere but in `name`.
 */
export interface StateView extends MomentView {
  /** Name of the scenario. */
  readonly scenario: string
  readonly edition: EtcdVersion
  readonly seed: string
  /** In the scenario's order. */
  readonly machines: readonly MachineState[]
  /** Every etcd that runs, by machine; those of the discovery service are left out. */
  readonly members: readonly MemberState[]
  /** Null without a token, and while the storage of the discovery service does not run. */
  readonly registry: TokenState | null
}

/** A machine from outside. */
export interface MachineState extends Omit<MachineView, 'exits'> {
  /** Processes that have ended, newest last; at most 64. */
  readonly exits: readonly Omit<MachineView['exits'][number], 'process'>[]
}

/** An etcd that runs: what it is, and what it knows. */
export interface MemberState
  extends Omit<RunningMember, 'view'>,
    Omit<MemberView, 'leader' | 'members' | 'keys' | 'valueOf' | 'childrenOf'> {
  /** Machine that this member takes for the leader; null when it knows none. */
  readonly leader: string | null
  /** Machines that this member lists as members; the peer URL of one that has never told its name. */
  readonly members: readonly string[]
  readonly keys: KeyStats
}

/** The token's directory at the discovery service. */
export interface TokenState extends Omit<TokenView, 'entries'> {
  readonly entries: readonly (TokenEntry & { readonly machine: string })[]
}

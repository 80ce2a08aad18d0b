import type { SimTime } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { TokenEntry, TokenView } from '../../etcd/discovery/service/token-view.ts'
import type { KeyStats, MemberView } from '../../sim/host/member-view.ts'
import type { MachineView, RunningMember } from '../../world/view.ts'

/** A point in virtual time. */
export interface TimeView {
  /** Microseconds since the start of the run. */
  readonly time: SimTime
  /** The corresponding wall-clock time without skew, in RFC 3339 with microseconds. */
  readonly date: string
}

/**
 * A snapshot of all machines and members: the output of `etcdsim inspect state --json`, and part of the
 * response to `GET /_sim/state`. Members are identified by machine name in every field except
 * `name`.
 */
export interface StateView extends TimeView {
  /** The scenario name. */
  readonly scenario: string
  readonly etcdVersion: EtcdVersion
  readonly seed: string
  /** In scenario order. */
  readonly machines: readonly MachineState[]
  /** All running etcd members, ordered by machine, except those of the discovery service. */
  readonly members: readonly MemberState[]
  /** Null if the scenario has no token or the discovery service's storage is down. */
  readonly registry: TokenState | null
}

export interface MachineState extends Omit<MachineView, 'exits'> {
  /** Exited processes, newest last; at most 64. */
  readonly exits: readonly Omit<MachineView['exits'][number], 'process'>[]
}

/** The state of a running etcd member. */
export interface MemberState
  extends Omit<RunningMember, 'view'>,
    Omit<MemberView, 'leader' | 'members' | 'keys' | 'getV2' | 'childrenOf'> {
  /** The machine that this member considers the leader, or null if it has none. */
  readonly leader: string | null
  /**
   * This member's member list, as machine names. A member that has not published its name appears
   * as its peer URL.
   */
  readonly members: readonly string[]
  readonly keys: KeyStats
}

/** The token's directory in the discovery service. */
export interface TokenState extends Omit<TokenView, 'entries'> {
  readonly entries: readonly (TokenEntry & { readonly machine: string })[]
}

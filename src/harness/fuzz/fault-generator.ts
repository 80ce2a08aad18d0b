import type { Micros } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** Where and when a fault strikes. */
export interface Target {
  /** The machine: a name, or one that a `find` gives when it happens. */
  readonly machine: string
  /** The machine for what ends a process: the same, or a name where the process must be started again by name. */
  readonly toEnd: string
  /** All machines that can be struck. */
  readonly machines: readonly string[]
  /** How many may be kept from the others now. */
  readonly room: number
  readonly lastsUs: Micros
  /** Until the end of the storm. */
  readonly leftUs: Micros
  readonly edition: EtcdVersion
  /** Without a leader for so long a follower asks for votes, or after up to twice the time. */
  readonly electionUs: Micros
  /** What starts a machine's etcd again; undefined where its machine does that by itself. */
  readonly starting: ((machine: string) => Action) | undefined
}

/** What follows a fault as a part of it. */
export interface Aftermath {
  readonly afterUs: Micros
  readonly does: Action
}

/** One fault of a storm. */
export interface Strike {
  readonly does: Action
  /** In the order of time. */
  readonly later?: readonly Aftermath[]
  /** How long it lasts, if not as long as was drawn. */
  readonly lastsUs?: Micros
  /** Machines that it keeps from the others. */
  readonly hits: number
  /** How long after its end they need until they serve again. */
  readonly afterUs: Micros
  /** The machine whose processes it ends; undefined when it ends none. */
  readonly ended?: string
  /** True: the machine never serves again. */
  readonly isLost?: boolean
}

/** One kind of fault; undefined where too many machines would be hit, or where there is none of the kind. */
export type Strikes = (random: FuzzRandom, target: Target) => Strike | undefined

import type { Micros } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** The inputs of a fault generator. */
export interface FaultContext {
  /** The target: a machine name, or an alias that a `select` action binds at run time. */
  readonly machine: string
  /**
   * The target for faults that kill etcd. Equal to `machine`, except that it is never an alias when
   * etcd has to be restarted explicitly.
   */
  readonly killTarget: string
  /** All machines that faults may target. */
  readonly machines: readonly string[]
  /** How many more machines may be made unavailable at this time. */
  readonly budget: number
  readonly durationUs: Micros
  /** Time remaining until the end of the fault phase. */
  readonly remainingUs: Micros
  readonly etcdVersion: EtcdVersion
  /** The election timeout. A follower campaigns after one to two times this duration. */
  readonly electionUs: Micros
  /** Returns the action that restarts etcd on a machine. Undefined if systemd restarts it. */
  readonly startAction: ((machine: string) => Action) | undefined
}

/** An additional action of a fault, at an offset from its start. */
export interface FollowUp {
  readonly afterUs: Micros
  readonly action: Action
}

/** One fault of a fault schedule. */
export interface GeneratedFault {
  readonly action: Action
  /** In chronological order. */
  readonly followUps?: readonly FollowUp[]
  /** Overrides the duration that was passed to the generator. */
  readonly durationUs?: Micros
  /** The number of machines that the fault makes unavailable. */
  readonly affected: number
  /** Time from healing until those machines serve requests again. */
  readonly recoveryUs: Micros
  /** The machine whose etcd process the fault kills, if any. */
  readonly killed?: string
  /** Whether the machine fails permanently. */
  readonly isLost?: boolean
}

/**
 * Generates one kind of fault. Returns undefined if the fault would make too many machines
 * unavailable or does not apply to this cluster.
 */
export type FaultGenerator = (
  random: FuzzRandom,
  target: FaultContext,
) => GeneratedFault | undefined

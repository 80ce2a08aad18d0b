import type { Micros, SimTime } from '../../../base/time.ts'
import type { InvariantInfo, ViolationData } from '../invariant.ts'
import type { Sample, SteadyMember } from './sample.ts'

/** An outcome that is missing although its precondition holds. */
export interface Obligation {
  /** The member that owes the outcome. */
  readonly member: SteadyMember
  /** Identifies the obligation from one sample to the next. A new value means that there was progress. */
  readonly key?: string | number
  /** What is due, as an infinitive without "to": "elect a leader". */
  readonly due: string
  /** The precondition, as a clause: "it is connected to the leader m1". */
  readonly because: string
  /** The time that it may take beyond the general bound. Default: 0. */
  readonly extraUs?: Micros
  /** True if the outcome is about to become due. It is not timed yet, but a run that could end waits for it. */
  readonly isAhead?: boolean
  /** Set if the member has given up, although the precondition has held since this time. No bound applies then. */
  readonly missedSince?: SimTime
  readonly data?: ViolationData
}

/** Once a precondition has held without interruption for a bound, its outcome must have happened. */
export interface LivenessInvariant extends InvariantInfo {
  readonly label: string
  listObligations(sample: Sample): readonly Obligation[]
}

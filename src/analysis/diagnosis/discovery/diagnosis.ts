import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'

/** What went wrong on one machine, said by someone who sees everything. */
export interface KnownProblem {
  /** Name of the problem: "stale-token". */
  readonly name: string
  readonly machine: string
  /** What is the matter, one sentence. */
  readonly sentence: string
  /** What to do, one imperative sentence. */
  readonly remedy: string
  /** Numbers of the events that show it, rising. */
  readonly evidence: readonly number[]
}

/**
 * One known problem: finds it in a run's events, once per machine, in order of first evidence. The run has come
 * as far as `now`, whether or not anything happened lately.
 */
export interface Diagnoser {
  readonly name: string
  find(events: readonly Recorded[], now: SimTime): readonly KnownProblem[]
}

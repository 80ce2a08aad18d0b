// The files in this folder examine a stopped run for the rules in verdict.ts, and count what it did.

import type { ExpectationResult } from '../../engine/expectation-result.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import type { Simulation } from '../../engine/simulation.ts'

/** A stopped simulation. Examining it must not change it. */
export interface EvidenceInput {
  readonly simulation: Simulation
  readonly expectations: readonly ExpectationResult[]
  /** True if a search has added faults, which may keep the scenario's own steps from running. */
  readonly hasGeneratedFaults: boolean
  /** Returns true if a search has traced each exit with this error to a fault. Without it, every panic fails. */
  readonly hasCause?: ((error: string) => boolean) | undefined
}

/** One kind of evidence. */
export interface Finding<Counts> {
  /** Plain data, for `Run.evidence`. */
  readonly counts: Counts
  /** The reasons why the evidence is not enough for a pass. */
  readonly failures: readonly FailureFacts[]
}

// A run passes only if there is evidence that it tested something. Each file in this folder
// examines one kind of evidence, with a function from an `EvidenceInput` to a `Finding`. verdict.ts
// calls them all.

import type { SimTime } from '../../../base/time.ts'
import type { ExpectationResult } from '../expectation-monitor.ts'
import type { FailureFacts } from '../failure.ts'
import type { Simulation } from '../simulation.ts'

/** A stopped simulation. Examining it must not change it. */
export interface EvidenceInput {
  readonly simulation: Simulation
  readonly expectations: readonly ExpectationResult[]
  /** True if a search has added faults, which may keep the scenario's own steps from running. */
  readonly hasGeneratedFaults: boolean
  /**
   * In a test with applications, the time at which it last began a job, a poll or a request. Later calls to
   * etcd come from applications that were already running, and do not show what the test expects.
   */
  readonly unattendedSince?: SimTime | undefined
  /** The time at which a test last read `world.leader` or `world.members`. */
  readonly rolesReadAt?: SimTime | undefined
  /** True for a test of the library, whose body can check what the scenario does not. */
  readonly hasTestBody?: boolean
}

/** One kind of evidence. */
export interface Finding<Counts> {
  /** Plain data, for `Run.evidence`. */
  readonly counts: Counts
  /** The reasons why the evidence is not enough for a pass. */
  readonly failures: readonly FailureFacts[]
}

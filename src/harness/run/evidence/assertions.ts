import type { EvidenceInput, Finding } from './finding.ts'

/**
 * Evidence that every assertion could have failed. One that could not is a failed expectation: see
 * assertions/vacuous.ts.
 */
export interface AssertionEvidence {
  /** The number of assertions in the expectations that were decided. */
  readonly decided: number
}

export function examineAssertions({ expectations }: EvidenceInput): Finding<AssertionEvidence> {
  const decided = expectations.filter(({ at }) => at !== null)
  const assertions = decided.flatMap(({ expectation }) => expectation.assertions)
  return { counts: { decided: assertions.length }, failures: [] }
}

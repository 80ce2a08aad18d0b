import type { Step } from '../../harness/scenario/schema.ts'

/**
 * The invariant that the last run with a given fault list violated, for printing in
 * counterexamples.
 */
export const violatedInvariants = new WeakMap<readonly Step[], string>()

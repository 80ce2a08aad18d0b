import type { ExpectationResult } from '../engine/expectation-result.ts'

/** Counts of the checks that a run performed. */
export interface RunTotals {
  /** The number of assertions in the expectations that were decided. */
  readonly assertions: number
  /** The number of client operations that `linearizable` checked; 0 without that assertion. */
  readonly operations: number
  /** The number of invariants that had something to check. */
  readonly invariants: number
  /** The names of the invariants that had nothing to check. */
  readonly idleInvariants: readonly string[]
}

interface CheckedRun {
  readonly expectations: readonly ExpectationResult[]
  readonly checks: readonly { readonly name: string; readonly checked: number }[]
}

export function countChecks({ expectations, checks }: CheckedRun): RunTotals {
  const decided = expectations.filter(({ at }) => at !== null)
  const idleInvariants = checks.filter(({ checked }) => checked === 0).map(({ name }) => name)
  return {
    assertions: decided.flatMap(({ expectation }) => expectation.assertions).length,
    // Each check covers the whole history up to its time, so take the largest count, not the sum.
    operations: Math.max(0, ...decided.map(({ operations = 0 }) => operations)),
    invariants: checks.length - idleInvariants.length,
    idleInvariants,
  }
}

import type { ExpectationResult } from './expectation-monitor.ts'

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

/** Describes the checks that passed without examining anything. */
export function listWarnings(run: CheckedRun): readonly string[] {
  if (run.expectations.length === 0) {
    return ['The scenario has no assertions. Add `expect` to say what should happen.']
  }
  const { idleInvariants } = countChecks(run)
  return run.expectations.flatMap(({ expectation, holds, operations }) => {
    const { text, location, assertions } = expectation
    const where = location === null ? '' : `${location.file}:${location.line}:${location.column}: `
    if (operations === 0) return [`${where}{ ${text} } checked 0 operations.`]
    const isIdle = assertions.some(
      (assertion) => 'invariant' in assertion && idleInvariants.includes(assertion.invariant),
    )
    return holds && isIdle ? [`${where}{ ${text} } had nothing to check.`] : []
  })
}

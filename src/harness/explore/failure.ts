import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import type { ExpectationResult } from '../run/expectation-monitor.ts'
import { describeExpectationFailure, listExpectedViolations } from '../run/failure.ts'
import { Simulation } from '../run/simulation.ts'
import type { Assertion, Scenario } from '../scenario/scenario.ts'

/** Identifies a failed check: an invariant, or a kind of assertion and how it failed. */
export type CheckId =
  | { readonly kind: 'invariant'; readonly name: string }
  | {
      readonly kind: 'expectation'
      readonly assertion: Assertion['kind']
      /** The actual values, as JSON. See `ExpectationResult.observed`. */
      readonly observed: string
    }

/** A failed check, with its time and message. */
export interface CheckFailure {
  readonly check: CheckId
  /** Virtual time in microseconds. */
  readonly at: number
  readonly message: string
}

/** Event limit for one attempt. A minute of a healthy cluster takes tens of thousands. */
const MAX_EVENTS = 1_000_000

/** Runs a scenario to its end, without evaluating expectations or diagnoses. */
export function runToEnd(scenario: Scenario, bugs: readonly (string | InjectedBug)[]): Simulation {
  const run = Simulation.start(scenario, { bugs, keepSteps: false })
  run.runToEnd({ maxEvents: MAX_EVENTS })
  return run
}

/**
 * How long after a scenario's end a violation still counts, since shrinking shifts random timing.
 */
const GRACE_PERIOD_US = 2_000_000
const STRIDE_US = 1_000_000

/**
 * Runs a scenario and returns the failure of the given check, if any. For an invariant, the run
 * continues for a short grace period. Expectations get no grace period.
 */
export function reproduceFailure(scenario: Scenario, check: CheckId): CheckFailure | undefined {
  if (check.kind === 'expectation') return findFailure(runToEnd(scenario, []), check)
  const run = Simulation.start(scenario, { keepSteps: false })
  for (
    let until = scenario.endsAt;
    until <= scenario.endsAt + GRACE_PERIOD_US;
    until += STRIDE_US
  ) {
    const { kind } = run.runUntil(until, { maxEvents: MAX_EVENTS })
    const violated = run.violations().find(({ invariant }) => invariant === check.name)
    if (violated !== undefined) return { check, at: violated.at, message: violated.message }
    if (kind === 'max-events') return undefined
  }
  return undefined
}

/** Returns a run's unexpected failures, invariants first, with at most one per check. */
export function listFailures(run: Simulation): readonly CheckFailure[] {
  const expected = new Set(listExpectedViolations(run.scenario))
  const violated = run
    .violations()
    .filter(({ invariant }) => !expected.has(invariant))
    .map(({ invariant: name, at, message }): CheckFailure => {
      return { check: { kind: 'invariant', name }, at, message }
    })
  const unmet = run
    .expectations()
    .filter(({ holds }) => !holds)
    .map((result): CheckFailure => {
      const { message } = describeExpectationFailure(result, run.now)
      return { check: checkIdOf(result), at: run.now, message }
    })
  const names = new Set<string>()
  return [...violated, ...unmet].filter(({ check }) => {
    const isNew = !names.has(JSON.stringify(check))
    names.add(JSON.stringify(check))
    return isNew
  })
}

/** Returns the invariant name or the assertion kind. */
export const formatCheckId = (check: CheckId): string =>
  check.kind === 'invariant' ? check.name : check.assertion

const checkIdOf = ({ expectation, observed }: ExpectationResult): CheckId => ({
  kind: 'expectation',
  assertion: expectation.assertions[0]?.kind ?? 'event',
  observed: JSON.stringify(observed),
})

const findFailure = (run: Simulation, check: CheckId): CheckFailure | undefined =>
  listFailures(run).find((failure) => JSON.stringify(failure.check) === JSON.stringify(check))

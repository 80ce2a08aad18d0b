import { describeViolation, type FailureFacts, signatureOf } from '../run/failure.ts'
import { explainFailure } from '../run/known-bugs/explain.ts'
import { type EngineOptions, Simulation } from '../run/simulation.ts'
import { type Decision, decideVerdict } from '../run/verdict.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** Event limit for one attempt. A minute of a healthy cluster takes tens of thousands. */
const MAX_EVENTS = 1_000_000

/** The options that a run needs to reproduce a failure, and that a scenario file cannot hold. */
export type Extensions = Pick<
  EngineOptions,
  'invariants' | 'bugs' | 'failOnKnownBugs' | 'strict' | 'allowIdleInvariants' | 'diagnoser'
>

/** Selects the extensions from options. Built-in bugs are left out, because a scenario lists them. */
export function extensionsOf(options: Extensions): Extensions {
  const { invariants = [], bugs = [], failOnKnownBugs = false, diagnoser } = options
  const custom = bugs.filter((bug) => typeof bug !== 'string')
  return { invariants, bugs: custom, failOnKnownBugs, allowIdleInvariants: true, diagnoser }
}

/** Runs a scenario to its end and decides its verdict. This is cheaper than `runScenario`. */
export function attempt(
  scenario: Scenario,
  extensions: Extensions = {},
): Decision & { readonly run: Simulation } {
  const run = Simulation.start(scenario, { ...extensions, keepSteps: false })
  const end = run.runToEnd({ maxEvents: MAX_EVENTS })
  return { ...decideVerdict(run, { end }), run }
}

/**
 * Returns the earliest invariant violation, or else the first failure of etcd or of an expectation,
 * or else the first failure. A failure that a known upstream bug explains is chosen only if there
 * is no other.
 */
export function findMainFailure(all: readonly FailureFacts[]): FailureFacts | undefined {
  const unexplained = all.filter(({ knownBug }) => knownBug === undefined)
  const failures = unexplained.length > 0 ? unexplained : all
  return (
    failures.toSorted((a, b) => a.at - b.at).find(({ kind }) => kind === 'invariant') ??
    failures.find(({ kind }) => kind === 'system' || kind === 'expectation') ??
    failures[0]
  )
}

/**
 * How long after a scenario's end a violation still counts, since shrinking shifts random timing.
 */
const GRACE_PERIOD_US = 2_000_000
const STRIDE_US = 1_000_000

/**
 * Runs a scenario and returns its failure with the same signature and known bug as `original`, if
 * any. For an invariant, the run continues for a short grace period.
 */
export function reproduceFailure(
  scenario: Scenario,
  original: FailureFacts,
  extensions: Extensions,
): FailureFacts | undefined {
  const isSame = (failure: FailureFacts) =>
    signatureOf(failure) === signatureOf(original) && failure.knownBug === original.knownBug
  if (original.kind !== 'invariant') return attempt(scenario, extensions).failures.find(isSame)
  const run = Simulation.start(scenario, { ...extensions, keepSteps: false })
  for (
    let until = scenario.endsAt;
    until <= scenario.endsAt + GRACE_PERIOD_US;
    until += STRIDE_US
  ) {
    const { kind } = run.runUntil(until, { maxEvents: MAX_EVENTS })
    const violation = run.violations().find(({ invariant }) => invariant === original.name)
    if (violation !== undefined)
      return [explainFailure(run, describeViolation(violation))].find(isSame)
    if (kind === 'max-events') return undefined
  }
  return undefined
}

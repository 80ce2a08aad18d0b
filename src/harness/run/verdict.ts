// The one definition of whether a run passed. The CLI, the searches, the shrinker, the test library
// and the playground all call `decideVerdict`.

import { describeKnownBug } from '../../analysis/invariants/known-bugs.ts'
import {
  bindNarration,
  type NarrationBindings,
  narratedEventKinds,
} from '../../analysis/render/narration.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type AssertionEvidence, examineAssertions } from './evidence/assertions.ts'
import { examineFaults, type FaultEvidence } from './evidence/faults.ts'
import type { EvidenceInput } from './evidence/finding.ts'
import { examinePending, type PendingEvidence } from './evidence/pending.ts'
import { examineSystem, type SystemEvidence } from './evidence/system.ts'
import { findUncheckedFault } from './evidence/unchecked.ts'
import {
  describeExpectationFailure,
  describeViolation,
  type FailureFacts,
  formatCheckName,
  listExpectedViolations,
} from './failure.ts'
import { formatReason } from './format-failures.ts'
import { explainFailure } from './known-bugs/explain.ts'
import type { Simulation } from './simulation.ts'

/**
 * Whether a run passed. `reasons` are full sentences: one for each of the run's `failures`, in
 * order, then any remark on the run as a whole.
 */
export type Verdict = (
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly reasons: readonly string[] }
  /** The scenario has `expected-failure`, or known upstream bugs explain a failed fuzz run. */
  | { readonly kind: 'expected-failure'; readonly reasons: readonly string[] }
) & {
  /** The names of the known upstream bugs that the run hit. Absent if there are none. */
  readonly knownBugs?: readonly string[]
}

/** Counts that show that a run really tested something. Plain JSON data. */
export interface Evidence {
  /** The system ran. */
  readonly system: SystemEvidence
  /** Every fault touched something. */
  readonly faults: FaultEvidence
  /** Every assertion could have failed. */
  readonly assertions: AssertionEvidence
  /** Nothing was pending at the end. */
  readonly pending: PendingEvidence
}

export interface VerdictOptions
  extends Pick<EvidenceInput, 'hasTestBody' | 'unattendedSince' | 'rolesReadAt'> {
  /** Why the simulation stopped. Default: it reached the time at which it was meant to stop. */
  readonly end?: StopReason
  /** See `EvidenceInput.hasGeneratedFaults`. Default: false. */
  readonly hasGeneratedFaults?: boolean
  /** The failures of a test's applications, which a simulation cannot see. Default: none. */
  readonly appFailures?: readonly FailureFacts[]
  /** The invariants that a test allows to be violated. Default: none. */
  readonly allowViolations?: readonly string[] | undefined
}

/** A verdict, with the failures and the evidence from which it was decided. */
export interface Decision {
  readonly verdict: Verdict
  readonly failures: readonly FailureFacts[]
  readonly evidence: Evidence
}

/** Decides whether a run that ends now has passed. Does not change the simulation. */
export function decideVerdict(simulation: Simulation, options: VerdictOptions = {}): Decision {
  const { end, hasGeneratedFaults = false, allowViolations = [] } = options
  const { scenario, now } = simulation
  const expectations = hasGeneratedFaults
    ? simulation.expectationsUnderFaults()
    : simulation.expectations()
  const input = { ...options, simulation, expectations, hasGeneratedFaults }
  const system = examineSystem(input)
  const faults = examineFaults(input)
  const assertions = examineAssertions(input)
  const pending = examinePending(input)
  const eventLimit = `The run reached its limit of ${end?.events} events before the scenario ended.`
  const found = [
    ...(end?.kind === 'max-events' ? [describeLimit('maxEvents', eventLimit, simulation)] : []),
    ...system.failures,
    ...(options.appFailures ?? []),
    ...[...faults.failures, ...simulation.stepFailures(expectations)].sort((a, b) => a.at - b.at),
    ...pending.failures,
    ...expectations
      .filter(({ holds }) => !holds)
      .map((result) => describeExpectationFailure(result, now)),
    ...listViolationFailures(simulation, allowViolations),
    ...assertions.failures,
    ...listNarrationFailures(simulation),
  ]
  // Scenarios often cause an outage on purpose, so it is reported only if nothing else has failed.
  const reported = found.length > 0 ? found : system.outage
  const needsChecks = reported.length === 0 && !hasGeneratedFaults && options.hasTestBody !== true
  const failures = (needsChecks ? findUncheckedFault(input) : reported).map((failure) =>
    explainFailure(simulation, withSeedHint(simulation, failure)),
  )
  return {
    verdict: toVerdict(scenario, failures, simulation),
    failures,
    evidence: {
      system: system.counts,
      faults: faults.counts,
      assertions: assertions.counts,
      pending: pending.counts,
    },
  }
}

/** Adds a hint if a `fixed-seed` scenario may have failed only because it ran with another seed. */
function withSeedHint({ scenario, seed }: Simulation, failure: FailureFacts): FailureFacts {
  if (!scenario.fixedSeed || seed === scenario.seed) return failure
  const hint = `The scenario has \`fixed-seed: true\`: it is written for seed ${scenario.seed} only.`
  return ['step', 'expectation', 'narration'].includes(failure.kind)
    ? { ...failure, hint }
    : failure
}

/**
 * Returns the verdict on a run whose failures are already known, such as a saved run.
 * @param simulation Provides the known bugs that invariants exempted, and `failOnKnownBugs`.
 */
export function toVerdict(
  scenario: Scenario,
  failures: readonly FailureFacts[],
  simulation?: Simulation | null,
): Verdict {
  const exemptions = simulation?.checks.exemptions ?? []
  const knownBugs = [...new Set([...failures, ...exemptions].flatMap((one) => one.knownBug ?? []))]
  const reasons = [...failures.map(formatReason), ...describeKnownBugs(knownBugs, failures)]
  const known = knownBugs.length === 0 ? {} : { knownBugs }
  if (scenario.expectedFailure !== null) {
    const mismatch = findMismatch(scenario.expectedFailure, failures, knownBugs)
    const remark = `The scenario is meant to fail: it has \`expected-failure: ${scenario.expectedFailure.join(', ')}\`.`
    const kind = mismatch === undefined ? 'expected-failure' : 'failed'
    return { kind, reasons: [...reasons, mismatch ?? remark], ...known }
  }
  if (failures.length === 0) return { kind: 'passed', ...known }
  // Known upstream bugs excuse only fuzz runs. A hand-written scenario asserts what must hold in
  // spite of them.
  const isExcused =
    scenario.fuzz !== undefined &&
    simulation?.options.failOnKnownBugs !== true &&
    failures.every(({ knownBug }) => knownBug !== undefined)
  return { kind: isExcused ? 'expected-failure' : 'failed', reasons, ...known }
}

/**
 * Describes the known bugs that a run hit, and names the failures that those bugs do not explain.
 */
function describeKnownBugs(names: readonly string[], failures: readonly FailureFacts[]): string[] {
  const unexplained = failures.filter(({ knownBug }) => knownBug === undefined)
  if (unexplained.length === 0 || names.length === 0)
    return names.map((name) => describeKnownBug(name))
  const checks = [...new Set(unexplained.map(formatCheckName))].join(', ')
  return [
    `No known upstream bug explains the failure of: ${checks}.`,
    ...names.map((name) => describeKnownBug(name, 'Apart from that, the run hit')),
  ]
}

/** Describes how the failures differ from those in `expected-failure`. Undefined if they do not. */
function findMismatch(
  expected: readonly string[],
  failures: readonly FailureFacts[],
  knownBugs: readonly string[],
): string | undefined {
  const checks = [...new Set(failures.map(formatCheckName))]
  const isListed = (failure: FailureFacts) =>
    expected.some((name) => name === formatCheckName(failure) || name === failure.knownBug)
  const hasHappened = (name: string) => checks.includes(name) || knownBugs.includes(name)
  if (failures.every(isListed) && expected.every(hasHappened)) return undefined
  const names = expected.join(', ')
  return failures.length === 0
    ? `The scenario passed, but is marked as an expected failure (${names}). Remove the "expected-failure" key.`
    : `The scenario is meant to fail in ${names}, but failed in another way. If that is intended, write \`expected-failure: [${checks.join(', ')}]\`.`
}

const describeLimit = (name: string, message: string, { now }: Simulation): FailureFacts => ({
  kind: 'limit',
  name,
  message,
  at: now,
  location: null,
})

/**
 * Describes one violation of each invariant that the scenario does not expect to fail: the first
 * that no known bug explains, or else the first.
 */
function listViolationFailures(
  simulation: Simulation,
  allowed: readonly string[],
): readonly FailureFacts[] {
  const expected = [...listExpectedViolations(simulation.scenario), ...allowed]
  const isUnexplained = (failure: FailureFacts) =>
    explainFailure(simulation, failure).knownBug === undefined
  return simulation.checks.results
    .filter(({ name }) => !expected.includes(name))
    .map(({ violations }) => violations.map(describeViolation))
    .flatMap((failures) => failures.find(isUnexplained) ?? failures.slice(0, 1))
}

/** Returns null if there are narration steps but the start of the trace was discarded. */
export function matchNarration(simulation: Simulation): NarrationBindings | null {
  const { scenario, trace, isTraceComplete } = simulation
  const { narration } = scenario
  if (!isTraceComplete) return narration.steps.length === 0 ? { bound: [], unbound: [] } : null
  return bindNarration(narration, trace.of(narratedEventKinds(narration)))
}

function listNarrationFailures(simulation: Simulation): readonly FailureFacts[] {
  const narration = matchNarration(simulation)
  if (narration === null) {
    const message =
      'The narration needs the start of the trace, which was not retained. Run without `retainEvents`.'
    return [describeLimit('retainEvents', message, simulation)]
  }
  // The narration describes the scenario as it is written.
  if (simulation.hasExternalActions) return []
  return narration.unbound.map(({ step, text, when }) => ({
    kind: 'narration',
    name: `step ${step}`,
    message: `Narration step ${step} ("${text}") never happened: no ${when.kind} event matches it.`,
    at: simulation.now,
    location: null,
  }))
}

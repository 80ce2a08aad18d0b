// The one definition of whether a run passed. The CLI, the searches, the shrinker, the test library
// and the playground all call `decideVerdict`.

import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import {
  bindNarration,
  type NarrationBindings,
  narratedEventKinds,
} from '../../analysis/render/narration.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import { type AssertionEvidence, examineAssertions } from './evidence/assertions.ts'
import { examineFaults, type FaultEvidence } from './evidence/faults.ts'
import { examinePending, type PendingEvidence } from './evidence/pending.ts'
import { examineSystem, type SystemEvidence } from './evidence/system.ts'
import {
  describeExpectationFailure,
  describeViolation,
  type FailureFacts,
  listExpectedViolations,
} from './failure.ts'
import { formatReason } from './format-failures.ts'
import { type CheckedRun, findKnownUpstreamBug } from './known-upstream-bugs.ts'
import type { Simulation } from './simulation.ts'

/**
 * Whether a run passed. `reasons` are full sentences: one for each of the run's `failures`, in
 * order, then any remark on the run as a whole.
 */
export type Verdict =
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly reasons: readonly string[] }
  /** The scenario has `expected-failure`, or the upstream bug `knownBug` explains the failure. */
  | {
      readonly kind: 'expected-failure'
      readonly reasons: readonly string[]
      readonly knownBug?: string
    }

/** The counts on which a pass rests. Plain JSON data. */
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

export interface VerdictOptions {
  /** Why the simulation stopped. Default: it reached the time at which it was meant to stop. */
  readonly end?: StopReason
  /** See `EvidenceInput.hasGeneratedFaults`. Default: false. */
  readonly hasGeneratedFaults?: boolean
  /** The failures of a test's applications, which a simulation cannot see. Default: none. */
  readonly appFailures?: readonly FailureFacts[]
  /** The invariants that a test allows to be violated. Default: none. */
  readonly allowViolations?: readonly string[] | undefined
}

/** A verdict, with its grounds. */
export interface Decision {
  readonly verdict: Verdict
  readonly failures: readonly FailureFacts[]
  readonly evidence: Evidence
}

/** Decides whether a run that ends now has passed. Does not change the simulation. */
export function decideVerdict(simulation: Simulation, options: VerdictOptions = {}): Decision {
  const { end, hasGeneratedFaults = false, allowViolations = [] } = options
  const { scenario, trace, now } = simulation
  const expectations = hasGeneratedFaults
    ? simulation.expectationsUnderFaults()
    : simulation.expectations()
  const input = { simulation, expectations, hasGeneratedFaults }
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
  const failures = found.length > 0 ? found : system.outage
  const violations = simulation.violations()
  return {
    verdict: toVerdict({ scenario, trace, violations, expectations }, failures),
    failures,
    evidence: {
      system: system.counts,
      faults: faults.counts,
      assertions: assertions.counts,
      pending: pending.counts,
    },
  }
}

/** Returns the verdict on a run whose failures are already known, such as a saved run. */
export function toVerdict(run: CheckedRun, failures: readonly FailureFacts[]): Verdict {
  const reasons = failures.map(formatReason)
  const expected = run.scenario.expectedFailure
  if (expected === null) {
    if (failures.length === 0) return { kind: 'passed' }
    const bug = findKnownUpstreamBug(run)
    if (bug === null) return { kind: 'failed', reasons }
    const remark = `This is the known upstream bug ${bug.name}: ${bug.description}.`
    return { kind: 'expected-failure', reasons: [...reasons, remark], knownBug: bug.name }
  }
  if (failures.length === 0) {
    const remark = `The scenario passed, but is marked as an expected failure (${expected}). Remove the "expected-failure" key.`
    return { kind: 'failed', reasons: [remark] }
  }
  if (INVARIANT_NAMES.includes(expected) && !failures.some(({ name }) => name === expected)) {
    const remark = `The scenario is meant to fail by violating ${expected}, but failed for another reason.`
    return { kind: 'failed', reasons: [...reasons, remark] }
  }
  const remark = `The scenario is meant to fail: it has \`expected-failure: ${expected}\`.`
  return { kind: 'expected-failure', reasons: [...reasons, remark] }
}

const describeLimit = (name: string, message: string, { now }: Simulation): FailureFacts => ({
  kind: 'limit',
  name,
  message,
  at: now,
  location: null,
})

/** Describes the first violation of each invariant that the scenario does not expect to fail. */
function listViolationFailures(
  { scenario, checks }: Simulation,
  allowed: readonly string[],
): readonly FailureFacts[] {
  const expected = [...listExpectedViolations(scenario), ...allowed]
  return checks.results
    .filter(({ name }) => !expected.includes(name))
    .flatMap(({ violations }) => violations.slice(0, 1).map(describeViolation))
}

/** Returns null if there are narration steps but the start of the trace was discarded. */
export function matchNarration({
  scenario: { narration },
  trace,
  isTraceComplete,
}: Simulation): NarrationBindings | null {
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

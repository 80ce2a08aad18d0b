// Evaluates the assertions of one expectation at one moment, and describes the outcome.
// expectation-monitor.ts decides when.

import type { ViolationData } from '../../analysis/invariants/invariant.ts'
import type { Measurement } from '../../analysis/invariants/margin.ts'
import type { LinearizabilityResult } from '../../analysis/linearizability/v2-checker.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { Assertion, Expectation } from '../scenario/scenario.ts'
import { formatFields, serializeAssertions } from '../scenario/serialize/assertions.ts'
import { isHistoryAssertion } from '../scenario/timing.ts'
import { formatTimeMs, type Observation } from './assertions/actual.ts'
import { bindAlias } from './assertions/bind-machines.ts'
import { assertionHolds, type Evaluation, observeAssertion } from './assertions/evaluate.ts'
import { advanceHistory, EMPTY_HISTORY, type History } from './assertions/history.ts'
import { checkRunLinearizability } from './assertions/linearizable.ts'
import { measureOutage } from './assertions/outage.ts'
import { findVacuity } from './assertions/vacuous.ts'
import type { Aliases, RunView } from './run-view.ts'

/** The outcome of one expectation. */
export interface ExpectationResult {
  /** The item of `expect` that was evaluated. */
  readonly expectation: Expectation
  /** True if the expectation was met. */
  readonly holds: boolean
  /** Time at which it was decided or its tolerance ran out, or null if the run ended first. */
  readonly at: SimTime | null
  /**
   * The bound of a `by`, `tolerance` or `max-outage`, and its measured value. A `by` has none if it has
   * failed, has held throughout, or is decided only at its deadline.
   */
  readonly measured?: Measurement
  /** @internal See `Violation.overrunEndedAt`. */
  readonly overrunEndedAt?: SimTime
  /** A clause that describes what happened instead. Empty if the expectation holds. */
  readonly actual: string
  /**
   * The assertions that failed, in scenario syntax with quoted strings. Empty if the expectation
   * holds.
   */
  readonly expected: string
  /** The complete actual values for the failed assertions. Empty if the expectation holds. */
  readonly received: string
  /**
   * The actual values that differ from the expected ones, without times, under the field names of
   * `expect`: `{ status: 404 }`. Two runs fail an expectation in the same way if these values are
   * equal. Empty if the expectation holds.
   */
  readonly observed: Readonly<Record<string, unknown>>
  /** A clause that says why an expectation that held had nothing to look at. Otherwise absent. */
  readonly idleReason?: string
  /** The machines, keys and requests involved in the failure. Absent if the expectation holds. */
  readonly data?: ViolationData
  /** @internal Present if `actual` describes an `event` assertion. */
  readonly eventMismatch?: Observation['eventMismatch']
  /** @internal The data that `expected` is formatted from. Absent if the expectation holds. */
  readonly expectedFields?: object
  /** The number of client operations in a history that was found to be linearizable. */
  readonly operations?: number
}

/** An expectation, and what its assertions have counted so far. */
export interface Progress {
  readonly expectation: Expectation
  /** One history for each assertion. */
  readonly histories: History[]
}

export const allHold = (progress: Progress, evaluation: Evaluation): boolean =>
  progress.expectation.assertions.every((one, position) =>
    assertionHolds(one, historyAt(progress, position), evaluation),
  )

/** Evaluates assertions against the current state and the events that they have counted. */
export function evaluateProgress(progress: Progress, evaluation: Evaluation): ExpectationResult {
  const { expectation } = progress
  const { view } = evaluation
  return allHold(progress, evaluation)
    ? createPass(expectation, evaluation, view.now)
    : describeFailure(progress, evaluation, view.now)
}

/** Sets `idleReason` if the expectation held, but one of its assertions had nothing to look at. */
export function markIfIdle(
  result: ExpectationResult,
  view: RunView,
  tracked?: Progress & { readonly wasObservable: boolean },
): ExpectationResult {
  if (!result.holds) return result
  const { timing, assertions } = result.expectation
  const { histories = [], wasObservable = true } = tracked ?? {}
  for (const [position, assertion] of assertions.entries()) {
    const request = histories[position]?.request ?? null
    const idleReason = findVacuity(
      { assertion, timing, request, wasObservable, operations: result.operations },
      view,
    )
    if (idleReason !== undefined) return { ...result, idleReason }
  }
  return result
}

export const historyAt = ({ histories }: Progress, position: number): History =>
  histories[position] ?? EMPTY_HISTORY

/** Returns true if the event changed the history of any assertion. */
export function advanceHistories(
  tracked: Progress,
  recorded: TraceRecord,
  aliases: Aliases,
): boolean {
  const { assertions, timing } = tracked.expectation
  let hasChanged = false
  for (const [position, assertion] of assertions.entries()) {
    if (!isHistoryAssertion(assertion)) continue
    const before = historyAt(tracked, position)
    const after = advanceHistory(
      before,
      bindAlias(assertion, aliases, recorded),
      recorded,
      timing.from ?? 0,
    )
    tracked.histories[position] = after
    hasChanged ||= after !== before
  }
  return hasChanged
}

export function createEvaluation(
  view: RunView,
  { timing, assertions }: Expectation,
  aliases: Aliases,
): Evaluation {
  let result: LinearizabilityResult | undefined
  const linearizability = (): LinearizabilityResult => {
    const options = assertions.find((assertion) => assertion.kind === 'linearizable')
    result ??= checkRunLinearizability(view, options?.allowsStaleReads)
    return result
  }
  return { view, timing, aliases, linearizability }
}

export function createPass(
  expectation: Expectation,
  evaluation: Evaluation,
  at: SimTime,
): ExpectationResult {
  const pass = { expectation, holds: true, at, actual: '', expected: '', received: '' }
  const checksHistory = expectation.assertions.some(({ kind }) => kind === 'linearizable')
  const history = checksHistory ? evaluation.linearizability() : undefined
  const operations = history?.kind === 'linearizable' ? { operations: history.operations } : {}
  const outage = measureOutage(expectation.assertions, evaluation.view)
  return { ...pass, observed: {}, ...operations, ...outage }
}

/**
 * Describes the assertions that make the expectation fail: all of them under `never`, and otherwise
 * those that do not hold.
 */
export function describeFailure(
  tracked: Progress,
  evaluation: Evaluation,
  at: SimTime | null,
): ExpectationResult {
  const { expectation } = tracked
  const { timing, assertions } = expectation
  const isInterval = timing.kind === 'always' || timing.kind === 'never'
  const since =
    isInterval && at !== null
      ? `${at > timing.from ? 'since' : 'at'} ${formatTimeMs(at)}`
      : undefined
  const failed = assertions
    .map((assertion, position) => ({ assertion, history: historyAt(tracked, position) }))
    .filter(
      ({ assertion, history }) =>
        timing.kind === 'never' || !assertionHolds(assertion, history, evaluation),
    )
  const observations = failed.map(({ assertion, history }) =>
    observeAssertion(assertion, history, evaluation, since),
  )
  const failedAssertions = failed.map(({ assertion }) => assertion)
  return {
    ...createFailure(expectation, at, failedAssertions, observations),
    data: collectFailureData(assertions, evaluation),
    ...measureOutage(assertions, evaluation.view),
  }
}

export function createFailure(
  expectation: Expectation,
  at: SimTime | null,
  assertions: readonly Assertion[],
  observations: readonly Observation[],
): ExpectationResult {
  const { timing } = expectation
  const fields = serializeAssertions(assertions, timing)
  const expectedFields = timing.kind === 'never' ? { never: fields } : fields
  const observed: Record<string, unknown> = {}
  for (const [key, value] of observations.flatMap(({ values = {} }) => Object.entries(values))) {
    observed[key] = key === 'store' ? Object.assign({}, observed.store, value) : value
  }
  const received = observations.map(({ actual, values, received, detail }, index) => {
    const value = received ?? (values === undefined ? actual : formatFields(values, 'all'))
    // The first observation is the message.
    return detail === undefined || index === 0 ? value : `${value} (${detail})`
  })
  return {
    expectation,
    holds: false,
    at,
    actual: observations[0]?.actual ?? 'the expectation had held so far',
    expected: formatFields(expectedFields, 'all'),
    expectedFields,
    received: [...new Set(received)].join(', '),
    observed,
    ...(observations[0]?.eventMismatch && { eventMismatch: observations[0].eventMismatch }),
  }
}

/**
 * Returns the machines, keys and requests that failed assertions refer to, in the format used by
 * invariant violations.
 */
function collectFailureData(
  assertions: readonly Assertion[],
  { view, aliases, linearizability }: Evaluation,
): ViolationData {
  if (assertions.some(({ kind }) => kind === 'linearizable') && view.isTraceComplete) {
    const verdict = linearizability()
    if (verdict.kind === 'violated') return { requests: [verdict.operation], ...verdict.data }
  }
  return {
    machines: assertions.flatMap((assertion) =>
      'on' in assertion && assertion.on !== null ? (aliases.get(assertion.on) ?? assertion.on) : [],
    ),
    keys: assertions.flatMap((assertion) => ('key' in assertion ? (assertion.key ?? []) : [])),
    requests: assertions.flatMap((assertion) => ('id' in assertion ? (assertion.id ?? []) : [])),
  }
}

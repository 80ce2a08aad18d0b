import type { Diagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import type { ViolationData } from '../../analysis/invariants/invariant.ts'
import type { SimTime } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { EventBatch } from '../../sim/kernel/sink.ts'
import type { TraceRecord, WorldSink } from '../../world/runtime/trace-record.ts'
import type { Assertion, Expectation } from '../scenario/scenario.ts'
import {
  describeHistoryMatch,
  describeHistoryMismatch,
  describeMissingSource,
  formatTimeMs,
} from './assertions/actual.ts'
import { collectFailureData } from './assertions/failure-data.ts'
import {
  canMatchKind,
  type HistoryAssertion,
  holdsWithCount,
  isHistoryAssertion,
  matchesAssertion,
} from './assertions/history.ts'
import { checkRunLinearizability, formatLinearizability } from './assertions/linearizable.ts'
import { describeActualState, evaluateStateAssertion } from './assertions/state.ts'
import { type ExpectationUpdate, suggestUpdate } from './assertions/update.ts'
import type { RunView } from './run-view.ts'

/** The outcome of one expectation. */
export interface ExpectationResult {
  readonly expectation: Expectation
  readonly holds: boolean
  /** Time at which it was decided, or null if the run ended first. */
  readonly at: SimTime | null
  /** Short description of the actual state. Empty if the expectation holds. */
  readonly actual: string
  /** The machines, keys and requests that a failure is about. Absent if it holds. */
  readonly data?: ViolationData
  /**
   * Values that would make the expectation hold. Null if it holds, and for `always` and `never`.
   */
  readonly suggestedUpdate: ExpectationUpdate | null
}

interface TrackedExpectation {
  readonly expectation: Expectation
  /** Number of matching events per assertion; 0 for state assertions. */
  readonly counts: number[]
  result: ExpectationResult | null
}

/** Event kinds that cannot change the result of a state assertion. */
const STATELESS_KINDS = new Set<string>([
  'journal.line',
  'http.requested',
  'http.failed',
  'link.dropping',
])

/**
 * Evaluates a scenario's expectations during a run.
 *
 * As a sink it only counts matching events. `evaluate` is called between two world events, so an
 * assertion never sees a partly updated state.
 */
export class ExpectationMonitor implements WorldSink {
  private readonly tracked: readonly TrackedExpectation[]
  /** True if an event since the last evaluation may affect a pending expectation. */
  isDue = false
  private pendingCount: number
  /** Sources that have written to any journal. */
  private readonly sources = new Set<string>()

  constructor(expectations: readonly Expectation[]) {
    this.tracked = expectations.map((expectation) => ({
      expectation,
      counts: expectation.assertions.map(() => 0),
      result: null,
    }))
    this.pendingCount = expectations.length
  }

  /** Counts a recorded event towards the assertions that it matches. */
  emit(event: TraceRecord<DomainEvent>): void {
    // Sinks are typed with the base event type, but the world only emits TraceEvents.
    const recorded = event as TraceRecord
    if (recorded.event.kind === 'journal.line') this.sources.add(recorded.event.source)
    if (this.pendingCount === 0) return
    for (const tracked of this.tracked) {
      if (tracked.result === null && countMatches(tracked, recorded)) this.isDue = true
    }
    if (!STATELESS_KINDS.has(recorded.event.kind)) this.isDue = true
  }

  /**
   * Counts events repeated during a fast-forward. They do not change state, so only history
   * assertions need them.
   */
  repeat(events: EventBatch<TraceRecord<DomainEvent>>): void {
    if (![...events.kinds].some((kind) => this.countsKind(kind))) return
    for (let index = 0; index < events.length; index += 1) this.emit(events.at(index))
  }

  /** Returns true if a pending expectation counts events of this kind. */
  countsKind(kind: string): boolean {
    return this.tracked.some(
      ({ expectation, result }) =>
        result === null &&
        expectation.assertions.some((assertion) => canMatchKind(assertion, kind)),
    )
  }

  /** Assertions ignore transient events. */
  emitTransient(_event: TraceRecord<DomainEvent>): void {}

  /** Assertions ignore packets. */
  packet(): void {}

  /**
   * Returns the next time at which a pending expectation starts or is decided, or undefined if none
   * is pending. It can be `now` while events at that time remain.
   */
  nextCheckAt(now: SimTime): SimTime | undefined {
    let next: SimTime | undefined
    for (const { expectation, result } of this.tracked) {
      const time = startsAt(expectation) > now ? startsAt(expectation) : decidedAt(expectation)
      if (result !== null) continue
      if (next === undefined || time < next) next = Math.max(time, now)
    }
    return next
  }

  /** True if a pending expectation must be evaluated after every relevant event. */
  get needsEveryEvent(): boolean {
    return this.tracked.some(
      ({ expectation, result }) => result === null && expectation.timing.kind !== 'at',
    )
  }

  /**
   * Evaluates the pending expectations against the current state.
   * @param isTimeComplete True once all events at `now` are handled, so deadlines at `now` have
   *   passed.
   */
  evaluate(now: SimTime, view: RunView, isTimeComplete: boolean): void {
    this.isDue = false
    for (const tracked of this.tracked) {
      if (tracked.result !== null) continue
      tracked.result = evaluateExpectation(tracked, { now, view, isTimeComplete })
      if (tracked.result !== null) this.pendingCount -= 1
    }
  }

  /** Returns the results in file order. Expectations that are still pending count as failed. */
  results(view: RunView): readonly ExpectationResult[] {
    return this.tracked.map((tracked) => {
      const { expectation, result } = tracked
      const open = { expectation, holds: false, at: null, suggestedUpdate: null }
      if (result === null)
        return { ...open, actual: `the run ended first; ${describeFailure(tracked, view)}` }
      return this.failIfVacuous(result)
    })
  }

  /** Fails a `never` expectation that holds vacuously because its journal source wrote nothing. */
  private failIfVacuous(result: ExpectationResult): ExpectationResult {
    const { timing, assertions } = result.expectation
    if (timing.kind !== 'never' || !result.holds) return result
    const missing = describeMissingSource(assertions, this.sources)
    return missing === undefined ? result : { ...result, holds: false, actual: missing }
  }

  fork(): ExpectationMonitor {
    const copy = new ExpectationMonitor(this.tracked.map(({ expectation }) => expectation))
    copy.isDue = this.isDue
    copy.pendingCount = this.pendingCount
    for (const source of this.sources) copy.sources.add(source)
    for (const [position, tracked] of this.tracked.entries()) {
      const target = copy.tracked[position]
      if (target === undefined) continue
      target.result = tracked.result
      target.counts.splice(0, target.counts.length, ...tracked.counts)
    }
    return copy
  }
}

/** Increments the count of each assertion that the event matches. Returns true if any matched. */
function countMatches(tracked: TrackedExpectation, recorded: TraceRecord): boolean {
  let counted = false
  for (const [position, assertion] of tracked.expectation.assertions.entries()) {
    if (!isHistoryAssertion(assertion) || !matchesAssertion(assertion, recorded)) continue
    if (!isWithin(tracked.expectation, recorded.t)) continue
    tracked.counts[position] = (tracked.counts[position] ?? 0) + 1
    counted = true
  }
  return counted
}

/** Events outside the interval of `always` and `never` do not count. */
function isWithin({ timing }: Expectation, time: SimTime): boolean {
  if (timing.kind === 'by' || timing.kind === 'at') return true
  return time >= timing.from && time <= timing.until
}

function startsAt({ timing }: Expectation): SimTime {
  return timing.kind === 'always' || timing.kind === 'never' ? timing.from : 0
}

function decidedAt({ timing }: Expectation): SimTime {
  return timing.kind === 'at' ? timing.at : timing.until
}

/** Reported as the actual value when `retainEvents` has discarded the start of the trace. */
const NOT_RETAINED = 'it cannot be checked, because the start of the trace was not retained'

interface EvaluationContext {
  readonly now: SimTime
  readonly view: RunView
  readonly isTimeComplete: boolean
}

/** Returns the result of an expectation, or null while it is pending. */
function evaluateExpectation(
  tracked: TrackedExpectation,
  time: EvaluationContext,
): ExpectationResult | null {
  const { expectation } = tracked
  const { now, view, isTimeComplete } = time
  const isDeadline =
    now > decidedAt(expectation) || (isTimeComplete && now === decidedAt(expectation))
  const decide = (holds: boolean, describe: () => string): ExpectationResult => ({
    expectation,
    holds,
    at: now,
    actual: holds ? '' : describe(),
    ...(holds ? {} : { data: collectFailureData(expectation.assertions, view) }),
    suggestedUpdate:
      holds || 'from' in expectation.timing ? null : suggestUpdate(expectation.assertions, view),
  })
  const needsAll = expectation.assertions.some(isExpensive)
  if (isDeadline && needsAll && !view.isTraceComplete) return decide(false, () => NOT_RETAINED)
  const from = 'from' in expectation.timing ? expectation.timing.from : now
  const since = now > from ? `since ${formatTimeMs(now)}` : `at ${formatTimeMs(now)}`
  switch (expectation.timing.kind) {
    case 'at':
      if (!isDeadline) return null
      return decide(holdsAll(tracked, view, true), () => describeFailure(tracked, view))
    case 'by':
      if (holdsAll(tracked, view, isDeadline)) return decide(true, () => '')
      return isDeadline ? decide(false, () => describeFailure(tracked, view)) : null
    case 'always':
      if (now < expectation.timing.from) return null
      if (!holdsAll(tracked, view, isDeadline, true))
        return decide(false, () => describeFailure(tracked, view, since))
      return isDeadline ? decide(true, () => '') : null
    case 'never':
      if (now < expectation.timing.from) return null
      if (holdsAll(tracked, view, isDeadline))
        return decide(false, () => describeNeverFailure(tracked, view, since, now))
      return isDeadline ? decide(true, () => '') : null
  }
}

/**
 * Returns true if all assertions hold. Expensive assertions are evaluated only at the deadline;
 * until then they count as `assumed`.
 */
function holdsAll(
  tracked: TrackedExpectation,
  view: RunView,
  isDeadline: boolean,
  assumed = false,
): boolean {
  return tracked.expectation.assertions.every((assertion, position) => {
    if (isExpensive(assertion) && !isDeadline) return assumed
    return holds(assertion, tracked.counts[position] ?? 0, view)
  })
}

function holds(assertion: Assertion, counted: number, view: RunView): boolean {
  if (isHistoryAssertion(assertion)) return holdsWithCount(assertion, counted)
  switch (assertion.kind) {
    case 'violated':
      return view.violations().some(({ invariant }) => invariant === assertion.invariant)
    case 'holds':
      return !view.violations().some(({ invariant }) => invariant === assertion.invariant)
    case 'diagnosed': {
      const isFound = ({ name, machines }: Diagnosis): boolean =>
        name === assertion.name && (assertion.on === null || machines.includes(assertion.on))
      return (view.diagnoses() ?? []).some(isFound)
    }
    case 'linearizable':
      return (checkRunLinearizability(view).kind === 'linearizable') === assertion.expected
    default:
      return evaluateStateAssertion(assertion, view)
  }
}

/** Returns true if evaluating the assertion scans the whole trace. */
const isExpensive = ({ kind }: Assertion): boolean =>
  kind === 'diagnosed' || kind === 'linearizable'

/** Describes how a `never` expectation failed. */
function describeNeverFailure(
  { expectation }: TrackedExpectation,
  view: RunView,
  since: string,
  now: SimTime,
): string {
  const [assertion] = expectation.assertions
  if (assertion === undefined) return 'it happened'
  if (!isHistoryAssertion(assertion)) return describeCurrent(assertion, view, since)
  return assertion.kind === 'journal' || assertion.kind === 'event'
    ? `${describeHistoryMatch(assertion, view)} at ${formatTimeMs(now)}`
    : describeHistoryMatch(assertion, view)
}

/**
 * Describes the actual state for the first failing assertion, with its start time where relevant.
 */
function describeFailure(tracked: TrackedExpectation, view: RunView, since?: string): string {
  const { assertions } = tracked.expectation
  const position = assertions.findIndex(
    (assertion, index) => !holds(assertion, tracked.counts[index] ?? 0, view),
  )
  const assertion = assertions[position]
  if (assertion === undefined) return 'it held only at other times'
  const counted = tracked.counts[position] ?? 0
  return isHistoryAssertion(assertion)
    ? describeHistoryMismatch(assertion, counted, view)
    : describeCurrent(assertion, view, since)
}

function describeCurrent(
  assertion: Exclude<Assertion, HistoryAssertion>,
  view: RunView,
  since?: string,
): string {
  switch (assertion.kind) {
    case 'violated': {
      const violation = view.violations().find(({ invariant }) => invariant === assertion.invariant)
      return violation?.message ?? `${assertion.invariant} was not violated`
    }
    case 'holds':
      return (
        view.violations().find(({ invariant }) => invariant === assertion.invariant)?.message ?? ''
      )
    case 'diagnosed': {
      const diagnoses = view.diagnoses()
      if (diagnoses === null) return NOT_RETAINED
      const names = diagnoses.map(({ name, machines }) => `${name} on ${machines.join(', ')}`)
      return names.length === 0 ? 'there was no diagnosis' : names.join(', ')
    }
    case 'linearizable':
      return formatLinearizability(checkRunLinearizability(view))
    default:
      return describeActualState(assertion, view, since)
  }
}

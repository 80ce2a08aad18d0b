import type { Violation } from '../../../analysis/invariants/invariant.ts'
import type { LinearizabilityResult } from '../../../analysis/linearizability/v2-checker.ts'
import type { Assertion, Timing } from '../../scenario/scenario.ts'
import { type HistoryAssertion, isHistoryAssertion } from '../../scenario/timing.ts'
import { findDiagnoses } from '../diagnoses/diagnoses.ts'
import type { Aliases, RunView } from '../run-view.ts'
import { type Observation, observeHistory } from './actual.ts'
import { bindMachines } from './bind-machines.ts'
import { type History, matchesRequest } from './history.ts'
import { formatLinearizability } from './linearizable.ts'
import { findOutageFailure } from './outage.ts'
import { evaluateStateAssertion, isObservable, observeState, valueOn } from './state.ts'
import { matchesOutput } from './text.ts'

/** The inputs to one evaluation of an expectation's assertions. */
export interface Evaluation {
  readonly view: RunView
  readonly timing: Timing
  readonly aliases: Aliases
  /** Checks the client history, at most once per evaluation. */
  readonly linearizability: () => LinearizabilityResult
}

export function assertionHolds(
  assertion: Assertion,
  history: History,
  evaluation: Evaluation,
): boolean {
  const { timing } = evaluation
  const { count } = history
  if (assertion.kind === 'command' || assertion.kind === 'response')
    return matchesRequest(assertion, history, timing.from ?? 0)
  if (assertion.kind === 'event' && assertion.count !== null) {
    // The count can grow by more than one between two evaluations. `never` therefore also fails if
    // the count has passed the forbidden value.
    return timing.kind === 'never' ? count >= assertion.count : count === assertion.count
  }
  if (isHistoryAssertion(assertion)) return count > 0
  return holdsNow(bindToDecidingMachine(assertion, evaluation), evaluation)
}

type CurrentAssertion = Exclude<Assertion, HistoryAssertion>

/**
 * Binds an assertion about several machines, such as `on: followers`, to the machine that decides
 * the result. The assertion must hold on all of the machines, or under `never` on none, so any
 * machine that breaks this rule decides.
 */
function bindToDecidingMachine(
  assertion: CurrentAssertion,
  evaluation: Evaluation,
): CurrentAssertion {
  const { view, aliases, timing } = evaluation
  const [first = assertion, ...others] = bindMachines(assertion, aliases, view)
  return others.find((bound) => holdsNow(bound, evaluation) === (timing.kind === 'never')) ?? first
}

/** Returns false if the assertion is about a member that is not running. */
export const canObserve = (assertion: Assertion, { aliases, view }: Evaluation): boolean =>
  isHistoryAssertion(assertion) ||
  bindMachines(assertion, aliases, view).some((bound) => isObservable(bound, view))

function holdsNow(assertion: CurrentAssertion, evaluation: Evaluation): boolean {
  const { view } = evaluation
  switch (assertion.kind) {
    case 'violated':
      return findViolation(assertion.invariant, evaluation) !== undefined
    case 'holds':
      return findViolation(assertion.invariant, evaluation) === undefined
    case 'diagnosed':
      return findDiagnoses(view).some(
        ({ name, machines }) =>
          name === assertion.name && (assertion.on === null || machines.includes(assertion.on)),
      )
    case 'outage':
      return findOutageFailure(assertion, view) === undefined
    case 'linearizable':
      // An inconclusive check satisfies neither `linearizable: true` nor `linearizable: false`.
      return (
        evaluation.linearizability().kind === (assertion.expected ? 'linearizable' : 'violated')
      )
    default:
      return evaluateStateAssertion(assertion, view)
  }
}

const findViolation = (name: string, { view, timing }: Evaluation): Violation | undefined =>
  view.violations().find(({ invariant, at }) => invariant === name && at >= (timing.from ?? 0))

/** Returns true if evaluating the assertion scans the whole trace. */
export const needsWholeTrace = ({ kind }: Assertion): boolean =>
  kind === 'diagnosed' || kind === 'linearizable' || kind === 'outage'

/**
 * Returns true if the assertion is evaluated only at the deadline. Either evaluating it is
 * expensive, or under `by` it could hold early and be false later, as an exact event count can.
 * @param awaitsKey True if the absence of a key counts only once the key has been present.
 */
export function waitsForDeadline(
  assertion: Assertion,
  timing: Timing,
  history: History,
  awaitsKey: boolean,
): boolean {
  if (needsWholeTrace(assertion)) return true
  if (timing.kind !== 'by') return false
  switch (assertion.kind) {
    case 'holds':
      return true
    case 'store':
      return awaitsKey && assertion.value === null && history.count === 0
    case 'event':
      return assertion.count !== null
    case 'command':
      return assertion.output !== null && matchesOutput(assertion.output, '')
    case 'response':
      return assertion.body !== null && matchesOutput(assertion.body, '')
    default:
      return false
  }
}

/** Returns true if the assertion is that a key is absent, and a running member has the key. */
export function isKeyStillPresent(assertion: Assertion, { aliases, view }: Evaluation): boolean {
  if (assertion.kind !== 'store' || assertion.value !== null) return false
  return bindMachines(assertion, aliases, view).some(
    (bound) => bound.kind === 'store' && valueOn(view, bound.on, bound.key) != null,
  )
}

/** Reported as the actual value when `retainEvents` has discarded the start of the trace. */
export const NOT_RETAINED =
  'the expectation cannot be checked, because the start of the trace was not retained'

/**
 * Describes the current actual value of whatever an assertion checks.
 * @param since Formatted time since which the state has held, for `always` and `never`.
 */
export function observeAssertion(
  unbound: Assertion,
  history: History,
  evaluation: Evaluation,
  since?: string,
): Observation {
  const { view } = evaluation
  if (isHistoryAssertion(unbound)) {
    return observeHistory(unbound, history, view, evaluation.aliases, evaluation.timing.from ?? 0)
  }
  const assertion = bindToDecidingMachine(unbound, evaluation)
  switch (assertion.kind) {
    case 'violated':
    case 'holds': {
      const message = findViolation(assertion.invariant, evaluation)?.message.replace(/\.$/, '')
      const outcome = message === undefined ? 'was not violated' : `was violated: ${message}`
      const received = `${message === undefined ? 'holds' : 'violated'}: "${assertion.invariant}"`
      return { actual: `${assertion.invariant} ${outcome}`, received }
    }
    case 'diagnosed': {
      if (!view.isTraceComplete) return { actual: NOT_RETAINED }
      const diagnoses = findDiagnoses(view)
      if (diagnoses.length === 0) return { actual: 'there was no diagnosis' }
      const found = diagnoses.map(({ name, machines }) => `${name} on ${machines.join(', ')}`)
      const values = { diagnosis: diagnoses.map(({ name }) => name) }
      return { actual: `etcdsim diagnosed ${found.join('; ')}`, values }
    }
    case 'outage':
      return findOutageFailure(assertion, view) ?? { actual: 'no outage was too long' }
    case 'linearizable': {
      const result = evaluation.linearizability()
      const linearizable = result.kind === 'unknown' ? 'unknown' : result.kind === 'linearizable'
      const prefix = result.kind === 'violated' ? 'the history is not linearizable: ' : ''
      return { actual: prefix + formatLinearizability(result), values: { linearizable } }
    }
    default:
      return observeState(assertion, view, since)
  }
}

import { REQUEST_EVENT_KINDS, requestIdOf } from '../../analysis/requests/outcome.ts'
import type { SimTime } from '../../base/time.ts'
import type { RunFailure } from '../../harness/run/failure.ts'
import { formatReproCommand, type Run } from '../../harness/run/run.ts'
import type { Execution } from './execute.ts'
import type { RunSpec } from './run-spec.ts'
import { sandboxOf } from './sandbox.ts'

/** The verdict on a run. */
export interface RunResult {
  /** `incomplete`: the run hit the page's event limit without having failed. */
  readonly outcome: Run['verdict']['kind'] | 'incomplete'
  /** Full sentences about the run as a whole, including its warnings. */
  readonly remarks: readonly string[]
  /** The failures, in time order. */
  readonly failures: readonly ShownFailure[]
  /** The assertions that hold, as written in the scenario. */
  readonly passed: readonly string[]
  /**
   * The command that reproduces the run, or null if the run would first have to be saved to a file.
   */
  readonly reproCommand: string | null
}

export interface ShownFailure extends RunFailure {
  /** Sequence number of the event at which to show the failure. */
  readonly seq: number
}

export function createRunResult(execution: Execution, spec: RunSpec): RunResult {
  const { run, isTruncated } = execution
  // A run that hit the event limit reports its pending assertions and steps as failed. Ignore those
  // failures.
  const decided = run.failures.filter(({ at }) => !isTruncated || at < run.end.at)
  const isIncomplete = isTruncated && decided.length === 0
  const { outcome, remarks } = isIncomplete ? INCOMPLETE : summarizeVerdict(run)
  return {
    outcome,
    remarks: [
      ...remarks,
      ...(decided.length === 0 || execution.simulation === null
        ? run.warnings
        : execution.simulation.warnings),
    ],
    failures: decided
      .map((failure) => ({ ...failure, seq: findFailingEvent(run, failure) }))
      .sort((a, b) => a.at - b.at),
    passed: run.expectations.flatMap(({ holds, expectation }) => (holds ? expectation.text : [])),
    reproCommand: findReproCommand(execution, spec),
  }
}

const summarizeVerdict = ({ verdict, failures }: Run) => ({
  outcome: verdict.kind,
  remarks: verdict.kind === 'passed' ? [] : verdict.reasons.slice(failures.length),
})

const INCOMPLETE = {
  outcome: 'incomplete',
  remarks: ['The run has too many events for the playground. Check the rest with etcdsim run.'],
} as const

/** Returns the violating event, the response that an assertion is about, or else the last event. */
function findFailingEvent(run: Run, { kind, name, at }: RunFailure): number {
  const violation = run.violations.find(
    ({ invariant }) => kind === 'invariant' && invariant === name,
  )
  if (violation !== undefined) return violation.seq
  const assertions =
    run.expectations.find(({ expectation }) => expectation.text === name)?.expectation.assertions ??
    []
  const requests = assertions.flatMap((assertion) => ('id' in assertion ? assertion.id : []))
  const isAboutRequests = requests.length > 0 && requests.length === assertions.length
  const response = [...(isAboutRequests ? run.trace.of(REQUEST_EVENT_KINDS) : [])].findLast(
    (recorded) => recorded.t <= at && requests.includes(requestIdOf(recorded) ?? ''),
  )
  return response?.seq ?? findLastEvent(run, at)
}

function findLastEvent({ trace }: Run, at: SimTime): number {
  let last = 0
  for (const { seq, t } of trace.unrepeated()) {
    if (t > at) break
    last = seq
  }
  return last
}

function findReproCommand({ run, saved }: Execution, spec: RunSpec): string | null {
  const { steps, edits, file, trace, bugs = [] } = spec
  if (saved !== null)
    return run.failures.some(({ kind }) => kind === 'test') ? null : saved.reproCommand
  const isOnlyInPage =
    steps.length > 0 ||
    trace !== undefined ||
    (file === undefined && Object.keys(edits).length > 0) ||
    sandboxOf(spec) !== undefined
  return isOnlyInPage ? null : formatReproCommand(run.scenario, run.seed, bugs)
}

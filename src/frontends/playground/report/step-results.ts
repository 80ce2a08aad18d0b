import { formatAction } from '../../../analysis/render/format-action.ts'
import {
  findClientOperations,
  type OperationState,
} from '../../../analysis/render/playback/client-operations.ts'
import type { RunPoint } from '../../../analysis/render/playback/frames.ts'
import {
  collectOutcomes,
  createRepetitionFilter,
  REQUEST_EVENT_KINDS,
} from '../../../analysis/requests/outcome.ts'
import type { RunFailure } from '../../../harness/engine/failure.ts'
import type { Run } from '../../../harness/run/run.ts'
import { isRequestAction } from '../../../world/actions/action-properties.ts'

/** A failure and its place in the run. */
type PlacedFailure = Pick<RunFailure, 'kind' | 'name'> & RunPoint

/** A step that ran, an assertion or a failure. */
export interface StepResult extends RunPoint {
  readonly name: string
  /** `applied` is a step that has no response, such as a fault. */
  readonly outcome: OperationState['kind'] | 'applied'
  /** A summary of the response. Empty if there is none. */
  readonly response: string
  /** The index in `RunResult.failures` of the failure that this row stands for, or null. */
  readonly failure: number | null
}

/**
 * Lists the steps, the assertions and the failures of a run in time order. A failure of a request
 * is in the row of that request, and any other failure has a row of its own.
 */
export function listStepResults(
  run: Run,
  failures: readonly PlacedFailure[],
): readonly StepResult[] {
  const steps = listSteps(run, failures)
  const assertions = run.expectations.flatMap(({ holds, at, expectation }): StepResult[] => {
    const point = { at: at ?? run.end.at, seq: null }
    const name = `expect ${expectation.text}`
    return holds ? [{ ...point, name, outcome: 'succeeded', response: '', failure: null }] : []
  })
  const others = failures.flatMap(({ kind, name, at, seq }, failure): StepResult[] => {
    if (steps.some((step) => step.failure === failure)) return []
    const label = `${kind === 'expectation' ? 'expect' : kind} ${name}`
    return [{ at, seq, name: label, outcome: 'failed', response: '', failure }]
  })
  return [...steps, ...assertions, ...others].sort((a, b) => a.at - b.at)
}

function listSteps({ trace }: Run, failures: readonly PlacedFailure[]): readonly StepResult[] {
  const all = [...trace.of(new Set([...REQUEST_EVENT_KINDS, 'action.applied']))]
  const isFolded = createRepetitionFilter(collectOutcomes(all))
  const events = all.filter((recorded) => !isFolded(recorded))
  const operations = new Map(findClientOperations(events, []).map((one) => [one.id, one]))
  return events.flatMap(({ t: at, seq, event }): StepResult[] => {
    if (event.kind !== 'action.applied') return []
    const { action } = event
    // These only choose the target or the time of the action that follows.
    if (action.kind === 'select' || action.kind === 'trigger') return []
    // The machines boot at the start without a step.
    if (action.kind === 'boot' && at === 0) return []
    const step = { at, seq, name: formatAction(action) }
    if (!isRequestAction(action))
      return [{ ...step, outcome: 'applied', response: '', failure: null }]
    const { kind: outcome = 'pending', text: response = '' } =
      operations.get(action.id)?.states.at(-1) ?? {}
    const failure = failures.findIndex(({ kind, name }) => kind === 'step' && name === action.id)
    return [
      failure < 0
        ? { ...step, outcome, response, failure: null }
        : { ...step, outcome: 'failed', response, failure },
    ]
  })
}

// Places each fault at each step of the cluster. This finds windows that are too narrow for random
// faults, but covers only the order of events that one seed gives.

import { throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { type Micros, seconds } from '../../base/time.ts'
import {
  createSteps,
  type FaultSpace,
  selectPeriod,
  startSteps,
  toPresentHost,
} from '../faults/space.ts'
import { waitForDiskStep } from './disk-steps.ts'
import { type DrawnFault, keepQuorum } from './keep-quorum.ts'

/** A step is a microsecond with one of these events. */
const STEP_KIND =
  /^raft\.(became-|voted|appended|truncated|applied|snapshot-restored)|^(http|server)\./

const DEFAULT_DURATION_US = seconds(10)

/** A fault, and the time of the step at which it starts. */
export interface FaultAtStep extends DrawnFault {
  readonly at: Micros
}

/** Returns the faults to try. They are shuffled, so that a limited search covers the whole run. */
export function listEveryStep(space: FaultSpace, seed: string | number): readonly FaultAtStep[] {
  const { points, diskSteps, from, maxDurationUs } = selectPeriod(space)
  const durationUs = maxDurationUs === Infinity ? DEFAULT_DURATION_US : maxDurationUs
  const faults = space.choices.flatMap((choice) => {
    const strengths = choice.spec.atStep ?? (space.options.kinds === undefined ? [] : [0.5])
    return strengths.map((strength) => ({
      ...choice,
      steps: createSteps(space, choice, strength, durationUs),
    }))
  })
  const times = new Set(
    points.flatMap(({ at, pattern }) => (STEP_KIND.test(pattern.kind) ? at + 1 : [])),
  )
  const all = [...times].flatMap((at) =>
    faults
      .filter(({ host }) => toPresentHost(space, host, at) === host)
      .flatMap((fault) =>
        keepQuorum(space, [{ ...fault, at, steps: startSteps({ at }, fault.steps) }]),
      ),
  )
  const halts = diskSteps.flatMap((taken) => {
    const { at, machine } = taken
    // A step of the scenario can write in its own microsecond, so the fault waits from the one before.
    const start = waitForDiskStep(diskSteps, taken, Math.max(from, at - 1), 1)
    return space.choices.flatMap((choice) =>
      (choice.host === machine ? (choice.spec.atDiskStep ?? []) : []).flatMap((strength) => {
        const steps = startSteps(start, createSteps(space, choice, strength, durationUs))
        return keepQuorum(space, [{ ...choice, at, steps }])
      }),
    )
  })
  return new Random(`every step ${seed}`).shuffle([...all, ...halts])
}

/**
 * Returns the faults to try after a first one.
 * @param faults Those at the steps of the run with `first`, from which `space` is taken too.
 */
export const selectSecondFaults = (
  space: FaultSpace,
  first: FaultAtStep,
  faults: readonly FaultAtStep[],
): readonly FaultAtStep[] =>
  faults.filter((next) => next.at > first.at && keepQuorum(space, [first, next]).includes(next))

export const throwNoSteps = (): never =>
  throwIssue({
    code: 'ENUMERATION_NO_STEPS',
    message:
      'There is nothing to try: the options allow no fault at any step or call in the given period.',
    hint: 'Choose a period in which etcd starts or handles a request, and a kind such as crash, or drop-response for an application. To keep the quorum, most faults need three members. If the scenario has properties or ends its discovery service, the period begins after the bootstrap unless you set `after`.',
  })

// Places each fault at each step of the cluster. This finds windows that are too narrow for random
// faults, but covers only the order of events that one seed gives.

import { Random } from '../../base/random.ts'
import { seconds } from '../../base/time.ts'
import { createSteps, type FaultSpace, selectPeriod, startSteps } from '../faults/space.ts'
import { type DrawnFault, keepQuorum } from './keep-quorum.ts'

/** A step is a microsecond with one of these events. */
const STEP_KIND =
  /^raft\.(became-|voted|appended|truncated|applied|snapshot-restored)|^(http|server)\./

const DEFAULT_DURATION_US = seconds(10)

/** Returns the faults to try. They are shuffled, so that a limited search covers the whole run. */
export function listEveryStep(space: FaultSpace, seed: string | number): readonly DrawnFault[] {
  const { points, maxDurationUs } = selectPeriod(space)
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
    faults.flatMap((fault) =>
      keepQuorum(space, [{ ...fault, steps: startSteps({ at }, fault.steps) }]),
    ),
  )
  return new Random(`every step ${seed}`).shuffle(all)
}

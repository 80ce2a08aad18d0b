import { Checker } from '../../../src/analysis/invariants/checker.ts'
import {
  type CheckerEvent,
  type Invariant,
  startGroup,
  toGroup,
  type Violation,
} from '../../../src/analysis/invariants/invariant.ts'

/** Returns the violations of one invariant, forking the checker at every event to test `clone`. */
export function violationsOf<S>(
  invariant: Invariant<S>,
  events: Iterable<CheckerEvent>,
): readonly Violation[] {
  let checker = new Checker([startGroup(toGroup(invariant))])
  for (const recorded of events) {
    const abandoned = checker
    checker = checker.fork()
    checker.emit(recorded)
    // Feed the original a different event. It must not affect the fork.
    abandoned.emit({ ...recorded, machine: 'other-machine' })
  }
  return checker.violations
}

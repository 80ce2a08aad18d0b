import { Checker } from '../../../src/analysis/invariants/checker.ts'
import {
  type Heard,
  type Invariant,
  startCheck,
  type Violation,
} from '../../../src/analysis/invariants/invariant.ts'

/** What one invariant finds in a run, also when it is forked after each event. */
export function violationsOf<S>(
  invariant: Invariant<S>,
  events: Iterable<Heard>,
): readonly Violation[] {
  let checker = new Checker([startCheck(invariant)])
  for (const recorded of events) {
    const abandoned = checker
    checker = checker.fork()
    checker.emit(recorded)
    // The one that was forked off goes another way, and must not disturb.
    abandoned.emit({ ...recorded, machine: 'somebody else' })
  }
  return checker.violations
}

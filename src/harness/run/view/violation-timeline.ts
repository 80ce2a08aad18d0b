import { type BrokenClaim, sayCourse } from '../../../analysis/render/violation-timeline.ts'
import type { Run } from '../run.ts'

/** What of a run was broken first, invariants before expectations; undefined when all held. */
function firstBroken(
  run: Pick<Run, 'violations' | 'expectations' | 'end'>,
): BrokenClaim | undefined {
  const [violation] = run.violations
  if (violation !== undefined) return violation
  const missed = run.expectations.find(({ holds }) => !holds)
  if (missed === undefined) return undefined
  const { expectation, found, data = {}, at } = missed
  const claim = `Expected { ${expectation.text} }, but ${found}.`
  return { claim, data, at: at ?? run.end.at, causes: [] }
}

/**
 * How it came to the first broken rule of a run, in five to nine sentences with their times. Empty when no
 * invariant is broken and the run is no storm: a story tells itself what it expects.
 */
export function howItCame(run: Run): readonly string[] {
  const isTold = run.violations.length > 0 || run.scenario.storm !== undefined
  const broken = isTold ? firstBroken(run) : undefined
  return broken === undefined || run.trace.first !== 1 ? [] : sayCourse(run.trace, broken)
}

import {
  formatViolationTimeline,
  type TimelineFailure,
} from '../../../analysis/render/violation-timeline.ts'
import type { Run } from '../run.ts'

/** Returns the run's first violation or, if there is none, its first failed expectation. */
function findFirstFailure(
  run: Pick<Run, 'violations' | 'expectations' | 'end'>,
): TimelineFailure | undefined {
  const [violation] = run.violations
  if (violation !== undefined) return violation
  const failed = run.expectations.find(({ holds }) => !holds)
  if (failed === undefined) return undefined
  const { expectation, actual, data = {}, at } = failed
  const message = `Expected { ${expectation.text} }, but ${actual}.`
  return { message, data, at: at ?? run.end.at, causes: [] }
}

/**
 * Explains a run's first failure in up to nine timestamped sentences. Returns an empty array if the
 * trace is incomplete, or if no invariant was violated and this is not a fuzz run: a hand-written
 * scenario's expectations explain themselves.
 */
export function explainFirstFailure(run: Run): readonly string[] {
  const shouldExplain = run.violations.length > 0 || run.scenario.fuzz !== undefined
  const failure = shouldExplain ? findFirstFailure(run) : undefined
  return failure === undefined || run.trace.first !== 1
    ? []
    : formatViolationTimeline(run.trace, failure)
}

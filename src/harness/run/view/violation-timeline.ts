import { buildTimeline, formatTimeline } from '../../../analysis/render/violation-timeline.ts'
import type { Run } from '../run.ts'

/**
 * Explains a run's first invariant violation, even an expected one, in timestamped
 * lines. Without a violation, explains the earliest failure instead. Returns an empty array if the
 * run has neither, or if no recorded event led to it.
 */
export function explainFirstFailure({ violations, failures, trace }: Run): readonly string[] {
  const [violation] = violations
  const isOnlyExpected = failures.length > 0 && failures.every(({ kind }) => kind !== 'invariant')
  if (violation !== undefined && !isOnlyExpected && trace.first === 1) {
    return formatTimeline(buildTimeline(trace, violation), violation)
  }
  const [first] = failures.toSorted((a, b) => a.at - b.at)
  return first === undefined || first.events.length === 0 ? [] : formatTimeline(first.events, first)
}

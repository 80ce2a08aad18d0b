import { buildTimeline, formatTimeline } from '../../../analysis/render/violation-timeline.ts'
import type { Run } from '../run.ts'

/**
 * Explains a run's first violation, even an expected one, or else its earliest failure, in up to
 * nine timestamped lines. Returns an empty array if there is neither or no event led to it.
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

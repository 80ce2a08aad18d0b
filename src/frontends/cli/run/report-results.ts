import type { Reporter, RunGroup } from '../reporters/reporter.ts'
import { hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { PlannedRun, RunPlan } from './plan.ts'

export interface FinishedRun {
  readonly run: PlannedRun
  readonly report: RunReport
}

interface ReportContext {
  readonly reporter: Reporter
  readonly limits: JobLimits
  /** Called for each run that is reported. */
  readonly onRun: (finished: FinishedRun) => void
}

/**
 * Passes finished runs to the reporter. Returns true if all had the expected outcome, and false if
 * any did not or if runs were planned but none ran. Groups without runs are never reported.
 */
export async function reportRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<FinishedRun>,
  { reporter, limits, onRun }: ReportContext,
): Promise<boolean> {
  let current: RunGroup | undefined
  let completed = 0
  let succeeded = true
  for await (const { run, report } of finished) {
    const group = groups[run.group]
    if (group !== undefined && group !== current) {
      if (current !== undefined) reporter.close?.(current)
      reporter.begin?.(group)
      current = group
    }
    reporter.add(report)
    onRun({ run, report })
    completed += 1
    if (hasExpectedOutcome(report)) continue
    succeeded = false
    limits.countFailure()
    if (limits.hasBailed) break
  }
  if (current !== undefined) reporter.close?.(current)
  reporter.end({ completed, stoppedEarly: completed < count })
  return succeeded && (completed > 0 || count === 0)
}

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
 * any did not or if runs were planned but none ran.
 */
export async function reportRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<FinishedRun>,
  { reporter, limits, onRun }: ReportContext,
): Promise<boolean> {
  const tracker = new GroupTracker(groups, reporter)
  let completed = 0
  let succeeded = true
  for await (const { run, report } of finished) {
    tracker.switchTo(run.group)
    reporter.add(report)
    onRun({ run, report })
    completed += 1
    if (hasExpectedOutcome(report)) continue
    succeeded = false
    limits.countFailure()
    if (limits.hasBailed) break
  }
  tracker.end()
  reporter.end({ completed, stoppedEarly: completed < count })
  return succeeded && (completed > 0 || count === 0)
}

/**
 * Calls the reporter's `begin` and `close` as the group changes. Groups without runs are never
 * reported.
 */
class GroupTracker {
  private readonly groups: readonly RunGroup[]
  private readonly reporter: Reporter
  private current: RunGroup | undefined

  constructor(groups: readonly RunGroup[], reporter: Reporter) {
    this.groups = groups
    this.reporter = reporter
  }

  switchTo(index: number): void {
    const next = this.groups[index]
    if (next === undefined || next === this.current) return
    this.end()
    this.current = next
    this.reporter.begin(next)
  }

  end(): void {
    if (this.current !== undefined) this.reporter.close(this.current)
    this.current = undefined
  }
}

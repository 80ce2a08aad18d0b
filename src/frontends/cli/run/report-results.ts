import type { Reporter, RunGroup } from '../reporters/reporter.ts'
import { hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { RunPlan } from './plan.ts'

/** A run's report, with the index of its group in the plan. */
export interface FinishedRun {
  readonly group: number
  readonly report: RunReport
}

/**
 * Passes finished runs to the reporter. Returns true if all had the expected outcome, and false if
 * any did not or if runs were planned but none ran.
 */
export async function reportRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<FinishedRun>,
  { reporter, limits }: { readonly reporter: Reporter; readonly limits: JobLimits },
): Promise<boolean> {
  const tracker = new GroupTracker(groups, reporter)
  let completed = 0
  let succeeded = true
  for await (const { group, report } of finished) {
    tracker.switchTo(group)
    reporter.add(report)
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

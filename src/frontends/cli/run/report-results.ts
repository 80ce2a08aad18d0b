import type { SearchTally } from '../../../harness/explore/search.ts'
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
  /** True for `fuzz`, whose faults must have an effect. */
  readonly isSearch: boolean
  readonly tally: SearchTally
  /** Writes to standard error. */
  readonly err: (text: string) => unknown
  /** Called for each run that is reported. */
  readonly onRun: (finished: FinishedRun) => void
}

/**
 * Passes finished runs to the reporter. Returns true if all had the expected outcome, and false if
 * any did not, if runs were planned but none ran, or if a search tested nothing. Groups
 * without runs are never reported.
 */
export async function reportRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<FinishedRun>,
  { reporter, limits, isSearch, tally, err, onRun }: ReportContext,
): Promise<boolean> {
  let current: RunGroup | undefined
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
    tally.add(report)
    if (hasExpectedOutcome(report)) continue
    succeeded = false
    limits.countFailure()
    if (limits.hasBailed) break
  }
  if (current !== undefined) reporter.close?.(current)
  const completed = tally.runs
  reporter.end({
    completed,
    stoppedEarly: completed < count,
    generatedFaults: isSearch ? tally.faults : undefined,
    situations: isSearch && completed > 1 ? tally.formatSituations() : [],
  })
  if (!succeeded || completed === 0) return succeeded && count === 0
  const problems = isSearch ? tally.listProblems() : []
  const warnings = isSearch ? [] : tally.describeIdleExtensions().map((text) => `warning: ${text}`)
  for (const line of [...problems, ...warnings]) err(`${line}\n`)
  return problems.length === 0
}

import { addFaultCounts, NO_FAULTS } from '../../../harness/run/evidence/faults.ts'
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
  /** Writes to standard error. */
  readonly err: (text: string) => unknown
  /** Called for each run that is reported. */
  readonly onRun: (finished: FinishedRun) => void
}

const IDLE_SEARCH =
  'The search failed, because none of its faults had an effect. Run more seeds, or give a scenario longer faults with --duration.'

/**
 * Passes finished runs to the reporter. Returns true if all had the expected outcome, and false if
 * any did not, if runs were planned but none ran, or if no fault of a search had an effect. Groups
 * without runs are never reported.
 */
export async function reportRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<FinishedRun>,
  { reporter, limits, isSearch, err, onRun }: ReportContext,
): Promise<boolean> {
  let current: RunGroup | undefined
  let completed = 0
  let succeeded = true
  let faults = NO_FAULTS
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
    faults = addFaultCounts(faults, report.generatedFaults ?? report.evidence?.faults.generated)
    if (hasExpectedOutcome(report)) continue
    succeeded = false
    limits.countFailure()
    if (limits.hasBailed) break
  }
  if (current !== undefined) reporter.close?.(current)
  reporter.end({
    completed,
    stoppedEarly: completed < count,
    generatedFaults: isSearch ? faults : undefined,
  })
  // Some seeds of the fuzzer plan no fault on purpose, and such a seed can be run alone.
  const isIdle = isSearch && faults.effective === 0 && (faults.applied > 0 || completed > 1)
  if (succeeded && isIdle) err(`${IDLE_SEARCH}\n`)
  return succeeded && !isIdle && (completed > 0 || count === 0)
}

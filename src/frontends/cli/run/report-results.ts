import type { SearchTally } from '../../../search/tally.ts'
import type { Reporter, RunGroup } from '../reporters/reporter.ts'
import { hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import type { PlannedRun, RunPlan } from './plan.ts'

export interface FinishedRun {
  readonly run: PlannedRun
  readonly report: RunReport
}

interface ReportContext {
  readonly reporter: Reporter
  /** The number of failures that ends the job. They are counted after `excuseIdleFaults`. */
  readonly bail: number | undefined
  readonly signal: AbortSignal
  /** True for `fuzz`, whose faults must have an effect. */
  readonly isSearch: boolean
  /** True for a shard, or one run that is repeated. Neither can tell what a whole search has tested. */
  readonly isPartial: boolean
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
  { reporter, bail, signal, isSearch, isPartial, tally, err, onRun }: ReportContext,
): Promise<boolean> {
  let current: RunGroup | undefined
  let failures = 0
  let problems: readonly string[] = []
  for await (const { run, report } of excuseIdleFaults(finished)) {
    const group = groups[run.group]
    if (group !== undefined && group !== current) {
      if (current !== undefined) reporter.close?.(current)
      reporter.begin?.(group)
      current = group
    }
    tally.add(report)
    if (!hasExpectedOutcome(report)) failures += 1
    const unmet = isSearch ? tally.listProblems() : tally.describeUnmetProperties()
    problems = isPartial || failures > 0 ? [] : unmet
    reporter.add(report, problems.length > 0)
    onRun({ run, report })
    if (failures === bail) break
  }
  if (current !== undefined) reporter.close?.(current)
  const completed = tally.runs
  reporter.end({
    completed,
    stoppedEarly: count === Infinity ? signal.aborted || completed === 0 : completed < count,
    problems,
    generatedFaults: isSearch ? tally.faults : undefined,
    coverage: isSearch && completed > 1 ? tally.formatCoverage() : [],
  })
  if (failures > 0 || completed === 0) return failures === 0 && count === 0
  const idle = [
    ...tally.describeIdleExtensions(),
    ...(isPartial ? tally.describeUnmetProperties() : []),
  ]
  const warnings = isSearch ? [] : idle.map((text) => `warning: ${text}`)
  for (const line of [...problems, ...warnings]) err(`${line}\n`)
  return problems.length === 0
}

/**
 * Passes the runs that `strict` failed only for idle faults, if each of those faults had an effect
 * with another seed. Such runs are held back until that is known.
 */
async function* excuseIdleFaults(finished: AsyncIterable<FinishedRun>): AsyncIterable<FinishedRun> {
  const held: FinishedRun[] = []
  /** For each group, the faults that have been idle in all of its runs so far. */
  const alwaysIdle = new Map<number, readonly string[]>()
  const listIdle = ({ warnings }: RunReport) =>
    warnings.flatMap(({ kind, subject }) => (kind === 'idle-fault' ? subject : []))
  const isOnlyIdle = ({ verdict, failures, reasons }: RunReport): boolean =>
    verdict === 'failed' &&
    failures.length === reasons.length &&
    failures.every(({ signature }) => signature === 'warning idle-fault')
  for await (const next of finished) {
    const { group } = next.run
    if (held[0]?.run.group !== group) yield* held.splice(0)
    const idle = listIdle(next.report).filter((one) => alwaysIdle.get(group)?.includes(one) ?? true)
    alwaysIdle.set(group, idle)
    held.push(next)
    if (idle.length > 0 && isOnlyIdle((held[0] ?? next).report)) continue
    for (const { run, report } of held.splice(0))
      yield {
        run,
        report: isOnlyIdle(report)
          ? { ...report, verdict: 'passed', failures: [], reasons: [] }
          : report,
      }
  }
  yield* held
}

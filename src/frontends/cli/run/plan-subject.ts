// The runs of a plan, as a subject of the search. Each is a task for the worker pool.

import { assertDefined } from '../../../base/assert.ts'
import { listCoveragePoints } from '../../../search/coverage.ts'
import type { Subject } from '../../../search/search.ts'
import type { ReportedRun } from '../report-search.ts'
import { failureKey, type RunReport } from '../reporters/run-report.ts'
import { TaskLostError, type TaskPool } from '../worker-pool.ts'
import type { PlannedRun, RunPlan, RunTask } from './plan.ts'
import type { ResumeFile } from './resume-file.ts'
import { createBareReport, type RunSettings, type TaskResult, toTask } from './run-task.ts'
import type { FailureShrinker } from './shrink-failures.ts'

type FinishedRun = ReportedRun & TaskResult & { readonly run: PlannedRun }

interface JobContext {
  readonly pool: TaskPool<RunTask, TaskResult>
  readonly settings: RunSettings
  /** Null without `--resume`. */
  readonly resumeFile: ResumeFile | null
  /** Null without `--shrink`. */
  readonly shrinker: FailureShrinker | null
  /** True for a shard, or one run that is repeated. Neither can tell what a whole search has tested. */
  readonly isPartial: boolean
}

export function createPlanSubject(
  plan: RunPlan,
  { pool, settings, resumeFile, shrinker, isPartial }: JobContext,
): Subject<PlannedRun, FinishedRun> {
  const points = [
    ...new Set(settings.scenarios.flatMap((one) => listCoveragePoints(one.fuzz ?? one))),
  ]

  /** A run whose worker exits is reported as crashed, unless the job was aborted. */
  async function execute(run: PlannedRun, signal: AbortSignal): Promise<TaskResult | undefined> {
    signal.addEventListener('abort', pool.close)
    try {
      const { unshrunk, ...report } = await pool.run(toTask(run, settings))
      resumeFile?.add(run, report)
      return { ...report, unshrunk }
    } catch (thrown) {
      if (!(thrown instanceof TaskLostError)) throw thrown
      if (signal.aborted) return undefined
      return {
        ...createBareReport(run, settings),
        verdict: 'crashed',
        reasons: [`No result for this run: ${thrown.message}.`],
      }
    }
  }

  return {
    listCases: plan.runs,
    async run(run, signal) {
      const result: TaskResult | undefined = resumeFile?.find(run) ?? (await execute(run, signal))
      if (result === undefined) return undefined
      const { unshrunk: _, ...report } = result
      const group = assertDefined(plan.groups[run.group], 'the run has a group')
      return { ...result, points, report, group, run }
    },
    revise: excuseIdleFaults,
    classify({ report }) {
      const { verdict, failures } = report
      // An expected failure, such as a known upstream bug, is shrunk only if the job is that single run.
      const isChosen = verdict === 'failed' || (plan.count === 1 && failures.length > 0)
      // A warning is about what a run lacks, so removing more of the run explains nothing.
      return shrinker && isChosen && failures[0]?.kind !== 'warning'
        ? failureKey(report)
        : undefined
    },
    shrink: async (failed, budget) => shrinker?.shrinkAndSave(failed.run, failed, budget),
    listProblems(tally) {
      if (isPartial || tally.runs === 0) return []
      return settings.search ? tally.listProblems() : tally.describeUnmetProperties()
    },
  }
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
    for (const one of held.splice(0)) {
      const passed = { verdict: 'passed', failures: [], reasons: [] } as const
      yield isOnlyIdle(one.report)
        ? { ...one, ...passed, report: { ...one.report, ...passed } }
        : one
    }
  }
  yield* held
}

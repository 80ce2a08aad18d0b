// The runs of a plan, as a subject of the search. Each is a task for the worker pool.

import { assertDefined } from '../../../base/assert.ts'
import { isUnshrinkable } from '../../../harness/engine/failure.ts'
import { listCoveragePoints } from '../../../search/coverage.ts'
import { excuseIdleFaults } from '../../../search/idle-faults.ts'
import type { Subject } from '../../../search/search.ts'
import type { ReportedRun } from '../report-search.ts'
import { failureKey } from '../reporters/run-report.ts'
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
  /** True if the job is not a search, and has a strict run. */
  readonly isStrict: boolean
  /** Why the job fails although none of its runs does. */
  readonly problemOfPass: string | undefined
}

export function createPlanSubject(
  plan: RunPlan,
  { pool, settings, resumeFile, shrinker, isPartial, isStrict, problemOfPass }: JobContext,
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
    revise: (finished) =>
      excuseIdleFaults(finished, {
        groupOf: ({ run }) => run.group,
        amend: (one, outcome) => ({ ...one, ...outcome, report: { ...one.report, ...outcome } }),
      }),
    classify({ report }) {
      const { verdict, failures } = report
      // An expected failure, such as a known upstream bug, is shrunk only if the job is that single run.
      const isChosen = verdict === 'failed' || (plan.count === 1 && failures.length > 0)
      return shrinker && isChosen && !failures.slice(0, 1).some(isUnshrinkable)
        ? failureKey(report)
        : undefined
    },
    shrink: async (failed, budget) => shrinker?.shrinkAndSave(failed.run, failed, budget),
    listProblems(tally) {
      if (problemOfPass && tally.runs > 0 && tally.failures === 0) return [problemOfPass]
      if (isPartial || tally.runs === 0) return []
      return settings.search ? tally.listProblems() : tally.listProblemsWithoutSearch(isStrict)
    },
  }
}

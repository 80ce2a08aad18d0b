import { type SearchLimits, search } from '../../../search/search.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { TaskLostError, type TaskPool } from '../worker-pool.ts'
import type { PlannedRun, RunPlan, RunTask } from './plan.ts'
import type { ProgressLogger } from './progress-logger.ts'
import type { FinishedRun } from './report-results.ts'
import type { ResumeFile } from './resume-file.ts'
import { createBareReport, type RunSettings, toTask } from './run-task.ts'

export interface JobContext {
  readonly pool: TaskPool<RunTask, RunReport>
  readonly settings: RunSettings
  readonly limits: SearchLimits<FinishedRun>
  readonly progress: ProgressLogger
  /** Null without `--resume`. */
  readonly resumeFile: ResumeFile | null
}

/**
 * Executes the runs of a plan until a job limit is reached, and yields their reports in plan order.
 * A run whose worker exits is reported as crashed.
 */
export function executePlan(
  plan: RunPlan,
  { pool, settings, limits, progress, resumeFile }: JobContext,
): AsyncGenerator<FinishedRun> {
  /** Returns undefined for a run that was abandoned because the job was aborted. */
  async function execute(run: PlannedRun, signal: AbortSignal): Promise<RunReport | undefined> {
    signal.addEventListener('abort', pool.close)
    try {
      const report = await pool.run(toTask(run, settings))
      resumeFile?.add(run, report)
      return report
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

  async function finish(run: PlannedRun, signal: AbortSignal): Promise<FinishedRun | undefined> {
    const report = resumeFile?.find(run) ?? (await execute(run, signal))
    if (report !== undefined) progress.recordRun()
    return report && { run, report }
  }

  return search(plan.runs(), finish, limits)
}

import type { RunReport } from '../reporters/run-report.ts'
import { TaskLostError, type TaskPool } from '../worker-pool.ts'
import type { JobLimits } from './limits.ts'
import type { PlannedRun, RunPlan, RunTask } from './plan.ts'
import type { ProgressLogger } from './progress-logger.ts'
import type { FinishedRun } from './report-results.ts'
import type { ResumeFile } from './resume-file.ts'
import { createBareReport, type RunSettings, toTask } from './run-task.ts'

export interface JobContext {
  readonly pool: TaskPool<RunTask, RunReport>
  /** The number of tasks that the pool runs at once. */
  readonly jobs: number
  readonly settings: RunSettings
  readonly limits: JobLimits
  readonly progress: ProgressLogger
  /** Null without `--resume`. */
  readonly resumeFile: ResumeFile | null
}

/**
 * Executes the runs of a plan until a job limit is reached, and yields their reports in plan order.
 * A run whose worker exits is reported as crashed.
 */
export async function* executePlan(
  plan: RunPlan,
  { pool, jobs, settings, limits, progress, resumeFile }: JobContext,
): AsyncGenerator<FinishedRun> {
  function* runsWithinLimits(): Generator<PlannedRun> {
    for (const run of plan.runs()) {
      if (limits.shouldStop && resumeFile?.find(run) === undefined) return
      yield run
    }
  }

  /** Returns undefined for a run that was abandoned because the job was aborted. */
  async function execute(run: PlannedRun): Promise<RunReport | undefined> {
    try {
      const report = await pool.run(toTask(run, settings))
      resumeFile?.add(run, report)
      return report
    } catch (thrown) {
      if (!(thrown instanceof TaskLostError)) throw thrown
      if (limits.isAborted) return undefined
      return {
        ...createBareReport(run, settings),
        verdict: 'crashed',
        reasons: [`No result for this run: ${thrown.message}.`],
      }
    }
  }

  const results = mapConcurrently(runsWithinLimits(), jobs, async (run) => {
    const report = resumeFile?.find(run) ?? (await execute(run))
    if (report !== undefined) progress.recordRun()
    return { run, report }
  })
  for await (const { run, report } of results) {
    if (report !== undefined) yield { run, report }
  }
}

/**
 * Maps `items` through `work` with at most `jobs` calls in flight, and yields the results in input
 * order as they become available. Starts no further call once the consumer has stopped.
 */
async function* mapConcurrently<T, R>(
  items: Generator<T>,
  jobs: number,
  work: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = []
  const startNext = (): void => {
    const item = items.next()
    if (item.done === true) return
    const result = work(item.value)
    pending.push(result)
    // Start the next item as soon as any finishes, even if an earlier one is still running. An
    // error is thrown when its result is awaited below.
    result.then(startNext, () => undefined)
  }
  try {
    for (let job = 0; job < jobs; job += 1) startNext()
    for (let result = pending.shift(); result !== undefined; result = pending.shift()) {
      yield await result
    }
  } finally {
    items.return(undefined)
  }
}

// Implements `run --shrink`, which `fuzz` always enables. Shrinking starts when the reports are
// complete, takes one run of each kind of failure, and has one time limit for all of them, so that
// its cost does not depend on the number of failed runs. It writes to stderr, because its result
// depends on the speed of the computer and stdout may be a report.

import { join } from 'node:path'
import { SimError } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { DEFAULT_SHRINK_TIME_US } from '../../../harness/explore/search.ts'
import { quotePath, toPortablePath } from '../../files/platform.ts'
import { failureKey, formatRunName } from '../reporters/run-report.ts'
import type { Terminal } from '../terminal.ts'
import { openTaskPool, type TaskKind, TaskLostError, type TaskPool } from '../worker-pool.ts'
import { formatExtensionArgs } from './extensions.ts'
import type { RunPlan } from './plan.ts'
import { LOG_INTERVAL_MS } from './progress-logger.ts'
import type { FinishedRun } from './report-results.ts'
import { createScenarioLookup, type RunSettings, toTask } from './run-task.ts'
import type { ShrinkTask } from './shrink-task.ts'
import { toFileName } from './trace-folder.ts'

export interface ShrinkOptions {
  /** Time limit for all failures together, in microseconds of real time. */
  readonly shrinkTime?: number
  /** The directory in which each shrunk scenario gets a subdirectory. */
  readonly output?: string
  readonly jobs?: number
}

/**
 * The maximum number of distinct failures to shrink. With more, each would get too small a share of
 * the time limit.
 */
const MAX_FAILURES = 3

/**
 * Each task shrinks one run and writes the resulting scenario. The task's result and progress
 * reports are short texts to print.
 */
export const SHRINK_TASKS: TaskKind<RunSettings, ShrinkTask, string, string> = {
  name: 'shrink',
  createHandler(settings) {
    const findScenario = createScenarioLookup(settings)
    return async (task, onProgress) => {
      // Import the shrinker on demand, because it loads the fuzzer, which most jobs do not need.
      const { shrinkToFile } = await import('./shrink-task.ts')
      return shrinkToFile(await findScenario(task), task, settings, onProgress)
    }
  },
}

/** Collects the distinct failures of a job, and shrinks the first few. */
export class FailureShrinker {
  private readonly plan: RunPlan
  private readonly settings: RunSettings
  private readonly options: ShrinkOptions
  private readonly terminal: Terminal
  /** The first run of each failure, by `failureKey`. */
  private readonly failures = new Map<string, FinishedRun>()
  private pool: TaskPool<ShrinkTask, string, string> | undefined
  private isStopped = false

  constructor(plan: RunPlan, settings: RunSettings, options: ShrinkOptions, terminal: Terminal) {
    this.plan = plan
    this.settings = settings
    this.options = options
    this.terminal = terminal
  }

  add(finished: FinishedRun): void {
    const { verdict, failures } = finished.report
    // Expected failures, such as known upstream bugs, are shrunk only if the job is that single
    // run: the user then evidently wants it shrunk.
    const isChosen = this.plan.count === 1 && failures.length > 0
    if (verdict !== 'failed' && !isChosen) return
    const key = failureKey(finished.report)
    if (!this.failures.has(key)) this.failures.set(key, finished)
  }

  async stop(): Promise<void> {
    this.isStopped = true
    await this.pool?.close()
  }

  /**
   * Shrinks the failures. A failure that cannot be shrunk is mentioned, and is not an error.
   * @throws {SimError} CLI_CANNOT_WRITE.
   */
  async run(): Promise<void> {
    const { terminal, failures } = this
    const { shrinkTime = DEFAULT_SHRINK_TIME_US, jobs = terminal.cores ?? 1 } = this.options
    const chosen = [...failures.values()].slice(0, MAX_FAILURES)
    if (chosen.length === 0 || shrinkTime === 0 || this.isStopped) return
    const subject =
      failures.size === 1
        ? 'the failure'
        : `${chosen.length} of ${failures.size} different failures`
    terminal.err(`Shrinking ${subject} for up to ${formatDuration(shrinkTime)}.\n`)
    const pool = openTaskPool(SHRINK_TASKS, this.settings, jobs, terminal)
    this.pool = pool
    const timeoutMs = shrinkTime / 1000 / Math.ceil(chosen.length / jobs)
    const folders = new Set<string>()
    const tasks = chosen.map(({ run, report }, index): ShrinkTask => {
      // Number the directory if its name is taken. Scenarios in different directories, and
      // different faults with one seed, can produce the same name.
      const name = toFileName(run.scenario, run.seed)
      const folder = folders.has(name) ? `${name}-${index + 1}` : name
      folders.add(folder)
      const path = toPortablePath(join(this.options.output ?? '.etcdsim', folder, 'shrunk.yaml'))
      const label = `${report.file}, ${formatRunName(report)}`
      return { ...toTask(run, this.settings), label, path, timeoutMs }
    })
    await Promise.all(tasks.map((task) => this.shrinkOne(pool, task))).finally(pool.close)
  }

  private async shrinkOne(pool: TaskPool<ShrinkTask, string, string>, task: ShrinkTask) {
    const { err, status, isErrTerminal, name } = this.terminal
    let loggedAt = Date.now()
    const showProgress = (progress: string): void => {
      status(`${task.label}: ${progress}`)
      if (isErrTerminal || Date.now() - loggedAt < LOG_INTERVAL_MS) return
      loggedAt = Date.now()
      err(`${task.label}: ${progress}\n`)
    }
    try {
      const result = await pool.run(task, showProgress).finally(() => status(''))
      const args = [quotePath(task.path), ...formatExtensionArgs(this.settings.extensions)]
      err(`${task.path}: ${result}.\n  Reproduce: ${name} run ${args.join(' ')}\n`)
    } catch (thrown) {
      if (!(thrown instanceof SimError || thrown instanceof TaskLostError)) throw thrown
      if (
        thrown instanceof SimError &&
        thrown.issues.some(({ code }) => code === 'CLI_CANNOT_WRITE')
      )
        throw thrown
      if (!this.isStopped) err(`${task.label} was not shrunk: ${thrown.message}\n`)
    }
  }
}

import { assertDefined } from '../../../base/assert.ts'
import { collectCoverage } from '../../../harness/explore/coverage.ts'
import { checkDeterminism } from '../../../harness/run/determinism-check.ts'
import { runScenario } from '../../../harness/run/run.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { createRunReport, hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import { loadScenarioSource } from '../scenario-files.ts'
import type { TaskHandler, TaskKind } from '../worker-pool.ts'
import { BaselineTraces } from './baseline-traces.ts'
import { TraceFolder } from './trace-folder.ts'

/** Settings shared by all runs of a job. */
export interface RunSettings {
  readonly scenarios: readonly Scenario[]
  readonly bugs: readonly string[]
  /** Run everything twice and compare the two runs. */
  readonly checkDeterminism: boolean
  readonly needsTraceHash: boolean
  readonly needsCoverage: boolean
  /** Directory to write traces to. */
  readonly trace: string | undefined
  readonly traceOn: 'all' | 'failed'
  /** Directory of traces to compare against. */
  readonly baseline: string | undefined
}

export interface RunTask {
  /** Index into `RunSettings.scenarios`. */
  readonly scenario: number
  readonly seed: string
}

export interface RunTaskResult {
  readonly report: RunReport
  /** The coverage points that the run reached. Empty unless `needsCoverage` is set. */
  readonly coverage: readonly string[]
}

/** Each task is one run of one scenario. */
export const RUN_TASKS: TaskKind<RunSettings, RunTask, RunTaskResult> = {
  name: 'run',
  createHandler,
}

/** @throws {SimError} if the directory of `--trace` or `--baseline` is unusable. */
function createHandler(settings: RunSettings): TaskHandler<RunTask, RunTaskResult> {
  const { scenarios, bugs, needsTraceHash, needsCoverage, traceOn } = settings
  const traces = settings.trace === undefined ? null : new TraceFolder(settings.trace)
  const baseline = settings.baseline === undefined ? null : new BaselineTraces(settings.baseline)
  const sources = scenarios.map(loadScenarioSource)
  return async (task) => {
    const source = await assertDefined(
      sources[task.scenario],
      'the task names a scenario of the job',
    )
    const options = { seed: task.seed, bugs }
    const startedAt = performance.now()
    const run = runScenario(source(task.seed), options)
    const seconds = (performance.now() - startedAt) / 1000
    const report = await createRunReport(run, {
      determinism: settings.checkDeterminism ? checkDeterminism(run, options) : null,
      comparison: baseline?.compare(run) ?? null,
      seconds,
      needsTraceHash,
    })
    if (traceOn === 'all' || !hasExpectedOutcome(report)) traces?.write(run)
    return { report, coverage: needsCoverage ? collectCoverage(run) : [] }
  }
}

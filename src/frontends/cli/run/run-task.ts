import { assertDefined } from '../../../base/assert.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { collectCoverage } from '../../../harness/explore/coverage.ts'
import { rethrowWithSeed, watchBugs } from '../../../harness/explore/search.ts'
import { checkDeterminism } from '../../../harness/run/determinism-check.ts'
import { formatReproCommand, runScenario } from '../../../harness/run/run.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { loadDiagnoserIfAsserted } from '../load-diagnosis.ts'
import { createRunReport, hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import { loadScenarioSource } from '../scenario-files.ts'
import type { TaskHandler, TaskKind } from '../worker-pool.ts'
import { BaselineTraces } from './baseline-traces.ts'
import { type ExtensionOptions, formatExtensionArgs, loadExtensions } from './extensions.ts'
import { FaultRunner, type FaultSettings, NO_FAULT_INJECTED } from './fault-runs.ts'
import type { PlannedRun, RunTask } from './plan.ts'
import { TraceFolder } from './trace-folder.ts'

/** Settings shared by all runs of a job. */
export interface RunSettings {
  readonly scenarios: readonly Scenario[]
  readonly bugs: readonly string[]
  /** The value of `--etcd-version`. It has already been applied to `scenarios`. */
  readonly etcdVersion: EtcdVersion | undefined
  readonly extensions: ExtensionOptions
  /** The faults that `fuzz FILE` adds. Undefined if the scenarios run as they are. */
  readonly faults: FaultSettings | undefined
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

export const toTask = (
  { scenario, group: _, ...rest }: PlannedRun,
  { scenarios }: RunSettings,
): RunTask => ({
  ...rest,
  scenario: scenarios.indexOf(scenario),
})

/**
 * Returns the fields of a report that are known before the run, with the verdict `passed` and empty
 * results.
 */
export function createBareReport(
  { scenario, seed, fault }: Omit<PlannedRun, 'group'>,
  { bugs, etcdVersion, extensions, faults }: RunSettings,
): RunReport {
  const extensionArgs = formatExtensionArgs(extensions)
  const args = [
    ...extensionArgs,
    ...(etcdVersion === undefined ? [] : ['--etcd-version', etcdVersion]),
    ...(faults?.args ?? []),
    // Select the single fault with `--shard`: if there are more shards than faults, shard N
    // consists of fault N alone.
    ...(fault === undefined ? [] : ['--every-step', '--shard', `${fault}/${MAX_SHARDS}`]),
  ]
  const command = formatReproCommand(scenario, seed, bugs, faults === undefined ? 'run' : 'fuzz')
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    bugs,
    etcdVersion,
    ...(extensionArgs.length === 0 ? {} : { extensions }),
    fault,
    verdict: 'passed',
    stats: null,
    reasons: [],
    failures: [],
    totals: null,
    evidence: null,
    warnings: [],
    details: [],
    diagnoses: [],
    comparison: null,
    reproCommand: [command, ...args].join(' '),
  }
}

/** The most shards that `--shard` accepts. A scenario has far fewer faults. */
const MAX_SHARDS = 999_999

/** Returns a function that gives the scenario of a task, as generated for its seed if necessary. */
export function createScenarioLookup({
  scenarios,
  bugs,
  extensions,
}: RunSettings): (task: RunTask) => Promise<Scenario> {
  const loaded = loadExtensions(extensions, bugs)
  const sources = scenarios.map(loadScenarioSource)
  return async ({ scenario, seed }) =>
    (await assertDefined(sources[scenario], 'the task names a scenario of the job'))(seed, loaded)
}

/** Each task is one run of one scenario. */
export const RUN_TASKS: TaskKind<RunSettings, RunTask, RunReport> = {
  name: 'run',
  createHandler,
}

/** @throws {SimError} if the directory of `--trace` or `--baseline` is unusable. */
function createHandler(settings: RunSettings): TaskHandler<RunTask, RunReport> {
  const { bugs, needsTraceHash, needsCoverage, traceOn } = settings
  const traces = settings.trace === undefined ? null : new TraceFolder(settings.trace)
  const baseline = settings.baseline === undefined ? null : new BaselineTraces(settings.baseline)
  const loaded = loadExtensions(settings.extensions, bugs)
  const watched = watchBugs(loaded.bugs)
  const extensions = { ...loaded, bugs: watched.bugs }
  const faults = settings.faults === undefined ? null : new FaultRunner(settings.faults, extensions)
  const findScenario = createScenarioLookup(settings)
  const runTask = async (task: RunTask): Promise<RunReport> => {
    const scenario = await findScenario(task)
    const bare = createBareReport({ ...task, scenario }, settings)
    const withFaults = await faults?.report(scenario, task)
    if (withFaults !== undefined) return { ...bare, ...withFaults }
    const diagnoser = await loadDiagnoserIfAsserted(scenario)
    const options = { ...extensions, diagnoser, seed: task.seed }
    const startedAt = performance.now()
    const run = runScenario(scenario, options)
    const seconds = (performance.now() - startedAt) / 1000
    const report = await createRunReport(run, bare, {
      determinism: settings.checkDeterminism ? checkDeterminism(run, options) : null,
      comparison: baseline?.compare(run) ?? null,
      seconds,
      needsTraceHash,
    })
    if (traceOn === 'all' || !hasExpectedOutcome(report)) traces?.write(run)
    const details = faults === null ? report.details : [...report.details, NO_FAULT_INJECTED]
    return { ...report, details, ...(needsCoverage ? { coverage: collectCoverage(run) } : {}) }
  }
  const hasCustomBugs = loaded.bugs.some((bug) => typeof bug !== 'string')
  return async (task) => {
    const report = await runTask(task).catch((thrown) => {
      const scenario = assertDefined(settings.scenarios[task.scenario], 'the task names a scenario')
      return rethrowWithSeed(thrown, createBareReport({ ...task, scenario }, settings), loaded)
    })
    return hasCustomBugs ? { ...report, idleBugs: watched.listIdleBugs() } : report
  }
}

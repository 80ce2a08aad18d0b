// `etcdsim run` and `etcdsim fuzz`.
//
// A job is all the runs of one command. plan.ts expands scenarios and seeds into chunks of runs.
// Chunks run either in this process (in-process.ts) or in workers (worker-pool.ts), which are child
// `etcdsim run` processes that print NDJSON. report-results.ts passes the results to the reporters
// in plan order, so the output does not depend on `--jobs`. The remaining files implement
// individual options, such as `--watch` and `--resume`.

import { resolve } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { formatFuzzName } from '../../../harness/fuzz/names.ts'
import type { Run } from '../../../harness/run/run.ts'
import type { FuzzOptions } from '../../../harness/scenario/scenario.ts'
import { packageVersion } from '../../../package.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { formatWarnings, renderIssues } from '../error-handler.ts'
import { type LoadedScenarios, openScenarios } from '../open-scenario.ts'
import { openReporters, type ReporterSpec } from '../reporters/open-reporter.ts'
import { hasExpectedOutcome } from '../reporters/run-report.ts'
import { builtinScenarioFiles } from '../scenario-files.ts'
import type { SeedRange } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { type FailedRuns, readFailedRuns } from './failed-runs.ts'
import { type RunSettings, runChunkInProcess } from './in-process.ts'
import { JobLimits } from './limits.ts'
import { planRuns, type RunPlan, type ScenarioRequest, type Shard } from './plan.ts'
import { ProgressLogger } from './progress-logger.ts'
import { type FinishedRun, reportRuns } from './report-results.ts'
import type { ResumeFile } from './resume-file.ts'
import { mapConcurrently, runChunkInWorker } from './worker-pool.ts'

export interface RunCommandOptions {
  readonly seed?: string
  readonly seeds?: SeedRange
  /** Number of worker processes; 1 runs everything in this process. Default: one per CPU core. */
  readonly jobs?: number
  readonly reporter?: readonly ReporterSpec[]
  /** Run everything twice and compare the two runs. */
  readonly checkDeterminism?: boolean
  /** Directory to write traces to. */
  readonly trace?: string
  readonly traceOn?: 'all' | 'failed'
  /** Directory of traces to compare against. */
  readonly baseline?: string
  readonly bug?: readonly string[]
  /** Also run the built-in scenarios. */
  readonly builtin?: boolean
  /** A JSON report whose failed runs are run again. */
  readonly failed?: string
  readonly shard?: Shard
  /** Stop after this many failures. */
  readonly bail?: number
  /** Start no new run after this many microseconds of real time. */
  readonly maxTime?: number
  /** File that records finished runs. Runs already recorded there are skipped. */
  readonly resume?: string
  /** Run again whenever an input file changes. */
  readonly watch?: boolean
  /** Rewrite failed expectations with the actual values. */
  readonly update?: boolean
  /** Set by the parent of a worker process, which prints warnings and progress itself. */
  readonly worker?: boolean
}

/** Implements `etcdsim run`: runs scenarios and reports whether each met its expectations. */
export async function runCommand(
  args: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (options.watch !== true) return runOnce(args, options, terminal)
  const { watchFiles } = await import('./watch.ts')
  return watchFiles(args, () => runOnce(args, options, terminal), terminal)
}

export interface FuzzCommandOptions
  extends Omit<RunCommandOptions, 'builtin' | 'failed' | 'watch' | 'update'> {
  readonly etcdVersion: FuzzOptions['etcdVersion']
  readonly allowQuorumLoss?: boolean
}

/** Implements `etcdsim fuzz`, which is `etcdsim run` on a generated scenario such as `fuzz:3.4`. */
export function fuzzCommand(
  { etcdVersion, allowQuorumLoss = false, ...options }: FuzzCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  return runOnce([formatFuzzName({ etcdVersion, allowQuorumLoss })], options, terminal)
}

async function runOnce(
  args: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (options.update === true) {
    const { updateExpectations } = await import('./update.ts')
    const { loaded, bugs } = await loadInputs(args, options)
    updateExpectations(loaded.scenarios, { seed: options.seed, bugs }, terminal)
  }
  const { requests, loaded, bugs } = await loadInputs(args, options)
  const isParent = options.worker !== true
  if (loaded.invalidFiles.length > 0) {
    terminal.err(renderIssues(loaded.invalidFiles.flatMap(({ issues }) => issues)))
  }
  if (isParent) terminal.err(formatWarnings(loaded.warnings))
  const { seed, seeds, shard, bail } = options
  const jobs = chooseJobCount(requests, options, terminal)
  const plan = planRuns(requests, {
    seed,
    seeds,
    jobs,
    shard,
    inRounds: options.maxTime !== undefined,
  })
  const limits = new JobLimits({
    ...(options.maxTime === undefined ? {} : { maxTimeMs: options.maxTime / 1000 }),
    ...(bail === undefined ? {} : { bail }),
  })
  const jobOptions = { ...options, bug: bugs }
  const useWorkers = jobs > 1 && (options.jobs !== undefined || plan.count >= MIN_RUNS_FOR_WORKERS)
  // Create the settings even if workers do the runs, so that invalid directories are rejected up
  // front.
  const settings = await createRunSettings(jobOptions, limits)
  if (isParent)
    settings.resumeFile?.addPlan(
      plan,
      loaded.invalidFiles.map(({ file }) => file),
    )
  const logsProgress = isParent && !terminal.isErrTerminal
  const write = logsProgress ? terminal.err : () => undefined
  const progress = new ProgressLogger({
    total: plan.count,
    write,
    now: Date.now,
    remainingMs: () => limits.remainingMs,
  })
  const reports = useWorkers
    ? runAllInWorkers(plan, jobs, jobOptions, { terminal, limits, progress })
    : runAllInProcess(plan, settings, progress)
  const reporter = openReporters(options.reporter ?? [], terminal, {
    count: plan.count,
    invalidFiles: loaded.invalidFiles,
    versions: { etcdsim: packageVersion(), node: process.versions.node },
    bugs,
  })
  void terminal.interrupted?.().then(() => limits.interrupt())
  const succeeded = await reportRuns(plan, reports, { reporter, limits })
  if (loaded.invalidFiles.length > 0) return 2
  return succeeded && !limits.isInterrupted ? 0 : 1
}

/** Fewer runs than this finish before worker processes have started. */
const MIN_RUNS_FOR_WORKERS = 8

interface JobInputs {
  readonly requests: readonly ScenarioRequest[]
  readonly loaded: LoadedScenarios
  readonly bugs: readonly string[]
}

const NO_FAILED_RUNS: FailedRuns = { runs: [], invalidFiles: [], bugs: [] }

async function loadInputs(args: readonly string[], options: RunCommandOptions): Promise<JobInputs> {
  const { bug: requestedBugs = [], builtin = false, failed } = options
  findBugs(requestedBugs)
  if (args.length === 0 && !builtin && failed === undefined) throwNoScenarios()
  const previous = failed === undefined ? NO_FAILED_RUNS : readFailedRuns(failed)
  const seedsByFile = new Map<string, string[]>()
  for (const { file, seed } of previous.runs) {
    seedsByFile.set(file, [...(seedsByFile.get(file) ?? []), seed])
  }
  const files = [...args, ...previous.invalidFiles, ...seedsByFile.keys()]
  const loaded = await openScenarios(files, builtin ? builtinScenarioFiles() : [])
  rejectReportsOverInputs(options.reporter ?? [], loaded)
  const requests = loaded.scenarios.flatMap((scenario): readonly ScenarioRequest[] => {
    const seeds = seedsByFile.get(scenario.file ?? '')
    return seeds === undefined ? [{ scenario }] : seeds.map((seed) => ({ scenario, seed }))
  })
  return { requests, loaded, bugs: [...new Set([...requestedBugs, ...previous.bugs])] }
}

function rejectReportsOverInputs(
  reporters: readonly ReporterSpec[],
  { scenarios, invalidFiles }: LoadedScenarios,
): void {
  const inputs = [...scenarios, ...invalidFiles].flatMap(({ file }) => (file ? resolve(file) : []))
  for (const { name, file } of reporters) {
    if (!file || !inputs.includes(resolve(file))) continue
    throwIssue({
      code: 'CLI_FILE_EXISTS',
      message: `The ${name} report would overwrite the scenario "${file}".`,
      hint: 'Choose another file for --reporter.',
    })
  }
}

function throwNoScenarios(): never {
  return throwIssue({
    code: 'CLI_NO_FILES',
    message: 'No scenarios to run.',
    hint: 'Pass files or directories, as in `run scenarios`, or use --builtin or --failed.',
  })
}

/**
 * Returns the number of processes to use. Scenarios with the same name in different directories
 * must be traced by a single process, which can give their trace files distinct names.
 */
function chooseJobCount(
  requests: readonly ScenarioRequest[],
  { jobs, trace }: RunCommandOptions,
  { selfCommand, cores = 1 }: Terminal,
): number {
  const files = new Map(requests.map(({ scenario }) => [scenario.file, scenario.name]))
  const hasNameClash = trace !== undefined && new Set(files.values()).size < files.size
  return selfCommand === undefined || hasNameClash ? 1 : (jobs ?? cores)
}

async function createRunSettings(
  options: RunCommandOptions,
  limits: JobLimits,
): Promise<RunSettings> {
  const { bug: bugs = [], checkDeterminism = false, reporter = [] } = options
  return {
    bugs,
    checkDeterminism,
    limits,
    needsTraceHash: reporter.some(({ name }) => /json|junit/.test(name)),
    resumeFile: await openResumeFile(options, bugs),
    writeTrace: await createTraceWriter(options),
    compare: await createComparer(options.baseline),
  }
}

async function* runAllInProcess(
  { chunks }: RunPlan,
  settings: RunSettings,
  progress: ProgressLogger,
): AsyncGenerator<readonly FinishedRun[]> {
  for (const chunk of chunks) {
    for await (const run of runChunkInProcess(chunk, settings)) {
      progress.recordRun()
      yield [run]
    }
  }
}

interface JobContext {
  readonly terminal: Terminal
  readonly limits: JobLimits
  readonly progress: ProgressLogger
}

function runAllInWorkers(
  { chunks }: RunPlan,
  jobs: number,
  options: RunCommandOptions,
  { terminal, limits, progress }: JobContext,
): AsyncIterable<readonly FinishedRun[]> {
  const { bug: bugs = [], checkDeterminism = false, trace, traceOn, baseline, resume } = options
  const { selfCommand = [], err } = terminal
  const sharedArgs = [
    ...bugs.flatMap((bug) => ['--bug', bug]),
    ...(checkDeterminism ? ['--check-determinism'] : []),
    ...(trace === undefined ? [] : ['--trace', trace]),
    ...(traceOn === undefined ? [] : ['--trace-on', traceOn]),
    ...(baseline === undefined ? [] : ['--baseline', baseline]),
    ...(resume === undefined ? [] : ['--resume', resume]),
  ]
  return mapConcurrently(chunks, jobs, async (chunk) => {
    const reports = await runChunkInWorker(chunk, {
      selfCommand,
      sharedArgs,
      bugs,
      err,
      limits,
      progress,
    })
    // A worker reports its runs in order, but may stop before the last ones.
    return [...chunk.runs()].flatMap(({ group }, index) => {
      const report = reports[index]
      return report === undefined ? [] : [{ group, report }]
    })
  })
}

async function openResumeFile(
  { resume, checkDeterminism = false, worker = false }: RunCommandOptions,
  bugs: readonly string[],
): Promise<ResumeFile | null> {
  if (resume === undefined) return null
  const { ResumeFile } = await import('./resume-file.ts')
  return new ResumeFile(resume, { bugs, checkDeterminism, isWorker: worker })
}

async function createTraceWriter({
  trace,
  traceOn = 'all',
}: RunCommandOptions): Promise<RunSettings['writeTrace']> {
  if (trace === undefined) return () => undefined
  const { TraceFolder } = await import('./trace-folder.ts')
  const traces = new TraceFolder(trace)
  return (run, report) => {
    if (traceOn === 'all' || !hasExpectedOutcome(report)) traces.write(run)
  }
}

async function createComparer(folder: string | undefined): Promise<RunSettings['compare']> {
  if (folder === undefined) return () => null
  const { BaselineTraces } = await import('./baseline-traces.ts')
  const baseline = new BaselineTraces(folder)
  return (run: Run) => baseline.compare(run)
}

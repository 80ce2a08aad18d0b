// `etcdsim run`, on which `etcdsim fuzz` (fuzz-command.ts) is built.
//
// A job is all the runs of one command. plan.ts expands scenarios and seeds into runs, and
// plan-subject.ts submits each run as a task (run-task.ts) to the worker pool. The search's driver
// passes the results to the reporters in plan order, so the output does not depend on `--jobs`. The
// remaining files implement individual options, such as `--watch`, `--resume` and `--shrink`.

import { throwIssue } from '../../../base/errors.ts'
import { describeOtherRelease } from '../../../base/release.ts'
import type { Micros } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { isStrictRun } from '../../../harness/verdict/verdict.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { formatSkipped, formatWarnings, renderIssues } from '../error-handler.ts'
import { type LoadedScenarios, openScenarios } from '../open-scenario.ts'
import { probeSkipped } from '../probe-skipped.ts'
import { reportSearch } from '../report-search.ts'
import { listReportFiles, openReporters, type ReporterSpec } from '../reporters/open-reporter.ts'
import { builtinScenarioFiles } from '../scenario-files.ts'
import { iterateSeeds, type SeedRange } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { openTaskPool } from '../worker-pool.ts'
import { FileGuard } from '../write-file.ts'
import { type ExtensionOptions, listModuleFiles, loadExtensions } from './extensions.ts'
import { describeLostFailures, type FailedRuns, readFailedRuns } from './failed-runs.ts'
import { planRuns, type RunPlan, type ScenarioRequest, type Shard } from './plan.ts'
import { createPlanSubject } from './plan-subject.ts'
import { ResumeFile, toResumeOutput } from './resume-file.ts'
import { RUN_TASKS, type RunSettings, type SearchSettings } from './run-task.ts'
import type { ShrinkOptions } from './shrink-failures.ts'
import { createTraceDirectory, toSafeName } from './trace-folder.ts'

export interface RunCommandOptions extends ShrinkOptions, ExtensionOptions {
  /** Simulate this version instead of each scenario's own. */
  readonly etcdVersion?: EtcdVersion | undefined
  readonly seed?: string
  readonly seeds?: SeedRange
  /** Number of worker processes; 1 runs everything in this process. Default: one per CPU core. */
  readonly jobs?: number
  readonly reporter?: readonly ReporterSpec[]
  /** Print every failure, the fixes and the invariants that had nothing to check. */
  readonly verbose?: boolean
  /** Run everything twice and compare the two runs. */
  readonly checkDeterminism?: boolean
  /** Directory to write traces to. */
  readonly trace?: string
  readonly traceOn?: 'all' | 'failed'
  readonly bug?: readonly string[]
  /** Also run the built-in scenarios. */
  readonly builtin?: boolean
  /** A JSON report whose failed runs are run again. */
  readonly failed?: string
  readonly shard?: Shard
  /** Stop after this many failures. */
  readonly bail?: number
  /** Start no new run after this much real time. */
  readonly maxTime?: Micros
  /** File that records finished runs. Runs already recorded there are skipped. */
  readonly resume?: string
  /** Run again whenever an input file changes. */
  readonly watch?: boolean
  /** Rewrite failed expectations with the actual values. */
  readonly update?: boolean
  /** Shrink the failures after the last run. */
  readonly shrink?: boolean
  /** Set by `fuzz`. */
  readonly search?: SearchSettings
  /** With `--every-step`, the maximum number of faults to try. */
  readonly runs?: number
}

/** Implements `etcdsim run`: runs scenarios and reports whether each met its expectations. */
export async function runCommand(
  args: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (options.watch !== true) return runOnce(args, options, terminal)
  const { watchFiles } = await import('./watch.ts')
  const runAgain = () => runOnce(args, options, { ...terminal, files: new FileGuard() })
  return watchFiles(args, runAgain, terminal)
}

async function runOnce(
  args: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  let inputs = await loadInputs(args, options, terminal.name)
  claimOutputs(inputs, options, terminal)
  if (options.update === true) {
    const { updateExpectations } = await import('./update.ts')
    const { loaded, bugs } = inputs
    await updateExpectations(loaded.scenarios, { seed: options.seed, bugs }, terminal)
    inputs = await loadInputs(args, options, terminal.name)
  }
  const { loaded, bugs } = inputs
  if (loaded.invalidFiles.length > 0) {
    terminal.err(renderIssues(loaded.invalidFiles.flatMap(({ issues }) => issues)))
  }
  terminal.err(formatWarnings(loaded.warnings) + formatSkipped(loaded.skipped))
  const { previous } = inputs
  const foreign = describeOtherRelease(`"${options.failed}"`, previous.release, packageVersion())
  if (foreign !== undefined) terminal.err(`warning: ${foreign}\n`)
  if (previous.stoppedEarly)
    terminal.err(
      `warning: "${options.failed}" is incomplete. The runs that it lacks are not run.\n`,
    )
  const { seed, seeds, shard, bail, maxTime, search } = options
  const isSearch = search !== undefined
  const settings = createRunSettings(inputs, options, terminal)
  const interruption = new AbortController()
  const { signal } = interruption
  void terminal.interrupted?.().then(() => interruption.abort())
  const requests =
    search?.strategy === 'every-step'
      ? await requestEveryStep(settings, options)
      : inputs.requests.map((request) => limitIfNotSimulated(request, settings, options))
  const plan = planRuns(requests, { seed, seeds, shard, isSearch, inRounds: maxTime !== undefined })
  const resumeFile = options.resume === undefined ? null : new ResumeFile(options.resume, settings)
  terminal.err(resumeFile?.describeOtherReleases() ?? '')
  const jobs = chooseJobCount(plan, settings, options.jobs, terminal)
  const pool = openTaskPool(RUN_TASKS, settings, jobs, terminal)
  resumeFile?.addPlan(
    plan,
    loaded.invalidFiles.map(({ file }) => file),
  )
  const reporter = openReporters(options.reporter ?? [], terminal, {
    count: plan.count,
    invalidFiles: loaded.invalidFiles,
    versions: { etcdsim: packageVersion(), node: process.versions.node },
    bugs,
    etcdVersion: settings.etcdVersion,
    isVerbose: options.verbose === true,
  })
  const shrinker =
    options.shrink === true && options.shrinkTime !== 0
      ? new (await import('./shrink-failures.ts')).FailureShrinker(
          settings,
          terminal,
          options.output,
        )
      : null
  // A single run only warns of an unmet `sometimes`, and `strict` makes that warning a failure.
  const isStrict =
    !isSearch &&
    settings.scenarios.some((scenario) => isStrictRun({ options: settings.extensions, scenario }))
  const isPartial =
    (shard?.total ?? 1) > 1 || (seeds === undefined && plan.count === 1 && !isStrict)
  const subject = createPlanSubject(plan, {
    pool,
    settings,
    resumeFile,
    shrinker,
    isPartial,
    isStrict,
    problemOfPass: describeLostFailures(previous, terminal.name),
  })
  const { tally, hasPassed } = await reportSearch(subject, {
    count: plan.count,
    jobs,
    bail,
    signal,
    maxTimeUs: maxTime,
    shrinkTimeUs: options.shrinkTime,
    log: terminal.err,
    showsProgress: terminal.isErrTerminal,
    reporter,
    isShard: (shard?.total ?? 1) > 1,
    formatCoverage: search && ((all) => (all.runs > 1 ? all.formatCoverage() : [])),
  }).finally(pool.close)
  // Warn of unused bugs and invariants, and of unmet properties, unless they have failed the job.
  const idle = !isSearch && (isPartial || !isStrict) ? tally.describeIdleExtensions() : []
  const unmet = !isSearch && isPartial ? tally.describeUnmetProperties() : []
  for (const text of [...idle, ...unmet]) terminal.err(`warning: ${text}\n`)
  if (pool.hasExhaustedHeap()) return 3
  if (loaded.invalidFiles.length > 0) return 2
  return hasPassed ? 0 : 1
}

/** A search of a scenario that skips something which it has not accepted fails once, and not for each seed. */
function limitIfNotSimulated(
  request: ScenarioRequest,
  { search }: RunSettings,
  { seeds }: RunCommandOptions,
): ScenarioRequest {
  const { scenario } = request
  const [seed, another] = seeds === undefined ? [] : iterateSeeds(seeds)
  if (!search || scenario.fuzz || request.seed || !seed || !another) return request
  // Injected bugs change no setting, and those of a module are not known here.
  const skipped = probeSkipped({ ...scenario, seed, bugs: [] })
  return skipped?.listFailures(0, true).length ? { scenario, seed } : request
}

/**
 * Runs each scenario with each seed, to count its faults.
 * @throws {SimError} ENUMERATION_NO_STEPS.
 */
async function requestEveryStep(
  settings: RunSettings,
  { seed: only, seeds, runs = Infinity }: RunCommandOptions,
): Promise<readonly ScenarioRequest[]> {
  const cases = new (await import('./cases.ts')).JobCases(settings)
  const extensions = loadExtensions(settings.extensions, settings.bugs)
  const requests: ScenarioRequest[] = []
  for (const scenario of settings.scenarios) {
    for (const seed of seeds === undefined ? [only ?? scenario.seed] : iterateSeeds(seeds)) {
      const { count } = cases.open(scenario, seed, extensions)
      requests.push({
        scenario,
        seed,
        faultCount: Math.min(count, runs),
        untried: Math.max(0, count - runs),
      })
    }
  }
  return requests
}

/** Fewer runs than this finish before worker processes have started. */
const MIN_RUNS_FOR_WORKERS = 8

interface JobInputs {
  readonly requests: readonly ScenarioRequest[]
  readonly loaded: LoadedScenarios
  readonly bugs: readonly string[]
  readonly etcdVersion: EtcdVersion | undefined
  readonly extensions: ExtensionOptions
  /** The report of `--failed`, or an empty one. */
  readonly previous: FailedRuns
}

const NO_FAILED_RUNS: FailedRuns = {
  runs: [],
  invalidFiles: [],
  bugs: [],
  release: packageVersion(),
  seedCount: 0,
}

async function loadInputs(
  args: readonly string[],
  options: RunCommandOptions,
  program: string,
): Promise<JobInputs> {
  const { bug: requestedBugs = [], builtin = false, failed } = options
  findBugs(requestedBugs)
  if (args.length === 0 && !builtin && failed === undefined) throwNoScenarios()
  const previous = failed === undefined ? NO_FAILED_RUNS : readFailedRuns(failed)
  const files = [
    ...args,
    ...previous.invalidFiles,
    ...new Set(previous.runs.map(({ file }) => file)),
  ]
  const { etcdVersion = previous.etcdVersion } = options
  const { module, failOnKnownBugs, strict } = { ...previous.extensions, ...options }
  const bugs = [...new Set([...requestedBugs, ...previous.bugs])]
  const extensions = { module, failOnKnownBugs, strict }
  // An invalid module is reported before any worker starts.
  const supplied = loadExtensions(extensions, bugs)
  const loaded = await openScenarios(files, builtin ? builtinScenarioFiles() : [], etcdVersion, {
    ...supplied,
    program,
  })
  const requests = loaded.scenarios.flatMap((scenario): readonly ScenarioRequest[] => {
    const failed = previous.runs.filter(({ file }) => file === scenario.file)
    // A failure on a version that is no longer listed is repeated on those that are.
    const others = scenario.listedVersions?.filter((one) => one !== scenario.etcdVersion) ?? []
    const own = failed.filter((run) => !others.some((one) => one === run.etcdVersion))
    const seeds = [...new Set(own.map(({ seed }) => seed))]
    return failed.length === 0 ? [{ scenario }] : seeds.map((seed) => ({ scenario, seed }))
  })
  return { requests, loaded, bugs, etcdVersion, extensions, previous }
}

/** @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_CANNOT_WRITE. */
function claimOutputs(
  { loaded, extensions }: JobInputs,
  { failed, reporter = [], resume, trace }: RunCommandOptions,
  { files, env }: Terminal,
): void {
  for (const path of [...loaded.paths, ...listModuleFiles(extensions.module)]) files.addInput(path)
  if (failed !== undefined) files.addInput(failed)
  if (trace !== undefined) createTraceDirectory(trace)
  files.claim([
    ...listReportFiles(reporter, env),
    ...(resume === undefined ? [] : [toResumeOutput(resume)]),
  ])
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
  { count }: RunPlan,
  { scenarios, trace }: RunSettings,
  requested: number | undefined,
  { cores = 1 }: Terminal,
): number {
  const files = new Map(
    scenarios.map(({ file, name }) => [`${file} ${name}`, toSafeName(name).toLowerCase()]),
  )
  const hasNameClash = trace !== undefined && new Set(files.values()).size < files.size
  if (hasNameClash) return 1
  return requested ?? (count < MIN_RUNS_FOR_WORKERS ? 1 : cores)
}

function createRunSettings(
  { loaded: { scenarios }, bugs, etcdVersion, extensions }: JobInputs,
  options: RunCommandOptions,
  { files }: Terminal,
): RunSettings {
  const { checkDeterminism = false, reporter = [], trace, traceOn = 'all' } = options
  return {
    scenarios,
    bugs,
    etcdVersion,
    extensions,
    search: options.search,
    checkDeterminism,
    needsTraceHash: reporter.some(({ name }) => /json|junit/.test(name)),
    needsCoverage: options.resume !== undefined || options.search !== undefined,
    trace,
    traceOn,
    fileUses: files.uses,
  }
}

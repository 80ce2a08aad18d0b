import { throwIssue } from '../../../base/errors.ts'
import type { Run } from '../../../harness/run/run.ts'
import { packageVersion } from '../../../package.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { renderIssues, sayWarnings } from '../error-handler.ts'
import { type OpenedFiles, openScenarios } from '../open-scenario.ts'
import { openReporters, type ReporterWish } from '../reporters/open-reporter.ts'
import { isFine } from '../reporters/run-report.ts'
import { packagedFiles } from '../scenario-files.ts'
import type { SeedSpan } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { type FailedRuns, failedRuns } from './failed-runs.ts'
import { type HowToRun, runHere } from './in-process.ts'
import { JobLimits } from './limits.ts'
import { planRuns, type RunPlan, type Shard, type WantedScenario } from './plan.ts'
import { ProgressLines } from './progress-lines.ts'
import { type FinishedRun, tellRuns } from './report-results.ts'
import type { Ledger } from './resume-file.ts'
import { inOrder, runElsewhere } from './worker-pool.ts'

/** What `etcdsim run` was asked. */
export interface RunCommandOptions {
  readonly seed?: string
  readonly seeds?: SeedSpan
  /** Processes at work at once; 1: this one. As many as there are cores when left out. */
  readonly jobs?: number
  readonly reporter?: readonly ReporterWish[]
  /** True: every run is made twice and compared. */
  readonly twice?: boolean
  /** Folder for traces. */
  readonly trace?: string
  readonly traceOf?: 'all' | 'failed'
  /** Folder with traces of an earlier version. */
  readonly against?: string
  readonly bug?: readonly string[]
  /** True: the stories that come with the package. */
  readonly packaged?: boolean
  /** Which storms, such as `3.4`. */
  readonly storms?: string
  /** File with an earlier report: what failed there. */
  readonly failed?: string
  readonly shard?: Shard
  /** Failures after which the job ends. */
  readonly bail?: number
  /** Microseconds of real time, after which no run begins. */
  readonly for?: number
  /** File in which finished runs are written down: they are not made again. */
  readonly resume?: string
  /** True: runs again whenever a file has changed. */
  readonly watch?: boolean
  /** True: writes what is found into expectations that do not hold. */
  readonly update?: boolean
}

/** Runs scenarios and says of each whether it went as expected. */
export async function run(
  words: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (options.watch !== true) return runOnce(words, options, terminal)
  const { watchFiles } = await import('./watch.ts')
  return watchFiles(words, () => runOnce(words, options, terminal), terminal)
}

async function runOnce(
  words: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (options.update === true) {
    const { updateFiles } = await import('./update.ts')
    const { opened, bugs } = await filesFor(words, options)
    updateFiles(opened.scenarios, { seed: options.seed, bugs }, terminal)
  }
  const { wanted, opened, bugs } = await filesFor(words, options)
  const isAsked = options.reporter?.some(({ name }) => name === 'ndjson') !== true
  if (opened.broken.length > 0) {
    terminal.err(renderIssues(opened.broken.flatMap(({ issues }) => issues)))
  }
  // Another process of this command has told them already.
  if (isAsked) terminal.err(sayWarnings(opened.warnings))
  const { seed, seeds, shard, bail } = options
  const jobs = jobsFor(wanted, options, terminal)
  const plan = planRuns(wanted, { seed, seeds, jobs, shard, inRounds: options.for !== undefined })
  const limits = new JobLimits({
    ...(options.for === undefined ? {} : { forMs: options.for / 1000 }),
    ...(bail === undefined ? {} : { bail }),
  })
  const more = { ...options, bug: bugs }
  // Few runs are over before other processes are up.
  const isSpread = jobs > 1 && (options.jobs !== undefined || plan.count >= WORTH_PROCESSES)
  // Made in any case: it refuses folders that are of no use.
  const how = await howToRun(more, limits)
  const isTold = isAsked && !terminal.isErrTerminal
  const tell = isTold ? terminal.err : () => undefined
  const progress = new ProgressLines({
    ...{ all: plan.count, tell, now: Date.now },
    leftMs: () => limits.leftMs,
  })
  const reports = isSpread
    ? reportsFromOthers(plan, jobs, more, { terminal, limits, progress })
    : reportsFromHere(plan, how, progress)
  const reporter = openReporters(options.reporter ?? [], terminal, {
    count: plan.count,
    broken: opened.broken,
    versions: { etcdsim: packageVersion(), node: process.versions.node },
    bugs,
  })
  void terminal.interrupted?.().then(() => limits.interrupt())
  const isGood = await tellRuns(plan, reports, { reporter, limits })
  if (opened.broken.length > 0) return 2
  return isGood && !limits.isInterrupted ? 0 : 1
}

/** With fewer runs than these, one process is as quick as several. */
const WORTH_PROCESSES = 8

interface Files {
  readonly wanted: readonly WantedScenario[]
  readonly opened: OpenedFiles
  readonly bugs: readonly string[]
}

const NOTHING_FAILED: FailedRuns = { runs: [], broken: [], bugs: [] }

async function filesFor(named: readonly string[], options: RunCommandOptions): Promise<Files> {
  const { bug: own = [], packaged = false, failed, storms } = options
  const words = [...named, ...(storms === undefined ? [] : [`storm:${storms}`])]
  findBugs(own)
  if (words.length === 0 && !packaged && failed === undefined) refuseNothing()
  const before = failed === undefined ? NOTHING_FAILED : failedRuns(failed)
  const seedsOf = new Map<string, string[]>()
  for (const { file, seed } of before.runs) {
    seedsOf.set(file, [...(seedsOf.get(file) ?? []), seed])
  }
  const files = [...words, ...before.broken, ...seedsOf.keys()]
  const opened = await openScenarios(files, packaged ? packagedFiles() : [])
  const wanted = opened.scenarios.flatMap((scenario): readonly WantedScenario[] => {
    const seeds = seedsOf.get(scenario.file ?? '')
    return seeds === undefined ? [{ scenario }] : seeds.map((seed) => ({ scenario, seed }))
  })
  return { wanted, opened, bugs: [...new Set([...own, ...before.bugs])] }
}

function refuseNothing(): never {
  return throwIssue({
    code: 'CLI_NO_FILES',
    message: 'Nothing says what to run.',
    hint: 'Name files or folders, such as `run scenarios`, or use --packaged, --storms or --failed.',
  })
}

/**
 * Files of one name in two folders would write traces of one name: only one process knows which
 * names are taken.
 */
function jobsFor(
  wanted: readonly WantedScenario[],
  { jobs, trace }: RunCommandOptions,
  { again, cores = 1 }: Terminal,
): number {
  const files = new Map(wanted.map(({ scenario }) => [scenario.file, scenario.name]))
  const isClash = trace !== undefined && new Set(files.values()).size < files.size
  return again === undefined || isClash ? 1 : (jobs ?? cores)
}

async function howToRun(options: RunCommandOptions, limits: JobLimits): Promise<HowToRun> {
  const { bug: bugs = [], twice = false, reporter = [] } = options
  return {
    ...{ bugs, twice, limits },
    wantsHistory: reporter.some(({ name }) => /json|junit/.test(name)),
    ledger: await ledgerOf(options, bugs),
    writeTrace: await traceWriter(options),
    compare: await comparer(options.against),
  }
}

async function* reportsFromHere(
  { chunks }: RunPlan,
  how: HowToRun,
  progress: ProgressLines,
): AsyncGenerator<readonly FinishedRun[]> {
  for (const chunk of chunks) {
    for await (const run of runHere(chunk, how)) {
      progress.count()
      yield [run]
    }
  }
}

interface Job {
  readonly terminal: Terminal
  readonly limits: JobLimits
  readonly progress: ProgressLines
}

function reportsFromOthers(
  { chunks }: RunPlan,
  jobs: number,
  options: RunCommandOptions,
  { terminal, limits, progress }: Job,
): AsyncIterable<readonly FinishedRun[]> {
  const { bug: bugs = [], twice = false, trace, traceOf, against, resume } = options
  const { again = [], err } = terminal
  const words = [
    ...bugs.flatMap((bug) => ['--bug', bug]),
    ...(twice ? ['--twice'] : []),
    ...(trace === undefined ? [] : ['--trace', trace]),
    ...(traceOf === undefined ? [] : ['--trace-of', traceOf]),
    ...(against === undefined ? [] : ['--against', against]),
    ...(resume === undefined ? [] : ['--resume', resume]),
  ]
  return inOrder(chunks, jobs, async (chunk) => {
    const reports = await runElsewhere(chunk, { again, words, bugs, err, limits, progress })
    // It tells its runs in their order, and may have ended before the last ones.
    return [...chunk.runs()].flatMap(({ group }, place) => {
      const report = reports[place]
      return report === undefined ? [] : [{ group, report }]
    })
  })
}

async function ledgerOf(
  { resume, reporter = [] }: RunCommandOptions,
  bugs: readonly string[],
): Promise<Ledger | null> {
  if (resume === undefined) return null
  const { Ledger } = await import('./resume-file.ts')
  // Another process of this command reads its reports line by line, and has begun the file.
  const isFirst = !reporter.some(({ name, file }) => name === 'ndjson' && file === undefined)
  return new Ledger(resume, { bugs, isFirst })
}

async function traceWriter({
  trace,
  traceOf = 'all',
}: RunCommandOptions): Promise<HowToRun['writeTrace']> {
  if (trace === undefined) return () => undefined
  const { TraceFolder } = await import('./trace-folder.ts')
  const traces = new TraceFolder(trace)
  return (run, report) => {
    if (traceOf === 'all' || !isFine(report)) traces.write(run)
  }
}

async function comparer(folder: string | undefined): Promise<HowToRun['compare']> {
  if (folder === undefined) return () => null
  const { EarlierTraces } = await import('./baseline-traces.ts')
  const earlier = new EarlierTraces(folder)
  return (run: Run) => earlier.compare(run)
}

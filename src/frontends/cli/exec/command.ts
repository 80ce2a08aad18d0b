// `etcdsim exec`: searches for faults under which a command fails, as `check` does for a test.
//
// The command first runs without faults, which gives the search its baseline. Each seed then gives
// one list of faults and one run (execution.ts) of real processes (process-tree.ts), which report.ts
// describes. The first failure is shrunk, saved as a scenario and replayed.

import { setMaxListeners } from 'node:events'
import { basename, delimiter, join, resolve } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { hashToHexId } from '../../../base/hash.ts'
import { Random } from '../../../base/random.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import { type Micros, minutes, ms, seconds } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { isNotSimulated } from '../../../harness/engine/failure.ts'
import { Simulation } from '../../../harness/engine/simulation.ts'
import { formatEtcdsimCommand } from '../../../harness/files/launch.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { toPortablePath } from '../../../harness/files/platform.ts'
import {
  describeForeignFile,
  describeSaved,
  readTopLevel,
} from '../../../harness/files/saved-failure.ts'
import { requireNeeds, THIS_FOLDER } from '../../../harness/run/needs.ts'
import { parseSteps } from '../../../harness/scenario/parse-steps.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { toHealable } from '../../../harness/scenario/schema-primitives.ts'
import { serializeScenario } from '../../../harness/scenario/serialize/serialize.ts'
import { type Baseline, observeBaseline } from '../../../harness/verdict/baseline.ts'
import { markGenerated } from '../../../harness/verdict/evidence/faults.ts'
import {
  type Execution,
  execute,
  hasFailed,
  waitForSpareTime,
} from '../../../interop/exec/execution.ts'
import { OTHER_FATAL_SIGNALS } from '../../../interop/exec/process-tree.ts'
import { addClientHosts } from '../../../interop/serve/clients.ts'
import { bootstrapTimeOf } from '../../../interop/serve/server.ts'
import { formatCoverage, measureClientCoverage } from '../../../search/client-coverage.ts'
import { profileCluster } from '../../../search/faults/cluster-profile.ts'
import { createProfile, type Profile } from '../../../search/faults/profile.ts'
import {
  createFaultSpace,
  type FaultOptions,
  type FaultSpace,
  toMicros,
} from '../../../search/faults/space.ts'
import { runPool } from '../../../search/pool.ts'
import type { Subject } from '../../../search/search.ts'
import { type FaultList, removeFaults } from '../../../search/shrink/faults.ts'
import { type Shrinkable, shrink } from '../../../search/shrink/shrink.ts'
import { drawFaults } from '../../../search/strategies/clients.ts'
import { findGaps } from '../../../search/untested.ts'
import { isHarmful } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import { openServedScenario } from '../commands/serve.ts'
import { withProgramName } from '../program-name.ts'
import { type ReportedRun, reportSearch } from '../report-search.ts'
import { listReportFiles, openReporters, type ReporterSpec } from '../reporters/open-reporter.ts'
import type { ShrinkOptions } from '../run/shrink-failures.ts'
import {
  chooseSeeds,
  formatFaultArgs,
  type SearchCommandOptions,
  toFaultOptions,
} from '../search-options.ts'
import { countSeeds, iterateSeeds } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, createOutputDirectory, writeScenario } from '../write-file.ts'
import {
  createReport,
  failAsIdle,
  formatFaults,
  formatLeaseNote,
  formatOutput,
  formatSteps,
} from './report.ts'

export interface ExecCommandOptions extends ShrinkOptions, SearchCommandOptions {
  /** The scenario to which faults are added. */
  readonly scenario?: string
  /** A saved scenario to rerun without adding faults. */
  readonly replay?: string
  readonly etcdVersion?: EtcdVersion | undefined
  /** The limit on one run, in microseconds of real time. */
  readonly timeout?: Micros
  readonly strict?: boolean
  readonly failOnKnownBugs?: boolean
  readonly bail?: number
  readonly reporter?: readonly ReporterSpec[]
}

const DEFAULT_RUNS = 30
const DEFAULT_JOBS = 10
const REPLAYS = 10
/**
 * The number of clients that each get a simulated host. The requests of additional clients come
 * from the host `operator`.
 */
const CLIENTS = 8
/** The time limit if the length of a run without faults is not known. */
const DEFAULT_TIMEOUT_US = minutes(5)
/**
 * Extra time for a run with faults. It covers the faults themselves, the restart of a killed member
 * and the backoff of a client.
 */
const RECOVERY_US = seconds(30)

const SHELL_SEPARATOR = /[\s=,;&|<>()'"`]+/

/**
 * Implements `etcdsim exec`.
 * @throws {SimError} EXEC_CANNOT_START, EXEC_NO_REQUEST, EXEC_FAILS_WITHOUT_FAULTS.
 */
export async function execCommand(
  command: readonly string[],
  options: ExecCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const opened = await openServedScenario(options.replay ?? options.scenario, options, terminal)
  requireNeeds(opened, { hasBody: true, program: formatEtcdsimCommand() })
  // Any word of the command may name its script or its data, also inside an option or a shell script.
  const parts = command.flatMap((word) => [
    word,
    word.replace(/^.*?=/, ''),
    ...word.split(SHELL_SEPARATOR),
  ])
  for (const part of parts) terminal.files.addInput(part)
  for (const folder of terminal.env.PATH?.split(delimiter) ?? [])
    terminal.files.addInput(resolve(folder, command[0] ?? ''))
  terminal.files.claim(listReportFiles(options.reporter ?? [], terminal.env))
  const interruption = new AbortController()
  void terminal.interrupted?.({ others: OTHER_FATAL_SIGNALS }).then(() => interruption.abort())
  const { signal } = interruption
  const base = { ...addClientHosts(opened, CLIENTS), ...(options.strict && { isStrict: true }) }
  const job = new ExecJob(base, command, options, terminal, signal)
  const hasPassed = await (options.replay === undefined ? job.search() : job.replay(options.replay))
  if (signal.aborted) terminal.err('Interrupted.\n')
  return hasPassed && !signal.aborted ? 0 : 1
}

class ExecJob {
  private readonly base: Scenario
  private readonly command: readonly string[]
  private readonly options: ExecCommandOptions
  private readonly terminal: Terminal
  private readonly pool: { readonly jobs: number; readonly signal: AbortSignal }
  private timeoutUs: Micros
  private baseline: Baseline | undefined
  /** Resolves when the latest run may start. */
  private turn = Promise.resolve()

  constructor(
    base: Scenario,
    command: readonly string[],
    options: ExecCommandOptions,
    terminal: Terminal,
    signal: AbortSignal,
  ) {
    this.base = base
    this.command = command
    this.options = options
    this.terminal = terminal
    this.pool = { jobs: options.jobs ?? DEFAULT_JOBS, signal }
    this.timeoutUs = options.timeout ?? DEFAULT_TIMEOUT_US
  }

  /** Returns true if every run passed, and some fault had an effect. */
  async search(): Promise<boolean> {
    const { base, options, terminal, pool } = this
    const faultOptions = toFaultOptions(options)
    const seeds = chooseSeeds(options, DEFAULT_RUNS)
    if (options.output !== undefined) checkWritable(prepareShrunkFile(options.output))
    const count = seeds.isOpen ? Infinity : countSeeds(seeds)
    const group = { name: 'exec', range: seeds, unit: 'seed', count, note: null } as const
    const isRepeat = options.seed !== undefined && count === 1
    let space: FaultSpace
    let withoutFaults: Execution
    const subject: Subject<string, ReportedRun & { execution: Execution; faults: FaultList }> = {
      listCases: async () => {
        const first = await this.runBaseline(base)
        if (first === undefined) return []
        requirePassWithoutFaults(first)
        withoutFaults = first
        space = createSpace(base, first, faultOptions)
        this.timeoutUs = options.timeout ?? chooseTimeout(first, space.profile)
        return iterateSeeds(seeds)
      },
      run: async (seed, signal) => {
        const faults = drawFaults(space, new Random(`faults ${seed}`), seed)
        const execution = await this.run(addFaults(base, seed, faults.flat()), signal)
        if (execution === undefined) return undefined
        const report = createReport(
          execution,
          this.formatCommand(['--seed', seed, ...this.clusterArgs()], formatFaultArgs(options)),
          formatFaults(execution, toScenarioTimes(base, faults.flat())),
        )
        const coverage = measureClientCoverage(execution.simulation, space.profile)
        const gaps = findGaps(execution, withoutFaults, space)
        return { ...report, ...coverage, gaps, report, group, execution, faults }
      },
      shrink: ({ execution, faults }, { maxTimeUs }) => this.shrink(execution, faults, maxTimeUs),
      listProblems: (tally) =>
        isRepeat && tally.runs === 1
          ? []
          : tally.listProblems(tally.runs < count ? 'Raise --max-time.' : undefined),
    }
    const { hasPassed } = await reportSearch(subject, {
      ...pool,
      count,
      bail: options.bail ?? (options.seeds === undefined ? 1 : Infinity),
      maxTimeUs: options.maxTime,
      shrinkTimeUs: options.shrinkTime,
      log: terminal.err,
      reporter: this.openReporter(count),
      formatCoverage: (tally) => (tally.runs === 0 ? [] : [`Reached: ${formatCoverage(tally)}.`]),
    })
    return hasPassed
  }

  /** Reports the first replay that fails. Returns true if none does, and the faults had an effect. */
  async replay(file: string): Promise<boolean> {
    const note = describeForeignFile(this.base, file)
    if (note !== undefined) this.terminal.err(`${note}\n`)
    const reporter = this.openReporter(1)
    // A saved scenario gives `allow-failure` to the faults that were generated.
    const steps = this.base.steps.filter(
      ({ check, actions }) => check || !actions.map(withoutTrigger).some(isHarmful),
    )
    await this.runBaseline({ ...this.base, steps })
    const executions = await this.repeat(this.base)
    const shown = executions.find(hasFailed) ?? executions[0]
    if (shown === undefined || (executions.length < REPLAYS && !hasFailed(shown))) {
      reporter.end({ completed: 0, stoppedEarly: true })
      return false
    }
    if (executions.every(({ calls }) => calls.length === 0)) requirePassWithoutFaults(shown)
    const report = createReport(shown, this.formatCommand(['--replay', file]), [])
    const isIdle =
      !hasFailed(shown) && executions.every(({ run }) => !run.evidence?.faults.effective)
    const group = {
      name: 'exec',
      range: null,
      unit: 'seed',
      count: 1,
      note: isIdle ? null : formatReplays(executions),
    } as const
    reporter.begin?.(group)
    reporter.add(isIdle ? failAsIdle(report) : report)
    reporter.close?.(group)
    reporter.end({ completed: 1, stoppedEarly: false })
    return !isIdle && !hasFailed(shown)
  }

  private async shrink(failed: Execution, faults: FaultList, maxTimeUs: Micros): Promise<void> {
    const { base, terminal, pool } = this
    const { output = '.etcdsim' } = this.options
    const { seed } = failed.run
    const toKeyed = ({ run }: Execution) => ({
      key: run.failures[0]?.signature ?? 'verdict',
      at: 0,
    })
    const subject: Shrinkable<FaultList> = {
      // A fault that is only just long or early enough would not reproduce the failure reliably.
      passes: [removeFaults],
      isDeterministic: false,
      run: async (candidate, signal) => {
        const execution = await this.run(addFaults(base, seed, candidate.flat()), signal)
        if (execution === undefined || !hasFailed(execution)) return []
        if (candidate.length === 0) requirePassWithoutFaults(execution, OVERLAP_HINT)
        return [toKeyed(execution)]
      },
    }
    const limits = { ...pool, maxTimeUs }
    const { smallest, isMinimal } = await shrink(faults, [toKeyed(failed)], subject, limits)
    const steps = smallest.flat()
    const scenario = addFaults(base, seed, steps)
    // The hash keeps the failures of different commands and clusters apart.
    const hash = hashToHexId(JSON.stringify([this.clusterArgs(), this.command])).slice(0, 8)
    const file = prepareShrunkFile(join(output, `exec-${hash}-${seed}`))
    const { path } = file
    terminal.files.claim([file])
    const formatReplay = (from: string, program: string) =>
      withProgramName(this.formatCommand(['--replay', from]), program)
    const command = formatReplay(`${THIS_FOLDER}/${basename(path)}`, terminal.portableName)
    const needs = { body: this.command.join(' '), command }
    const saved = describeSaved(failed.run.failures[0])
    writeScenario(terminal.files, file, serializeScenario({ ...scenario, saved, needs }))
    const isCutShort = smallest.length > 1 && !isMinimal
    const caveat = isCutShort ? ' Shrinking stopped early, so some may be unnecessary.' : ''
    const size = `${steps.length} of ${formatCount(faults.flat().length, 'step')}`
    const lines = [
      `${path}: ${size}.${caveat}`,
      ...formatSteps(toScenarioTimes(base, steps)),
      ...formatLeaseNote(steps, !isCutShort),
      `Replay: ${formatReplay(path, terminal.name)}`,
    ]
    terminal.err(`${lines.join('\n  ')}\n`)
    const executions = await this.repeat(scenario)
    if (executions.length > 0) terminal.err(`  ${formatReplays(executions)}.\n`)
  }

  private async repeat(scenario: Scenario): Promise<readonly Execution[]> {
    const executions: Execution[] = []
    const replays = runPool(
      Array(REPLAYS).keys(),
      (_, signal) => this.run(scenario, signal),
      this.pool,
    )
    for await (const execution of replays) executions.push(execution)
    return executions
  }

  private async runBaseline(scenario: Scenario): Promise<Execution | undefined> {
    const execution = await this.run(scenario, this.pool.signal)
    this.baseline = execution && observeBaseline(execution.simulation)
    return execution
  }

  /** Runs mostly wait, so they all share this process. */
  private async run(scenario: Scenario, signal: AbortSignal): Promise<Execution | undefined> {
    const { command, terminal, timeoutUs, baseline } = this
    const { failOnKnownBugs = false } = this.options
    setMaxListeners(this.pool.jobs + 1, signal)
    this.turn = this.turn.then(() => waitForSpareTime(signal))
    await this.turn
    const settings = { command, env: terminal.env, timeoutUs, failOnKnownBugs, baseline }
    return signal.aborted ? undefined : execute(scenario, settings, signal)
  }

  private openReporter(count: number) {
    const versions = { etcdsim: packageVersion(), node: process.versions.node }
    const { etcdVersion } = this.options
    const info = { count, invalidFiles: [], versions, bugs: [], etcdVersion }
    return openReporters(this.options.reporter ?? [], this.terminal, info)
  }

  private clusterArgs(): readonly string[] {
    const { scenario, etcdVersion } = this.options
    return [
      ...(scenario === undefined ? [] : ['--scenario', scenario]),
      ...(etcdVersion === undefined ? [] : ['--etcd-version', etcdVersion]),
    ]
  }

  private formatCommand(args: readonly string[], quotedArgs: readonly string[] = []): string {
    const { jobs, strict, failOnKnownBugs } = this.options
    const all = [...args, '--timeout', formatDuration(this.timeoutUs)]
    if (jobs !== undefined) all.push('--jobs', String(jobs))
    if (strict) all.push('--strict')
    if (failOnKnownBugs) all.push('--fail-on-known-bugs')
    return ['etcdsim exec', ...quotedArgs, ...[...all, '--', ...this.command].map(shellQuote)].join(
      ' ',
    )
  }
}

function createSpace(base: Scenario, baseline: Execution, options: FaultOptions): FaultSpace {
  const origin = bootstrapTimeOf(base)
  const profile = createProfile({ ...baseline, origin, end: baseline.endedAt })
  const cluster = profileCluster(baseline.simulation, {
    origin,
    end: origin + ms(profile.lengthMs),
  })
  const { etcdVersion } = base
  return createFaultSpace(
    cluster.machines,
    { ...options, etcdVersion },
    { profile, isRealTime: true },
    cluster,
  )
}

/** Creates a directory, and returns the file in it for a shrunk scenario. */
function prepareShrunkFile(directory: string) {
  const example = '--output out'
  createOutputDirectory({ path: directory, example })
  const path = toPortablePath(join(directory, 'shrunk.yaml'))
  return {
    path,
    example,
    isEarlierVersion: (existing: string) => 'saved' in readTopLevel(existing),
  }
}

const OVERLAP_HINT =
  'The command passed when it ran alone. If concurrent runs share a port or a file, pass --jobs 1. Otherwise the command is flaky.'

/** @throws {SimError} EXEC_NO_REQUEST, EXEC_FAILS_WITHOUT_FAULTS. */
function requirePassWithoutFaults(
  execution: Execution,
  hint = 'Make it pass against a healthy cluster.',
) {
  const { verdict } = execution.run
  if (verdict.kind !== 'failed') return
  const reasons = verdict.reasons.join('\n')
  const output = formatOutput(execution)
  const excerpt = output.length === 0 ? {} : { excerpt: output.join('\n') }
  const [skipped] = execution.run.failures.filter(isNotSimulated)
  if (skipped !== undefined)
    throwIssue({
      code: 'EXEC_FAILS_WITHOUT_FAULTS',
      message: skipped.message,
      hint: `\n${skipped.hint}\n`,
    })
  if (execution.calls.length > 0)
    throwIssue({
      code: 'EXEC_FAILS_WITHOUT_FAULTS',
      message: `The command fails without any fault. ${reasons}`,
      hint,
      ...excerpt,
    })
  throwIssue({
    code: 'EXEC_NO_REQUEST',
    message: `The command never reached the cluster. ${reasons}`,
    hint: 'Connect to the comma-separated URLs in ETCD_ENDPOINTS.',
    ...excerpt,
  })
}

/**
 * Returns the time limit of a run with faults. It includes twice the longest TTL, because a lease
 * that a fault has orphaned can block a correct program, and a new leader restarts the lease's TTL.
 */
function chooseTimeout(baseline: Execution, { requests }: Profile): Micros {
  const ttlMs = requests.reduce((longest, one) => Math.max(longest, one.ttlMs), 0)
  return seconds(Math.ceil(3 * baseline.seconds)) + RECOVERY_US + 2 * ms(ttlMs)
}

/** Converts times that count from the command's first request to times from power-on. */
const toScenarioTimes = (base: Scenario, faults: readonly Step[]): readonly Step[] =>
  faults.map(({ at, ...step }) => ({
    at: formatDuration(bootstrapTimeOf(base) + toMicros(at)),
    ...step,
  }))

function addFaults(base: Scenario, seed: string, faults: readonly Step[]): Scenario {
  const timed = toScenarioTimes(base, faults)
  const added = markGenerated(parseSteps(timed.map(toHealable), Simulation.start(base).stepScope))
  const steps = [...base.steps, ...added].toSorted((a, b) => a.at - b.at)
  return { ...base, seed, steps, endsAt: Math.max(base.endsAt, ...added.map(({ at }) => at)) }
}

const formatReplays = (executions: readonly Execution[]): string =>
  `${executions.filter(hasFailed).length} of ${formatCount(executions.length, 'replay')} failed`

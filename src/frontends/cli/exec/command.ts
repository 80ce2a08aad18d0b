// `etcdsim exec`: searches for faults under which a command fails, as `check` does for a test.
//
// The command first runs without faults, which gives the profile for the generator in ../../faults/.
// Each seed then gives one list of faults and one run (execution.ts) of real processes
// (process-tree.ts), which report.ts describes. The first failure is shrunk (shrink.ts), saved as a
// scenario and replayed.

import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { hashToHexId } from '../../../base/hash.ts'
import { type Duration, formatDuration, requireDuration } from '../../../base/text/duration.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import { type Micros, minutes, ms, seconds } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { DEFAULT_SHRINK_TIME_US, SearchTally } from '../../../harness/explore/search.ts'
import { markGenerated } from '../../../harness/run/evidence/faults.ts'
import { Simulation } from '../../../harness/run/explain/library.ts'
import { parseSteps } from '../../../harness/scenario/parse-steps.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { serializeScenario } from '../../../harness/scenario/serialize/serialize.ts'
import {
  collectClientCoverage,
  formatCoverage,
  listClientCoveragePoints,
} from '../../faults/coverage.ts'
import { createFaultArbitrary } from '../../faults/generate.ts'
import { createProfile, type Profile } from '../../faults/profile.ts'
import { packageVersion } from '../../files/package.ts'
import { toPortablePath } from '../../files/platform.ts'
import { addClientHosts } from '../../serve/clients.ts'
import { bootstrapTimeOf } from '../../serve/server.ts'
import { openServedScenario } from '../commands/serve.ts'
import { withProgramName } from '../program-name.ts'
import { openReporters, type ReporterSpec } from '../reporters/open-reporter.ts'
import type { Reporter } from '../reporters/reporter.ts'
import { JobLimits } from '../run/limits.ts'
import type { ShrinkOptions } from '../run/shrink-failures.ts'
import { countSeeds, iterateSeeds, type SeedRange } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, createOutputDirectory, writeScenario } from '../write-file.ts'
import { type Execution, execute, hasFailed, overlap, type Pool } from './execution.ts'
import { OTHER_FATAL_SIGNALS } from './process-tree.ts'
import { createReport, failAsIdle, formatFaults, formatOutput, formatSteps } from './report.ts'
import { drawFaults, type Faults, shrinkFaults } from './shrink.ts'

export interface ExecCommandOptions extends ShrinkOptions {
  /** The scenario to which faults are added. */
  readonly scenario?: string
  /** A saved scenario to rerun without adding faults. */
  readonly replay?: string
  readonly etcdVersion?: EtcdVersion | undefined
  readonly seeds?: SeedRange
  /** The limit on one run, in microseconds of real time. */
  readonly timeout?: Micros
  /** Start no new run after this many microseconds of real time. */
  readonly maxTime?: Micros
  readonly bail?: number
  readonly reporter?: readonly ReporterSpec[]
}

const DEFAULT_SEEDS: SeedRange = { from: 1, to: 30, step: 1 }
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
  const interruption = new AbortController()
  void terminal.interrupted?.(OTHER_FATAL_SIGNALS).then(() => {
    // One Ctrl-C can arrive twice, because npm forwards it.
    void terminal.interrupted?.()
    interruption.abort()
  })
  const { signal } = interruption
  const job = new ExecJob(addClientHosts(opened, CLIENTS), command, options, terminal, signal)
  const hasPassed = await (options.replay === undefined ? job.search() : job.replay(options.replay))
  if (signal.aborted) terminal.err('Interrupted.\n')
  return hasPassed && !signal.aborted ? 0 : 1
}

class ExecJob {
  private readonly base: Scenario
  private readonly command: readonly string[]
  private readonly options: ExecCommandOptions
  private readonly terminal: Terminal
  private readonly pool: Pool
  private timeoutUs: Micros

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
    const { seeds = DEFAULT_SEEDS, bail = options.seeds === undefined ? 1 : Infinity } = options
    if (options.output !== undefined) checkWritable(prepareShrunkFile(options.output))
    const count = countSeeds(seeds)
    const reporter = this.openReporter(count)
    const limits = new JobLimits({ maxTimeMs: (options.maxTime ?? Infinity) / 1000, bail })
    const baseline = await this.run(base, pool.signal)
    if (baseline === undefined) return endWithoutRuns(reporter)
    requirePassWithoutFaults(baseline)
    const profile = createProfile({
      ...baseline,
      origin: bootstrapTimeOf(base),
      end: baseline.endedAt,
    })
    this.timeoutUs = options.timeout ?? chooseTimeout(baseline, profile)
    const arbitrary = createFaultArbitrary(
      [...new Set(baseline.simulation.members().map(({ machine }) => machine))],
      { etcdVersion: base.etcdVersion },
      { profile, isRealTime: true },
    )

    function* listSeeds() {
      for (const seed of iterateSeeds(seeds)) if (!limits.shouldStop) yield seed
    }
    const runs = overlap(listSeeds(), pool, async (seed, signal, abortOthers) => {
      const faults = drawFaults(arbitrary, Number(seed))
      const scenario = addFaults(base, seed, faults.value)
      const execution = await this.run(scenario, signal)
      if (execution !== undefined && hasFailed(execution)) limits.countFailure()
      if (limits.hasBailed) abortOthers()
      return execution && { execution, faults }
    })
    const tally = new SearchTally({}, listClientCoveragePoints(profile))
    const group = {
      name: 'exec',
      file: 'exec',
      range: seeds,
      unit: 'seed',
      count,
      note: null,
    } as const
    let failure: { execution: Execution; faults: Faults } | undefined
    const hasNoEffect = () => failure === undefined && tally.faults.effective === 0
    reporter.begin?.(group)
    for await (const finished of runs) {
      const { execution, faults } = finished
      const { seed } = execution.run
      const repro = this.formatCommand(['--seeds', `${seed}..${seed}`, ...this.clusterArgs()])
      const report = createReport(
        execution,
        repro,
        formatFaults(execution, toScenarioTimes(base, faults.value)),
      )
      tally.add({ ...report, coverage: collectClientCoverage(execution.simulation, profile) })
      if (hasFailed(execution)) failure ??= finished
      reporter.add(report, hasNoEffect())
    }
    const isIdle = hasNoEffect() && !pool.signal.aborted
    const advice = tally.runs < count ? 'Raise --max-time.' : 'Run more seeds.'
    const idleMessage = `The search failed, because none of its faults had an effect. ${advice}`
    reporter.close?.(group)
    reporter.end({
      completed: tally.runs,
      problems: isIdle ? [idleMessage] : [],
      stoppedEarly: tally.runs < count,
      generatedFaults: tally.faults,
      coverage: tally.runs === 0 ? [] : [`Reached: ${formatCoverage(tally)}.`],
    })

    if (pool.signal.aborted) return false
    if (failure !== undefined) await this.shrink(failure.execution, failure.faults)
    if (isIdle) terminal.err(`${idleMessage}\n`)
    return failure === undefined && !isIdle
  }

  /** Reports the first replay that fails. Returns true if none does, and the faults had an effect. */
  async replay(file: string): Promise<boolean> {
    const reporter = this.openReporter(1)
    const executions = await this.repeat(this.base)
    const shown = executions.find(hasFailed) ?? executions[0]
    if (shown === undefined) return endWithoutRuns(reporter)
    if (executions.every(({ calls }) => calls.length === 0)) requirePassWithoutFaults(shown)
    const report = createReport(shown, this.formatCommand(['--replay', file]), [])
    const isIdle =
      !hasFailed(shown) && executions.every(({ run }) => !run.evidence?.faults.effective)
    const group = {
      name: 'exec',
      file,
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

  private async shrink({ run: { seed, failures } }: Execution, faults: Faults): Promise<void> {
    const { base, terminal, pool } = this
    const { shrinkTime = DEFAULT_SHRINK_TIME_US, output = '.etcdsim' } = this.options
    if (shrinkTime > 0)
      terminal.err(`Shrinking the failure for up to ${formatDuration(shrinkTime)}.\n`)
    const limits = new JobLimits({ maxTimeMs: shrinkTime / 1000 })
    const steps = await shrinkFaults(faults, pool, {
      isOutOfTime: () => limits.shouldStop,
      fails: async (candidate, signal) => {
        const execution = await this.run(addFaults(base, seed, candidate), signal)
        if (execution === undefined) return false
        if (candidate.length === 0) requirePassWithoutFaults(execution, OVERLAP_HINT)
        return execution.run.failures.some(({ signature }) => signature === failures[0]?.signature)
      },
    })
    const scenario = addFaults(base, seed, steps)
    // The hash keeps the failures of different commands and clusters apart.
    const hash = hashToHexId(JSON.stringify([this.clusterArgs(), this.command])).slice(0, 8)
    const file = prepareShrunkFile(join(output, `exec-${hash}-${seed}`))
    const { path } = file
    writeScenario(file, serializeScenario(scenario))
    const isCutShort = steps.length > 1 && (limits.shouldStop || pool.signal.aborted)
    const caveat = isCutShort ? ' Shrinking stopped early, so some may be unnecessary.' : ''
    const size = `${steps.length} of ${formatCount(faults.value.length, 'step')}`
    terminal.err(
      `${[`${path}: ${size}.${caveat}`, ...formatSteps(toScenarioTimes(base, steps))].join('\n  ')}\n`,
    )
    terminal.err(
      `  Replay: ${withProgramName(this.formatCommand(['--replay', path]), terminal.name)}\n`,
    )
    const executions = await this.repeat(scenario)
    if (executions.length > 0) terminal.err(`  ${formatReplays(executions)}.\n`)
  }

  private async repeat(scenario: Scenario): Promise<readonly Execution[]> {
    const executions: Execution[] = []
    const replays = overlap(Array(REPLAYS).keys(), this.pool, (_, signal) =>
      this.run(scenario, signal),
    )
    for await (const execution of replays) executions.push(execution)
    return executions
  }

  private run(scenario: Scenario, signal: AbortSignal): Promise<Execution | undefined> {
    const { command, terminal, timeoutUs, options } = this
    const hasGeneratedFaults =
      options.replay !== undefined || scenario.steps.some(({ isGenerated }) => isGenerated)
    return execute(scenario, { command, env: terminal.env, timeoutUs, hasGeneratedFaults }, signal)
  }

  private openReporter(count: number) {
    const versions = { etcdsim: packageVersion(), node: process.versions.node }
    const info = { count, invalidFiles: [], versions, bugs: [] }
    return openReporters(this.options.reporter ?? [], this.terminal, info)
  }

  private clusterArgs(): readonly string[] {
    const { scenario, etcdVersion } = this.options
    if (scenario !== undefined) return ['--scenario', scenario]
    return etcdVersion === undefined ? [] : ['--etcd-version', etcdVersion]
  }

  private formatCommand(args: readonly string[]): string {
    const { jobs } = this.options
    const limits = ['--timeout', formatDuration(this.timeoutUs)]
    if (jobs !== undefined) limits.push('--jobs', String(jobs))
    return ['etcdsim', 'exec', ...args, ...limits, '--', ...this.command].map(shellQuote).join(' ')
  }
}

/** Completes the reports of a job that was interrupted before any run had ended. */
function endWithoutRuns(reporter: Reporter): false {
  reporter.end({ completed: 0, stoppedEarly: true })
  return false
}

/** Creates a directory, and returns the file in it for a shrunk scenario. */
function prepareShrunkFile(directory: string) {
  const example = '--output out'
  createOutputDirectory({ path: directory, example })
  return { path: toPortablePath(join(directory, 'shrunk.yaml')), example }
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
function chooseTimeout(baseline: Execution, { leases }: Profile): Micros {
  const ttlMs = leases.reduce((longest, lease) => Math.max(longest, lease.ttlMs), 0)
  return seconds(Math.ceil(3 * baseline.seconds)) + RECOVERY_US + 2 * ms(ttlMs)
}

/** Converts times that count from the command's first request to times from power-on. */
const toScenarioTimes = (base: Scenario, faults: readonly Step[]): readonly Step[] =>
  faults.map(({ at = '0s', ...step }) => ({
    at: formatDuration(bootstrapTimeOf(base) + requireDuration(at as Duration, 'at')),
    ...step,
  }))

function addFaults(base: Scenario, seed: string, faults: readonly Step[]): Scenario {
  const timed = toScenarioTimes(base, faults)
  const added = markGenerated(parseSteps(timed, Simulation.start(base).stepScope))
  const steps = [...base.steps, ...added].toSorted((a, b) => a.at - b.at)
  return { ...base, seed, steps, endsAt: Math.max(base.endsAt, ...added.map(({ at }) => at)) }
}

const formatReplays = (executions: readonly Execution[]): string =>
  `${executions.filter(hasFailed).length} of ${formatCount(executions.length, 'replay')} failed`

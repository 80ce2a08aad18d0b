import { randomInt } from 'node:crypto'
import * as fc from 'fast-check'
import {
  CHECKED_LATER,
  either,
  FUNCTION,
  listOf,
  OBJECT,
  type OptionRules,
  oneOf,
  requireArgument,
  validateOptions,
} from '../../base/arguments.ts'
import { assertDefined } from '../../base/assert.ts'
import { SimError, throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { formatLiteral } from '../../base/text/format-literal.ts'
import { ms } from '../../base/time.ts'
import { formatTimeMs } from '../../harness/engine/assertions/actual.ts'
import { selectCustomChecks, summarizeChecks } from '../../harness/run/run.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { type Baseline, observeBaseline } from '../../harness/verdict/baseline.ts'
import { examineFaults } from '../../harness/verdict/evidence/faults.ts'
import { describeExemption, type Exemption } from '../../harness/verdict/exemption.ts'
import { formatCoverage, measureClientCoverage } from '../../search/client-coverage.ts'
import { profileCluster } from '../../search/faults/cluster-profile.ts'
import { createProfile } from '../../search/faults/profile.ts'
import {
  createFaultSpace,
  type FaultOptions,
  type FaultSpace,
  readTimes,
  validateFaultOptions,
} from '../../search/faults/space.ts'
import type { ShrinkBudget } from '../../search/search.ts'
import { type FaultList, listFaultPasses } from '../../search/shrink/faults.ts'
import { type Shrinkable, shrink } from '../../search/shrink/shrink.ts'
import { drawFaults, listFaultsAtCall } from '../../search/strategies/clients.ts'
import {
  listEveryStep,
  selectSecondFaults,
  throwNoSteps,
} from '../../search/strategies/every-step.ts'
import { listNeighbours } from '../../search/strategies/neighbours.ts'
import { MIN_RUNS_TO_GIVE_UP, type SearchTally, watchBugs } from '../../search/tally.ts'
import { findGaps } from '../../search/untested.ts'
import { listAppHosts } from '../../world/config.ts'
import { requireAwaited } from './awaited.ts'
import type { Failure } from './failure.ts'
import { blameArbitrary, type Drawn, draw, isArbitrary } from './fault-arbitrary.ts'
import { SCENARIO_SEARCH_OPTIONS, type ScenarioSearchOptions, searchScenarios } from './fuzz.ts'
import { drawInput, type Input, throwChangedInput, toInput } from './inputs.ts'
import { openScenario, rejectSeveralVersions } from './open-scenario.ts'
import { identifyTest, type Replay, type TestIdentity } from './replay.ts'
import {
  hasOnlyIdleFaults,
  readLimits,
  requireLiveFaults,
  runSearch,
  SEARCH_OPTIONS,
  type SearchOptions,
  type SearchResult,
  skipsNearlyAll,
  type TestRun,
  type TestSubject,
  throwIdleExample,
} from './search.ts'
import {
  type Outcome,
  replayWorld,
  requirePass,
  runWorld,
  WORLD_OPTIONS,
  type WorldOptions,
} from './simulate.ts'
import type { World } from './world.ts'

/** Options of `check`. If fast-check has a global `numRuns`, that is the default of `runs`. */
export interface CheckOptions<T = unknown>
  extends Omit<WorldOptions, 'seed' | 'faults'>,
    SearchOptions {
  /**
   * The seed from which each run's faults and world seed are generated. Default: fast-check's seed,
   * which is random.
   */
  readonly seed?: number
  /**
   * The faults to generate, or an arbitrary of your own. By default, faults are placed and
   * sized by the run without faults: its length, and its applications' calls, leases, watches and
   * auth tokens. With `false`, only the scenarios, the inputs and the seeds are generated.
   */
  readonly faults?: FaultOptions | fc.Arbitrary<readonly Step[]> | false
  /**
   * Generates the second argument of the body. Each value first runs without faults, and is shrunk
   * together with them. It must be plain data, and every run gets a copy. Not allowed with `everyStep`. Default: none.
   */
  readonly inputs?: fc.Arbitrary<T>
  /**
   * Cases that run before the generated ones, and do not count towards `runs`. An example also fails
   * if `fc.pre` skips it, if one of its faults never starts, or if none takes effect. One that passes
   * is repeated up to 30 times with its faults on the neighbouring requests, where the options in
   * `faults` allow them. Default: none.
   */
  readonly examples?: readonly Example<NoInfer<T>>[]
}

/** One case of a `check` with a body, as a failure prints it. */
export interface Example<T = unknown> {
  /** The scenario. Required if `check` has an arbitrary of them. Default: that of `check`. */
  readonly cluster?: ScenarioArgument
  /** The second argument of the body. Required if `check` has `inputs`. */
  readonly input?: T
  /** The seed of the world. Default: 1. */
  readonly seed?: number
  /** Steps whose `at` counts from the start of the body. Default: none. */
  readonly faults?: readonly Step[]
}

/** Options of a `check` without a body. */
export interface ScenarioCheckOptions extends Omit<ScenarioSearchOptions, 'faults'> {
  /** The faults to generate. With `false`, only the scenarios and the seeds are generated. */
  readonly faults?: NonNullable<ScenarioSearchOptions['faults']> | false
  /**
   * When properties begin to apply and faults may start: once the cluster is up, or at power-on.
   * The times of faults are relative to it. Default: the scenario's `from`, or `up`.
   */
  readonly from?: 'up' | 'power-on'
}

const CHECK_OPTIONS: OptionRules<CheckOptions> = {
  ...WORLD_OPTIONS,
  ...SEARCH_OPTIONS,
  seed: { expected: 'an integer', accepts: Number.isSafeInteger },
  faults: {
    ...either(OBJECT, oneOf(false)),
    expected:
      'options such as { kinds: [...] }, an arbitrary or false. To run one list of faults, use simulate()',
  },
  inputs: { expected: 'an arbitrary of fast-check', accepts: isArbitrary },
  examples: listOf({ ...OBJECT, expected: 'a case such as { input, seed, faults }' }),
}

const EXAMPLE_OPTIONS: OptionRules<Example> = {
  cluster: CHECKED_LATER,
  input: CHECKED_LATER,
  seed: CHECK_OPTIONS.seed,
  faults: WORLD_OPTIONS.faults,
}

const SCENARIO_CHECK_OPTIONS: OptionRules<ScenarioCheckOptions> = {
  ...SCENARIO_SEARCH_OPTIONS,
  seed: CHECK_OPTIONS.seed,
  from: CHECK_OPTIONS.from,
  faults: {
    expected:
      'options such as { kinds: [...] }, or false. Generate your own faults as the steps of an arbitrary of scenarios',
    accepts: (value) => value === false || (OBJECT.accepts(value) && !isArbitrary(value)),
  },
}

interface Case {
  readonly scenario: Drawn<ScenarioArgument>
  readonly input: Input | undefined
  readonly isExample?: boolean
  readonly faults: FaultList
  /** Present if `faults` come from the user's arbitrary. */
  readonly drawnFaults?: Drawn<readonly Step[]>
  /** The seed of the world. */
  readonly seed: number
}

/** A search that skips nearly all its runs gives up once it has skipped this many. */
const MIN_SKIPS_TO_GIVE_UP = 50

/**
 * Checks `properties` and the built-in invariants in many runs of a scenario, with generated faults.
 * This is the search of `etcdsim fuzz FILE`: each seed first runs without faults, which must pass.
 * With faults, the history must be linearizable and the cluster must recover. Some runs also get a
 * burst of clients on keys under `k/`, unless `faults.exclude` has `workload`.
 *
 * @param cluster A scenario as for `simulate`, or a fast-check arbitrary of them. Without a
 *   `duration`, it lasts 30 s beyond its last step or expectation.
 * @throws {RunFailedError} With the failure, the shrunk scenario and a command that reruns the test on it.
 * @example
 * ```ts
 * import { check, eventually } from 'etcdsim/testing'
 *
 * await check(3, { seed: 1, runs: 5, properties: [eventually('it heals', ({ healthy }) => healthy)] })
 * ```
 */
export function check(
  cluster: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  options?: ScenarioCheckOptions,
): Promise<SearchResult>
/**
 * Checks that `body` passes in many worlds, with generated faults. The first run has no faults. A
 * run that fails is repeated, to make sure that it is deterministic, and then shrunk to the fewest
 * and shortest faults that fail in the same way. A run also fails if its history is not
 * linearizable, if etcd exits with an error that no fault explains, or if the cluster does not
 * recover once the faults have ended. Prints the number of runs and of effective
 * faults to standard error. A search fails if no fault had an effect, or only in runs that were set aside.
 *
 * `fc.pre` in the body skips a run, which does not count towards `runs`. A search fails if it skips
 * more than 95% of its runs.
 *
 * The error prints the failing case as a literal. Add it to `examples` to keep it as a regression test.
 *
 * @param cluster The size of the cluster, a scenario as for `simulate`, or a fast-check arbitrary
 *   of them, which is shrunk with the faults.
 * @throws {RunFailedError} For the smallest failing run, with a timeline and a command that reruns
 *   the test in that world.
 * @example
 * ```ts
 * import { check } from 'etcdsim/testing'
 *
 * await check(3, { runs: 3 }, async (world) => {
 *   await world.runApp((machine) => world.v3(machine).put(machine, 'up').catch(() => undefined))
 *   world.assert({ linearizable: true })
 * })
 * ```
 */
export function check<T = undefined>(
  cluster: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  options: CheckOptions<T>,
  body: (world: World, input: T) => unknown,
): Promise<SearchResult>
export async function check(
  scenarios: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  given: CheckOptions | ScenarioCheckOptions = {},
  body?: Body,
): Promise<SearchResult> {
  // Each overload has its own options, which are validated next.
  const [options, withoutBody] = [given as CheckOptions, given as ScenarioCheckOptions]
  if (options?.inputs !== undefined && (body === undefined || options.everyStep))
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: 'The option "inputs" needs a body, and excludes "everyStep".',
      hint: 'Write check(cluster, { inputs }, (world, input) => ...), or call check once for each input.',
    })
  if (body === undefined)
    validateOptions('check without a body', withoutBody, SCENARIO_CHECK_OPTIONS)
  else validateOptions('check', options, CHECK_OPTIONS)
  if (options.everyStep && isArbitrary(scenarios))
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: 'everyStep needs a single scenario, and not an arbitrary.',
      hint: 'Call check once for each scenario.',
    })
  if (!isArbitrary(scenarios)) rejectSeveralVersions(scenarios)
  const defaults = fc.readConfigureGlobal()
  const { seed = defaults.seed ?? randomInt(2 ** 31), from } = options
  const { runs } = readLimits(options, defaults.numRuns)
  if (body !== undefined) {
    requireArgument('body of check', body, FUNCTION)
    const settings = { ...options, seed, runs }
    const runner = new CaseRunner(scenarios, settings, body)
    const result = runSearch(new BodySearch(runner), runner.test, settings)
    return requireAwaited('check', result, options.signal)
  }
  const result = searchScenarios<ScenarioArgument>(
    { scenarios, open: (...args) => openScenario(...args, from), points: [] },
    { ...withoutBody, seed, runs },
  )
  return requireAwaited('check', result, options.signal)
}

interface BodyRun extends TestRun {
  readonly tried: Case
  readonly outcome: Outcome<unknown>
  readonly space: FaultSpace | undefined
  /** False if the scenario fails without faults. */
  readonly needsFaults: boolean
}

type Body = (world: World, input: unknown) => unknown

/** The run without faults of a scenario and an input. It has no `baseline` if no run with faults follows. */
interface BaselineRun extends Pick<Case, 'scenario' | 'input'> {
  readonly outcome: Outcome<unknown>
  readonly baseline: Baseline | undefined
}

/** Creates the cases of a body, and runs each against its baseline. */
class CaseRunner {
  readonly test: TestIdentity
  readonly scenarios: ScenarioArgument | fc.Arbitrary<ScenarioArgument>
  readonly options: CheckOptions & { readonly seed: number; readonly runs: number }
  readonly watched: ReturnType<typeof watchBugs>
  readonly examples: readonly Case[]
  private readonly body: Body
  private cached: BaselineRun | undefined

  constructor(scenarios: CaseRunner['scenarios'], options: CaseRunner['options'], body: Body) {
    this.test = identifyTest(options.name)
    this.scenarios = scenarios
    this.options = options
    this.watched = watchBugs(options.bugs)
    this.body = body
    this.examples = (options.examples ?? []).map((one, index) => this.readExample(one, index))
  }

  /** Returns the case of a seed, without faults. */
  drawCase(seed: number): Case {
    const { inputs } = this.options
    const input = inputs && drawInput(inputs, `${seed}`)
    return { scenario: draw(this.scenarios, seed), input, faults: [], seed }
  }

  private readExample(example: Example, index: number): Case {
    validateOptions(`examples[${index}]`, example, EXAMPLE_OPTIONS)
    const { cluster = this.scenarios, seed = 1, faults = [] } = example
    const { inputs } = this.options
    if (isArbitrary(cluster) || 'input' in example !== (inputs !== undefined))
      throwIssue({
        code: 'BAD_ARGUMENT',
        message: `examples[${index}] does not match what check generates.`,
        hint: 'Give it an "input" if and only if check has "inputs", and a "cluster" if check has an arbitrary of scenarios.',
      })
    const input = inputs && toInput(example.input, index)
    return { scenario: draw(cluster, seed), input, faults: [faults], seed, isExample: true }
  }

  /**
   * Consecutive cases with the same scenario and input share a baseline, which has the seed of the
   * search. In a search without faults, each case is its own baseline.
   */
  async findBaseline(one: Case): Promise<BaselineRun> {
    if (this.options.faults === false) return this.runBaseline(one)
    if (
      this.cached?.scenario.value !== one.scenario.value ||
      this.cached?.input?.text !== one.input?.text
    )
      this.cached = undefined
    this.cached ??= await this.runBaseline({ ...one, seed: this.options.seed })
    // A skipped baseline shows only the start of the body, so the case's own seed gets a try. If that
    // is skipped too, the faults aim at that start.
    const { isSkipped, simulation } = this.cached.outcome
    if (isSkipped && simulation.seed !== `${one.seed}`) this.cached = await this.runBaseline(one)
    return this.cached
  }

  async runBaseline({ scenario, input, seed, isExample = false }: Case): Promise<BaselineRun> {
    const outcome = await this.runOnce({ scenario, input, seed, isExample, faults: [] })
    const isFinal = outcome.failure !== undefined || (this.options.faults === false && !isExample)
    const baseline = isFinal ? undefined : observeBaseline(outcome.simulation)
    return { scenario, input, outcome, baseline }
  }

  /** Returns the outcome of the baseline instead, if that fails or the search has no faults. */
  async run(one: Case, first?: BaselineRun): Promise<Outcome<unknown>> {
    const { outcome, baseline } = first ?? (await this.findBaseline(one))
    return baseline === undefined ? outcome : this.runOnce(one, baseline)
  }

  /** A simpler scenario may lack what the faults need, and a signal must not lose the failure. */
  tryRun(one: Case): Promise<Outcome<unknown> | undefined> {
    return this.run(one).catch((thrown) => {
      if (!(thrown instanceof SimError || this.options.signal?.aborted)) throw thrown
      return undefined
    })
  }

  async runOnce(one: Case, baseline?: Baseline): Promise<Outcome<unknown>> {
    const { test, options, watched } = this
    const { scenario, input, seed, isExample = false } = one
    watched.setScenario(scenario.value)
    const world = { echo: false, ...options, faults: one.faults.flat(), seed }
    const drawn = scenario.value === this.scenarios ? undefined : scenario.value
    const settings = {
      test,
      signal: options.signal,
      isSearch: true,
      watchBug: watched.watchBug,
      isExample,
      baseline,
      drawn,
      input,
    }
    const outcome = await runWorld(scenario.value, world, this.bindBody(input), settings).catch(
      (thrown) => blameArbitrary(thrown, one.drawnFaults?.value ?? drawn, options.seed),
    )
    return outcome.isSkipped ? { ...outcome, failure: undefined } : outcome
  }

  replay(replay: Replay): Promise<Outcome<unknown>> {
    const { inputs, faults: _, ...options } = this.options
    const { origin = '0', text } = replay.input ?? {}
    const input =
      typeof origin === 'number'
        ? this.examples[origin]?.input
        : inputs && drawInput(inputs, origin)
    if (input?.text !== text) throwChangedInput()
    const { value } = draw(this.scenarios, options.seed)
    return replayWorld(value, options, this.bindBody(input), { test: this.test, replay })
  }

  /** The value is created outside the world, so that a generated and a written one give the same run. */
  private bindBody(input: Input | undefined): (world: World) => unknown {
    const { body } = this
    const value = input?.create()
    return (world) => body(world, value)
  }
}

/** The search of a `check` with a body. */
class BodySearch implements TestSubject<PlannedCase, BodyRun> {
  private readonly runner: CaseRunner
  private readonly faultOptions: FaultOptions
  private readonly faultArbitrary: fc.Arbitrary<readonly Step[]> | undefined
  private readonly spaces = new WeakMap<BaselineRun, FaultSpace>()
  /** The outcomes of the last case and of its baseline. */
  private latest: { outcome: Outcome<unknown>; first: Outcome<unknown> } | undefined
  /** The failures of the applications that no input has given anything to do. */
  private idleApps: Outcome<unknown>['idleApps']
  private started = 0
  private skipped = 0

  constructor(runner: CaseRunner) {
    const { faults = {}, everyStep } = runner.options
    this.runner = runner
    this.faultArbitrary = isArbitrary(faults) ? faults : undefined
    this.faultOptions = isArbitrary(faults) || !faults ? {} : faults
    validateFaultOptions(this.faultOptions)
    if (this.faultArbitrary && everyStep) throwNoSteps()
  }

  async runExamples(log: (line: string) => void): Promise<void> {
    const { runner } = this
    for (const [index, example] of runner.examples.entries()) {
      const name = `examples[${index}]`
      const first = await runner.runBaseline(example)
      const outcome = await runner.run(example, first)
      if (outcome.isSkipped) throwIdleExample(name, 'fc.pre skipped it')
      const { evidence } = requirePass(outcome, `Failed in ${name}.`)
      const unstarted = outcome.listUnstartedFaults().map((step) => formatLiteral(step))
      // If the faults have become idle, a bug that is still there is the more useful failure.
      const nearby = await this.repeatExample(name, example, first)
      requireLiveFaults(name, outcome.faults, { ...evidence.faults.generated, unstarted })
      for (const exemption of outcome.exemptions) log(`${name}: ${describeExemption(exemption)}`)
      for (const text of new Set(nearby.map(describeExemption))) log(`${name}, moved: ${text}`)
    }
  }

  /** Runs an example with its faults on the neighbouring requests, and returns the exemptions of those runs. */
  private async repeatExample(name: string, example: Case, first: BaselineRun) {
    const exemptions: Exemption[] = []
    const space = this.findExampleSpace(first)
    if (space === undefined) return exemptions
    for (const { steps, reportUnstarted } of listNeighbours(space, example.faults.flat())) {
      const moved = { ...example, faults: [steps], isExample: false }
      const outcome = await this.runner.run(moved, first)
      if (outcome.isSkipped) continue
      requirePass(outcome, `Failed in ${name}, with its faults moved to neighbouring requests.`)
      exemptions.push(...outcome.exemptions)
      reportUnstarted(outcome.listUnstartedFaults())
    }
    return exemptions
  }

  /** Only options tell where else the test must survive a fault. They may have none for an example's scenario and input. */
  private findExampleSpace(first: BaselineRun): FaultSpace | undefined {
    if (this.faultArbitrary || this.runner.options.faults === false) return undefined
    try {
      return this.findSpace(first)
    } catch (thrown) {
      if (thrown instanceof SimError && thrown.issues[0]?.code === 'TESTING_NO_APPLICABLE_FAULT')
        return undefined
      throw thrown
    }
  }

  async listCases(tally: SearchTally): Promise<Iterable<PlannedCase>> {
    const { runner } = this
    const { seed, runs, everyStep, inputs } = runner.options
    const initial = runner.drawCase(seed)
    const { outcome } = await runner.findBaseline(initial)
    this.record(outcome, outcome)
    const difference = findDifference(outcome, await runner.runOnce(initial))
    // A generated scenario or input that fails as it is can be shrunk, like any other case.
    if (outcome.failure && !difference && (inputs || isArbitrary(runner.scenarios)))
      return [initial]
    if (!outcome.isSkipped) requirePass(outcome, difference ?? 'Failed without any fault.')
    if (difference !== undefined) console.error(`etcdsim: "${runner.test.name}": ${difference}`)
    const cases = everyStep
      ? listEveryStepCases(() => this.latest?.outcome ?? outcome, this.faultOptions, seed)
      : drawSeeds(seed)
    return limitCases(cases, runs, tally, () => this.skipped)
  }

  async run(planned: PlannedCase): Promise<BodyRun | undefined> {
    const { runner } = this
    const drawn = { ...runner.drawCase(planned.seed), ...planned }
    const opened = await runner.findBaseline(drawn)
    const space = this.findSpace(opened)
    const turn = (runner.options.seed >>> 0) + this.started + this.skipped
    const tried = { ...drawn, ...chooseFaults(planned, this.faultArbitrary ?? space, turn) }
    const outcome = await runner.run(tried, opened)
    const first = opened.outcome
    this.record(outcome, first)
    if (outcome.isSkipped) {
      this.skipped += 1
      return undefined
    }
    this.started += 1
    const coverage = space && measureClientCoverage(outcome.simulation, space.profile)
    const idleBugs = runner.watched.listIdleBugs()
    const counts = toTestRun(outcome, first.isSkipped ? outcome : first)
    const needsFaults = first.failure === undefined
    const gaps = runner.options.faults !== false ? findGaps(outcome, first, space) : undefined
    return { ...counts, ...coverage, gaps, idleBugs, tried, outcome, space, needsFaults }
  }

  private findSpace(first: BaselineRun): FaultSpace | undefined {
    if (first.baseline && !this.spaces.has(first))
      this.spaces.set(first, createSpace(first.outcome, this.faultOptions))
    return this.spaces.get(first)
  }

  private record(outcome: Outcome<unknown>, first: Outcome<unknown>): void {
    this.latest = { outcome, first }
    const { idleApps = this.idleApps } = first
    this.idleApps = (this.idleApps ?? idleApps)?.filter(({ message }) =>
      idleApps?.some((one) => one.message === message),
    )
  }

  async shrink(
    { tried, outcome, space, needsFaults }: BodyRun,
    budget: ShrinkBudget,
  ): Promise<Error> {
    const { runner } = this
    const failure = assertDefined(outcome.failure, 'only a failed run is shrunk')
    const change = findDifference(outcome, (await runner.tryRun(tried)) ?? outcome)
    if (change !== undefined) return failure.annotate(change)
    const shrunk = await shrinkCase(
      { tried, failure, outcome },
      (one) => runner.tryRun(one),
      space,
      budget,
    )
    const caveat = shrunk.isMinimal
      ? ''
      : ` Shrinking ${budget.signal?.aborted ? 'was aborted' : 'reached shrinkTime'}, so some faults may be unnecessary.`
    const where = needsFaults ? `in run ${this.started} of` : 'without any fault in'
    return shrunk.failure.annotate(
      `Failed ${where} check with seed ${runner.options.seed}.${caveat}`,
    )
  }

  async replay(replay: Replay): Promise<TestRun> {
    const outcome = await this.runner.replay(replay)
    requirePass(outcome)
    return toTestRun(outcome, outcome)
  }

  listProblems(tally: SearchTally): readonly string[] {
    const { first } = assertDefined(this.latest, 'a baseline has run')
    return [
      ...(this.idleApps ?? []).map(({ message, hint }) => `${message} ${hint}`),
      ...tally.listProblems(describeIdleSearch(first, tally)),
    ]
  }

  countSkipped(): number {
    return this.skipped
  }

  summarize(tally: SearchTally): readonly string[] {
    return tally.hasFaults ? [`Reached: ${formatCoverage(tally)}.`] : []
  }
}

const toTestRun = (
  { simulation, result, exemptions }: Outcome<unknown>,
  first: Outcome<unknown>,
): TestRun => ({
  seed: simulation.seed,
  verdict: result?.verdict.kind ?? 'failed',
  knownBugs: result?.verdict.knownBugs,
  evidence: result?.evidence ?? null,
  exemptions,
  customChecks: selectCustomChecks(
    [first.simulation, simulation].flatMap((one) => summarizeChecks(one)),
  ),
  withoutFaults: first.result,
})

function* limitCases(
  cases: Iterable<PlannedCase>,
  runs: number,
  tally: SearchTally,
  countSkipped: () => number,
) {
  for (const one of cases) {
    yield one
    const skipped = countSkipped()
    if (skipped >= MIN_SKIPS_TO_GIVE_UP && skipsNearlyAll(skipped, tally.runs)) return
    const isUntested =
      tally.hasFaults && (tally.faults.effective === 0 || tally.hasOnlySetAsideFaults)
    const isUndecided = isUntested && tally.runs < MIN_RUNS_TO_GIVE_UP
    if (tally.runs >= runs && !isUndecided) return
  }
}

function describeIdleSearch(
  { faultsEndAt, timeline }: Outcome<unknown>,
  { runs, faults: { applied } }: SearchTally,
): string {
  return [
    `It made ${formatCount(runs, 'run')}.`,
    '  Expected: a fault that touches a packet, a connection, a process or a disk',
    `  Received: ${formatCount(applied, 'fault')} injected, in a test that lasts ${formatDuration(faultsEndAt - timeline.origin)} before it ends or stops the faults`,
    applied === 0
      ? '  Hint:     Faults need time: await requests, world.runApp() or world.advance() before the test ends or stops them. With keepQuorum, most also need three members.'
      : '  Hint:     Choose other `faults`, or let the test do more while they are active. For a test without them, pass `faults: false`.',
  ].join('\n')
}

function createSpace(outcome: Outcome<unknown>, given: FaultOptions): FaultSpace {
  const { simulation, machines, calls, faultsEndAt } = outcome
  const { origin } = outcome.timeline
  const profile = createProfile({ simulation, calls, origin, end: faultsEndAt })
  const cluster = profileCluster(simulation, { origin, end: origin + ms(profile.lengthMs) })
  const appHosts = listAppHosts(simulation.scenario.machines)
  const options = { etcdVersion: simulation.scenario.etcdVersion, appHosts, ...given }
  const hosts = [...new Set([...machines, ...cluster.machines])]
  return createFaultSpace(hosts, options, { profile, isRealTime: false }, cluster)
}

/** A case before the baseline of its scenario has run. Only `everyStep` knows its faults by then. */
type PlannedCase = Pick<Case, 'seed'> & Partial<Pick<Case, 'faults'>>

function* drawSeeds(searchSeed: number): Generator<PlannedCase> {
  const seeds = new Random(`check ${searchSeed}`)
  for (;;) yield { seed: seeds.between(0, 2 ** 31 - 1) }
}

function chooseFaults(
  { seed, faults }: PlannedCase,
  source: FaultSpace | fc.Arbitrary<readonly Step[]> | undefined,
  turn: number,
) {
  if (faults !== undefined || source === undefined) return { faults: faults ?? [] }
  if (isArbitrary(source)) return toFaults(draw(source, seed))
  return { faults: drawFaults(source, new Random(`faults ${seed}`), `${turn}`) }
}

function toFaults(drawnFaults: Drawn<readonly Step[]>) {
  requireArgument('value of the arbitrary in "faults"', drawnFaults.value, WORLD_OPTIONS.faults)
  return { drawnFaults, faults: drawnFaults.value.map((step) => [step]) }
}

/** @param getLatest Returns the run of the last case that was yielded, or at first the baseline. */
function* listEveryStepCases(
  getLatest: () => Outcome<unknown>,
  options: FaultOptions,
  seed: number,
): Generator<PlannedCase> {
  const singles = listFaultsAtSteps(getLatest(), options, seed).faults
  if (singles.length === 0) throwNoSteps()
  for (const first of singles) {
    yield { faults: [first.steps], seed }
    if ((options.max ?? 1) === 1) continue
    const { space, faults } = listFaultsAtSteps(getLatest(), options, seed)
    for (const next of selectSecondFaults(space, first, faults))
      yield { faults: [first.steps, next.steps], seed }
  }
}

function listFaultsAtSteps(outcome: Outcome<unknown>, options: FaultOptions, seed: number) {
  const { calls, timeline } = outcome
  if (calls.length === 0) {
    const space = createSpace(outcome, { ...options, appHosts: [] })
    return { space, faults: listEveryStep(space, seed) }
  }
  const space = createSpace(outcome, options)
  const { afterUs, withinUs } = readTimes(options)
  const atCalls = calls.flatMap((call, index) => {
    const at = call.at - timeline.origin
    if (at < afterUs || at > withinUs) return []
    return listFaultsAtCall(space, calls.slice(0, index + 1)).map((one) => ({ ...one, at }))
  })
  return { space, faults: new Random(`every step ${seed}`).shuffle(atCalls) }
}

/**
 * Returns the failure of the simplest case that fails in the same way.
 * @param run Returns undefined for a case that could not run.
 */
async function shrinkCase(
  failed: { readonly tried: Case; readonly failure: Failure; readonly outcome: Outcome<unknown> },
  run: (one: Case) => Promise<Outcome<unknown> | undefined>,
  space: FaultSpace | undefined,
  budget: ShrinkBudget,
) {
  const original = failed.tried
  const target = { key: failed.failure.signature, at: 0 }
  let simplest = failed
  const faultPasses = space === undefined || original.drawnFaults ? [] : listFaultPasses(space)
  const subject: Shrinkable<Case> = {
    identify: (one) => JSON.stringify({ ...one, input: one.input?.text }),
    passes: [
      ...faultPasses.map(
        (pass) => (one: Case) => pass(one.faults).map((faults) => ({ ...one, faults })),
      ),
      (one) =>
        one.drawnFaults?.listSimpler().map((drawn) => ({ ...one, ...toFaults(drawn) })) ?? [],
      (one) => one.scenario.listSimpler().map((scenario) => ({ ...one, scenario })),
      (one) => one.input?.listSimpler().map((input) => ({ ...one, input })) ?? [],
    ],
    async run(candidate) {
      const outcome = await run(candidate)
      if (outcome?.failure?.signature !== target.key) return []
      simplest = { tried: candidate, failure: outcome.failure, outcome }
      return [target]
    },
    reseed: (one, { faults }) =>
      one.faults.length > 0 && one.faults.length < faults.length
        ? [1, 2, 3, 4].map((offset) => ({ ...one, seed: one.seed + offset }))
        : [],
  }
  const { isMinimal } = await shrink(original, [target], subject, budget)
  // An example with a fault that never starts, or with only idle ones, would fail even after the fix.
  const { simulation, faults, listUnstartedFaults } = simplest.outcome
  const { generated } = examineFaults({ simulation, hasGeneratedFaults: true }).counts
  const steps = simplest.tried.faults.flat()
  const idle = hasOnlyIdleFaults(faults, generated) ? steps : listUnstartedFaults()
  const live = steps.filter((step) => !idle.includes(step)).map((step) => [step])
  if (idle.length > 0)
    await subject.run({ ...simplest.tried, faults: live }, new AbortController().signal)
  return { failure: simplest.failure, isMinimal }
}

/** Describes how two runs of the same world differ, if they do. */
function findDifference(first: Outcome<unknown>, second: Outcome<unknown>): string | undefined {
  const isSameResult = first.failure?.signature === second.failure?.signature
  if (isSameResult && first.fingerprint === second.fingerprint) return undefined
  const [a, b] = [first, second].map(({ timeline }) =>
    timeline.rows.map(({ at, host, text }) => `${formatTimeMs(at)} ${host} ${text}`),
  )
  const index = a?.findIndex((row, position) => row !== b?.[position]) ?? -1
  return [
    'The test is not deterministic: a second run with the same seed and faults differed, so a failure cannot be shrunk or replayed.',
    ...(index < 0
      ? []
      : [`  first run: ${a?.[index]}`, `  second run:${b?.[index] ?? ' (ended)'}`]),
    'Look for state that outlives a run: a variable outside the test, a file, or a library that the test file imports. An entry module gets fresh libraries.',
  ].join('\n')
}

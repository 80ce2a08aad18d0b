import { randomInt } from 'node:crypto'
import fc from 'fast-check'
import {
  FUNCTION,
  OBJECT,
  type OptionRules,
  requireArgument,
  validateOptions,
} from '../../base/arguments.ts'
import { assertDefined } from '../../base/assert.ts'
import { SimError, throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { ms } from '../../base/time.ts'
import { formatTimeMs } from '../../harness/engine/assertions/actual.ts'
import { selectCustomChecks, summarizeChecks } from '../../harness/run/run.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { type Baseline, observeBaseline } from '../../harness/verdict/baseline.ts'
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
import { type SearchTally, watchBugs } from '../../search/tally.ts'
import { findGaps } from '../../search/untested.ts'
import type { Failure } from './failure.ts'
import { blameArbitrary, type Drawn, draw, isArbitrary } from './fault-arbitrary.ts'
import { SCENARIO_SEARCH_OPTIONS, type ScenarioSearchOptions, searchScenarios } from './fuzz.ts'
import { openScenario } from './open-scenario.ts'
import { identifyTest } from './replay.ts'
import {
  readLimits,
  runSearch,
  SEARCH_OPTIONS,
  type SearchOptions,
  type SearchResult,
  skipsNearlyAll,
  type TestRun,
  type TestSubject,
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
export interface CheckOptions extends Omit<WorldOptions, 'seed' | 'faults'>, SearchOptions {
  /**
   * The seed from which each run's faults and world seed are generated. Default: fast-check's seed,
   * which is random.
   */
  readonly seed?: number
  /**
   * The faults to generate, or an arbitrary of your own. By default, faults are placed and
   * sized by the run without faults: its length, and its applications' calls, leases, watches and
   * auth tokens.
   */
  readonly faults?: FaultOptions | fc.Arbitrary<readonly Step[]>
}

/** Options of a `check` without a body. */
export interface ScenarioCheckOptions extends ScenarioSearchOptions {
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
    ...OBJECT,
    expected:
      'options such as { kinds: [...] } or an arbitrary. To run one list of faults, use simulate()',
  },
}

const SCENARIO_CHECK_OPTIONS: OptionRules<ScenarioCheckOptions> = {
  ...SCENARIO_SEARCH_OPTIONS,
  seed: CHECK_OPTIONS.seed,
  from: CHECK_OPTIONS.from,
  faults: {
    expected:
      'options such as { kinds: [...] }. Generate your own faults as the steps of an arbitrary of scenarios',
    accepts: (value) => OBJECT.accepts(value) && !isArbitrary(value),
  },
}

interface Case {
  readonly scenario: Drawn<ScenarioArgument>
  readonly faults: FaultList
  /** Present if `faults` come from the user's arbitrary. */
  readonly drawnFaults?: Drawn<readonly Step[]>
  /** The seed of the world. */
  readonly seed: number
}

/** A shorter search is extended to this many runs before it fails for having tested no fault. */
const MIN_RUNS_WITHOUT_EFFECT = 30
/** A search that skips nearly all its runs gives up once it has skipped this many. */
const MIN_SKIPS_TO_GIVE_UP = 50

/**
 * Checks `properties` and the built-in invariants in many runs of a scenario, with generated faults.
 * This is the search of `etcdsim fuzz FILE`: each seed first runs without faults, which must pass.
 * With faults, the history must be linearizable and the cluster must recover.
 *
 * @param cluster A scenario as for `simulate`, or a fast-check arbitrary of them. Without a
 *   `duration`, it lasts 30 s beyond its last step or expectation.
 * @throws An error with the failure, the shrunk scenario and a command that reruns the test on it.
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
 * The error lists the faults as steps. With the printed seed, they reproduce the failure as the
 * `steps` of a scenario that is passed to `simulate`.
 *
 * @param cluster The size of the cluster, a scenario as for `simulate`, or a fast-check arbitrary
 *   of them, which is shrunk with the faults.
 * @throws The error of the smallest failing run, with a timeline and a command that reruns the test
 *   in that world.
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
export function check(
  cluster: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  options: CheckOptions,
  body: (world: World) => unknown,
): Promise<SearchResult>
export async function check(
  scenarios: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  options: CheckOptions = {},
  body?: (world: World) => unknown,
): Promise<SearchResult> {
  // The first overload has these options, which are validated next.
  const withoutBody = options as ScenarioCheckOptions
  if (body === undefined)
    validateOptions('check without a body', withoutBody, SCENARIO_CHECK_OPTIONS)
  else validateOptions('check', options, CHECK_OPTIONS)
  if (options.everyStep && isArbitrary(scenarios))
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: 'everyStep needs a single scenario, and not an arbitrary.',
      hint: 'Call check once for each scenario.',
    })
  const defaults = fc.readConfigureGlobal()
  const { seed = defaults.seed ?? randomInt(2 ** 31), from } = options
  const { runs } = readLimits(options, defaults.numRuns)
  if (body !== undefined) return checkBody(scenarios, { ...options, seed, runs }, body)
  return searchScenarios<ScenarioArgument>(
    { scenarios, open: (...args) => openScenario(...args, from), points: [] },
    { ...withoutBody, seed, runs },
  )
}

interface BodyRun extends TestRun {
  readonly input: Case
  readonly outcome: Outcome<unknown>
  /** False if the scenario fails without faults. */
  readonly needsFaults: boolean
}

function checkBody(
  scenarios: ScenarioArgument | fc.Arbitrary<ScenarioArgument>,
  options: CheckOptions & { readonly seed: number; readonly runs: number },
  body: (world: World) => unknown,
): Promise<SearchResult> {
  requireArgument('body of check', body, FUNCTION)
  const { seed, runs, signal, faults: given = {}, ...shared } = options
  const initial: Case = { scenario: draw(scenarios, seed), faults: [], seed }
  const arbitrary = isArbitrary(given) ? given : undefined
  const faultOptions = isArbitrary(given) ? {} : { appHosts: shared.hosts ?? [], ...given }
  validateFaultOptions(faultOptions)
  if (arbitrary && options.everyStep) throwNoSteps()
  const test = identifyTest(options.name)
  const { bugs, listIdleBugs } = watchBugs(options.bugs)
  const run = async (one: Case, baseline?: Baseline) => {
    const world = { echo: false, ...shared, bugs, faults: one.faults.flat(), seed: one.seed }
    const drawn = isArbitrary(scenarios) ? one.scenario.value : undefined
    const outcome = await runWorld(one.scenario.value, world, body, {
      test,
      signal,
      isSearch: true,
      baseline,
      drawn,
    }).catch((thrown) => blameArbitrary(thrown, one.drawnFaults?.value ?? drawn, seed))
    return outcome.isSkipped ? { ...outcome, failure: undefined } : outcome
  }
  const runBaseline = async (scenario: Case['scenario'], worldSeed = seed) => {
    const outcome = await run({ ...initial, scenario, seed: worldSeed })
    if (outcome.failure !== undefined) return { scenario, outcome }
    const space = createSpace(outcome, faultOptions)
    return { scenario, outcome, space, baseline: observeBaseline(outcome.simulation) }
  }
  let opened: Awaited<ReturnType<typeof runBaseline>>
  let latest: Outcome<unknown>
  let started = 0
  let skipped = 0
  /**
   * Consecutive cases of one scenario share its baseline. A skipped baseline shows only the start of
   * the body, so the case's own seed gets a try. If that is skipped too, the faults aim at that start.
   */
  const open = async ({ scenario, seed: own }: Pick<Case, 'scenario' | 'seed'>) => {
    if (scenario.value !== opened.scenario.value) opened = await runBaseline(scenario)
    const { isSkipped, simulation } = opened.outcome
    if (isSkipped && simulation.seed !== `${own}`) opened = await runBaseline(scenario, own)
    return opened
  }
  /** Returns the baseline of the case's scenario instead, if that fails. */
  const rerun = async (one: Case) => {
    const { outcome, baseline } = await open(one)
    return baseline === undefined ? outcome : run(one, baseline)
  }
  /** A simpler scenario may lack what the faults need, and a signal must not lose the failure. */
  const tryRerun = (one: Case) =>
    rerun(one).catch((thrown) => {
      if (!(thrown instanceof SimError || signal?.aborted)) throw thrown
      return undefined
    })
  const subject: TestSubject<PlannedCase, BodyRun> = {
    async listCases(tally) {
      opened = await runBaseline(initial.scenario)
      latest = opened.outcome
      const difference = findDifference(latest, await run(initial))
      // A generated scenario that fails as it is can be shrunk, like any other case.
      if (latest.failure && !difference && isArbitrary(scenarios)) return [initial]
      if (!latest.isSkipped) requirePass(latest, difference ?? 'Failed without any fault.')
      if (difference !== undefined) console.error(`etcdsim: "${test.name}": ${difference}`)
      const cases = options.everyStep
        ? listEveryStepCases(() => latest, faultOptions, seed)
        : drawSeeds(seed)
      return limitCases(cases, runs, tally, () => skipped)
    },
    async run(planned) {
      const scenario = draw(scenarios, planned.seed)
      const { space, outcome: first } = await open({ scenario, seed: planned.seed })
      const input = { scenario, ...planned, ...chooseFaults(planned, arbitrary ?? space) }
      latest = await rerun(input)
      if (latest.isSkipped) {
        skipped += 1
        return undefined
      }
      started += 1
      const coverage = space && measureClientCoverage(latest.simulation, space.profile)
      const idleBugs = listIdleBugs()
      const counts = toTestRun(latest, first.isSkipped ? latest : first)
      const needsFaults = first.failure === undefined
      const gaps = findGaps(latest.simulation, latest)
      return { ...counts, ...coverage, gaps, idleBugs, input, outcome: latest, needsFaults }
    },
    async shrink({ input, outcome, needsFaults }, budget) {
      const failure = assertDefined(outcome.failure, 'only a failed run is shrunk')
      const change = findDifference(outcome, (await tryRerun(input)) ?? outcome)
      if (change !== undefined) return failure.annotate(change)
      const shrunk = await shrinkCase({ input, failure, outcome }, tryRerun, opened.space, budget)
      const caveat = shrunk.isMinimal
        ? ''
        : ` Shrinking ${signal?.aborted ? 'was aborted' : 'reached shrinkTime'}, so some faults may be unnecessary.`
      const where = needsFaults ? `in run ${started} of` : 'without any fault in'
      const note = `Failed ${where} check with seed ${seed}.${caveat}`
      return shrunk.failure.annotate(note)
    },
    async replay(replay) {
      const outcome = await replayWorld(initial.scenario.value, shared, body, { test, replay })
      requirePass(outcome)
      return toTestRun(outcome, outcome)
    },
    listProblems: (tally) => tally.listProblems(describeIdleSearch(opened.outcome, tally)),
    countSkipped: () => skipped,
    summarize: (tally) => [`Reached: ${formatCoverage(tally)}.`],
  }
  return runSearch(subject, test, options)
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
    const isUntested = tally.faults.effective === 0 || tally.hasOnlySetAsideFaults
    const isUndecided = isUntested && tally.runs < MIN_RUNS_WITHOUT_EFFECT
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
      : '  Hint:     Choose other `faults`, or let the test do more while they are active.',
  ].join('\n')
}

function createSpace(outcome: Outcome<unknown>, given: FaultOptions): FaultSpace {
  const { simulation, machines, calls, faultsEndAt } = outcome
  const { origin } = outcome.timeline
  const profile = createProfile({ simulation, calls, origin, end: faultsEndAt })
  const cluster = profileCluster(simulation, { origin, end: origin + ms(profile.lengthMs) })
  const options = { etcdVersion: simulation.scenario.etcdVersion, ...given }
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
) {
  if (faults !== undefined || source === undefined) return { faults: faults ?? [] }
  if (isArbitrary(source)) return toFaults(draw(source, seed))
  return { faults: drawFaults(source, new Random(`faults ${seed}`)) }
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
  failed: { readonly input: Case; readonly failure: Failure; readonly outcome: Outcome<unknown> },
  run: (one: Case) => Promise<Outcome<unknown> | undefined>,
  space: FaultSpace | undefined,
  budget: ShrinkBudget,
) {
  const original = failed.input
  const target = { key: failed.failure.signature, at: 0 }
  let simplest = failed
  const faultPasses = space === undefined || original.drawnFaults ? [] : listFaultPasses(space)
  const subject: Shrinkable<Case> = {
    passes: [
      ...faultPasses.map(
        (pass) => (one: Case) => pass(one.faults).map((faults) => ({ ...one, faults })),
      ),
      (one) =>
        one.drawnFaults?.listSimpler().map((drawn) => ({ ...one, ...toFaults(drawn) })) ?? [],
      (one) => one.scenario.listSimpler().map((scenario) => ({ ...one, scenario })),
    ],
    async run(candidate) {
      const outcome = await run(candidate)
      if (outcome?.failure?.signature !== target.key) return []
      simplest = { input: candidate, failure: outcome.failure, outcome }
      return [target]
    },
    reseed: (one, { faults }) =>
      one.faults.length > 0 && one.faults.length < faults.length
        ? [1, 2, 3, 4].map((offset) => ({ ...one, seed: one.seed + offset }))
        : [],
  }
  const { isMinimal } = await shrink(original, [target], subject, budget)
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

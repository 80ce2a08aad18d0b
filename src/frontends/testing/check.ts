import { randomInt } from 'node:crypto'
import fc from 'fast-check'
import {
  FUNCTION,
  OBJECT,
  type OptionRules,
  objectWith,
  requireArgument,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { type Micros, ms } from '../../base/time.ts'
import type { FaultCounts } from '../../harness/run/evidence/faults.ts'
import { selectCustomChecks, summarizeChecks } from '../../harness/run/run.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import {
  collectClientCoverage,
  formatCoverage,
  listClientCoveragePoints,
} from '../../search/client-coverage.ts'
import { profileCluster } from '../../search/faults/cluster-profile.ts'
import { createProfile } from '../../search/faults/profile.ts'
import {
  createFaultSpace,
  type FaultOptions,
  type FaultSpace,
  readTimes,
  toMicros,
  validateFaultOptions,
} from '../../search/faults/space.ts'
import { type Baseline, observeBaseline } from '../../search/recovery.ts'
import { listFaultPasses } from '../../search/shrink/faults.ts'
import { type Shrinkable, shrink } from '../../search/shrink/shrink.ts'
import { drawFaults, listFaultsAtCall } from '../../search/strategies/clients.ts'
import { listEveryStep } from '../../search/strategies/every-step.ts'
import { SearchTally } from '../../search/tally.ts'
import type { Failure } from './failure.ts'
import { type DrawnFaults, drawFromArbitrary } from './faults/arbitrary.ts'
import { findReplay, identifyTest } from './replay.ts'
import { findFailure, readLimits, SEARCH_OPTIONS, type SearchOptions } from './search-options.ts'
import {
  type Outcome,
  replayWorld,
  requirePass,
  runWorld,
  WORLD_OPTIONS,
  type WorldOptions,
} from './simulate.ts'
import type { TestResult, World } from './world.ts'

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

const isArbitrary = (value: unknown): value is fc.Arbitrary<readonly Step[]> =>
  objectWith({ generate: FUNCTION }).accepts(value)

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

/** The result of a `check` that passed. */
export interface CheckResult {
  /** The number of runs with faults, or 1 for a replay. */
  readonly runs: number
  /** The value of `CheckOptions.seed` that repeats the same runs. */
  readonly seed: number
  /** The generated faults of all runs: how many were injected, and how many touched something. */
  readonly faults: FaultCounts
  /**
   * The number of runs that reached each coverage point that matters to the applications, such as
   * `a lease expired`. Empty for a replay.
   */
  readonly coverage: Readonly<Record<string, number>>
  /** The number of runs whose failure was excused, by the name of a known upstream bug or `own-step`. */
  readonly excused: Readonly<Record<string, number>>
  /** The evidence of the run without faults, or of the replay. */
  readonly evidence: TestResult['evidence']
  /** The warnings of that run. */
  readonly warnings: TestResult['warnings']
}

interface Case extends DrawnFaults {
  /** The seed of the world. */
  readonly seed: number
}

/** A shorter search is extended to this many runs before it fails because no fault had an effect. */
const MIN_RUNS_WITHOUT_EFFECT = 30

/**
 * Checks that `body` passes in many worlds, with generated faults. The first run has no faults. A
 * run that fails is repeated, to make sure that it is deterministic, and then shrunk to the fewest
 * and shortest faults that fail in the same way. A run also fails if its history is not
 * linearizable, if etcd exits with an error that no fault explains, or if the cluster does not
 * recover once the faults have ended. Prints the number of runs and of effective
 * faults to standard error. A search in which no fault had an effect fails.
 *
 * The error lists the faults as steps. With the printed seed, they reproduce the failure as the
 * `steps` of a scenario that is passed to `simulate`.
 *
 * @param cluster The size of the cluster, or a scenario, as for `simulate`.
 * @throws The error of the smallest failing run, with a timeline and a command that reruns the test
 *   in that world.
 * @example
 * ```ts
 * import { check } from 'etcdsim/testing'
 *
 * await check(3, { runs: 3 }, async (world) => {
 *   await world.runApp((machine) => world.v3(machine).put(machine, 'up').catch(() => undefined))
 *   if (world.linearizability().kind === 'violated') throw new Error('Not linearizable.')
 * })
 * ```
 */
export async function check(
  cluster: ScenarioArgument,
  options: CheckOptions,
  body: (world: World) => unknown,
): Promise<CheckResult> {
  validateOptions('check', options, CHECK_OPTIONS)
  requireArgument('body of check', body, FUNCTION)
  const defaults = fc.readConfigureGlobal()
  const { seed = defaults.seed ?? randomInt(2 ** 31), faults: given = {}, ...shared } = options
  const { runs, maxTimeUs, shrinkTimeUs } = readLimits(options, defaults.numRuns)
  const arbitrary = isArbitrary(given) ? given : undefined
  const faultOptions = isArbitrary(given) ? {} : { appHosts: shared.hosts ?? [], ...given }
  validateFaultOptions(faultOptions)
  if (arbitrary && options.everyStep) throwNoSteps()
  const test = identifyTest(options.name)
  const replay = findReplay(test)
  if (replay !== undefined) {
    const outcome = await replayWorld(cluster, shared, body, { test, replay })
    const { evidence, warnings } = requirePass(outcome)
    const excused = outcome.excuse === undefined ? {} : { [outcome.excuse]: 1 }
    const faults = evidence.faults.generated
    return { runs: 1, seed, faults, coverage: {}, excused, evidence, warnings }
  }
  const run = (one: Case, baseline?: Baseline) => {
    const world = { echo: false, ...shared, faults: one.faults.flat(), seed: one.seed }
    return runWorld(cluster, world, body, { test, isSearch: true, baseline })
  }
  const first = await run({ faults: [], seed })
  const difference = findDifference(first, await run({ faults: [], seed }))
  const { evidence, warnings } = requirePass(first, difference ?? 'Failed without any fault.')
  if (difference !== undefined) console.error(`etcdsim: "${test.name}": ${difference}`)
  const baseline = observeBaseline(first.simulation)
  const space = createSpace(first, faultOptions)
  const tally = new SearchTally(listClientCoveragePoints(space.profile))
  tally.addChecks(selectCustomChecks(summarizeChecks(first.simulation)))
  let latest = first
  function* listCases() {
    const cases = options.everyStep
      ? listEveryStepCases(() => latest, faultOptions, seed)
      : drawCases(arbitrary ?? space, seed)
    for (const one of cases) {
      yield one
      const isUndecided = tally.faults.effective === 0 && tally.runs < MIN_RUNS_WITHOUT_EFFECT
      if (tally.runs >= runs && !isUndecided) return
    }
  }
  const runCase = async (one: Case) => {
    latest = await run(one, baseline)
    const { simulation, result, excuse, failure } = latest
    const coverage = collectClientCoverage(simulation, space.profile)
    const customChecks = selectCustomChecks(summarizeChecks(simulation))
    tally.add({ customChecks, evidence: result?.evidence ?? null, coverage, excuse })
    return failure && { original: one, failure }
  }
  const failed = await findFailure(listCases(), runCase, { test, maxTimeUs })
  if (failed !== undefined) {
    const rerun = (one: Case) => run(one, baseline)
    const change = findDifference(latest, await rerun(failed.original))
    if (change !== undefined) throw failed.failure.annotate(change)
    const { failure, isMinimal } = await shrinkCase(failed, rerun, space, shrinkTimeUs)
    const caveat = isMinimal
      ? ''
      : ' Shrinking reached shrinkTime, so some faults may be unnecessary.'
    throw failure.annotate(`Failed in run ${tally.runs} of check with seed ${seed}.${caveat}`)
  }
  const { faults, coverage, excused } = tally
  const problems = tally.listProblems(describeIdleSearch(first, tally.runs, faults, seed))
  if (problems.length > 0) throw new Error(problems.join('\n'))
  console.error(
    `etcdsim: "${test.name}" passed ${formatCount(tally.runs, 'run')} with faults: ${tally.formatOutcome()} (seed ${seed}).\n  Reached: ${formatCoverage(tally)}.`,
  )
  return { runs: tally.runs, seed, faults, coverage, excused, evidence, warnings }
}

function describeIdleSearch(
  { faultsEndAt, timeline }: Outcome<unknown>,
  runs: number,
  { applied }: FaultCounts,
  seed: number,
): string {
  return [
    `It made ${formatCount(runs, 'run')} with seed ${seed}.`,
    '  Expected: a fault that touches a packet, a connection, a process or a disk',
    `  Received: ${formatCount(applied, 'fault')} injected, in a test that lasts ${formatDuration(faultsEndAt - timeline.origin)} before it ends or heals all faults`,
    applied === 0
      ? '  Hint:     Faults need time: await requests, world.runApp() or world.advance() before the test ends or heals.'
      : '  Hint:     Choose other `faults`, or let the test do more while they are active.',
  ].join('\n')
}

function createSpace(outcome: Outcome<unknown>, given: FaultOptions): FaultSpace {
  const { simulation, machines, calls, faultsEndAt } = outcome
  const { origin } = outcome.timeline
  const profile = createProfile({ simulation, calls, origin, end: faultsEndAt })
  const cluster = profileCluster(simulation, { origin, end: origin + ms(profile.lengthMs) })
  const options = { etcdVersion: simulation.scenario.etcdVersion, ...given }
  return createFaultSpace(machines, options, { profile, isRealTime: false }, cluster)
}

function* drawCases(
  source: FaultSpace | fc.Arbitrary<readonly Step[]>,
  searchSeed: number,
): Generator<Case> {
  const seeds = new Random(`check ${searchSeed}`)
  for (;;) {
    const seed = seeds.between(0, 2 ** 31 - 1)
    yield isArbitrary(source)
      ? { ...drawFromArbitrary(source, seed), seed }
      : { faults: drawFaults(source, new Random(`faults ${seed}`)), seed }
  }
}

/** @param getLatest Returns the run of the last case that was yielded, or at first the baseline. */
function* listEveryStepCases(
  getLatest: () => Outcome<unknown>,
  options: FaultOptions,
  seed: number,
): Generator<Case> {
  const singles = listFaultsAtSteps(getLatest(), options, seed)
  if (singles.length === 0) throwNoSteps()
  for (const first of singles) {
    yield { faults: [first.steps], seed }
    if ((options.max ?? 1) === 1) continue
    for (const { at, steps } of listFaultsAtSteps(getLatest(), options, seed))
      if (at > first.at) yield { faults: [first.steps, steps], seed }
  }
}

function listFaultsAtSteps(outcome: Outcome<unknown>, options: FaultOptions, seed: number) {
  const { calls, timeline } = outcome
  if (calls.length === 0) {
    const faults = listEveryStep(createSpace(outcome, { ...options, appHosts: [] }), seed)
    return faults.map((steps) => ({ at: toMicros(steps[0]?.at), steps }))
  }
  const space = createSpace(outcome, options)
  const { afterUs, withinUs } = readTimes(options)
  const atCalls = calls.flatMap((call, index) => {
    const at = call.at - timeline.origin
    if (at < afterUs || at > withinUs) return []
    return listFaultsAtCall(space, calls.slice(0, index + 1)).map((steps) => ({ at, steps }))
  })
  return new Random(`every step ${seed}`).shuffle(atCalls)
}

function throwNoSteps(): never {
  return throwIssue({
    code: 'TESTING_NO_STEPS',
    message:
      'everyStep has nothing to try: no kind of fault applies to a call or a step of the test.',
    hint: 'Let the test make a request, and allow a kind such as drop-response for an application, or crash for the cluster.',
  })
}

/** Returns the failure of the simplest case that fails in the same way. */
async function shrinkCase(
  { original, failure }: { readonly original: Case; readonly failure: Failure },
  run: (one: Case) => Promise<Outcome<unknown>>,
  space: FaultSpace,
  maxTimeUs: Micros | undefined,
) {
  const target = { key: failure.signature, at: 0 }
  let simplest = failure
  const subject: Shrinkable<Case> = {
    passes: original.listSimpler
      ? [({ listSimpler, seed }) => listSimpler?.().map((one) => ({ ...one, seed })) ?? []]
      : listFaultPasses(space).map(
          (pass) => (one) => pass(one.faults).map((faults) => ({ ...one, faults })),
        ),
    async run(candidate) {
      const found = (await run(candidate)).failure
      if (found?.signature !== target.key) return []
      simplest = found
      return [target]
    },
    reseed: (one, { faults }) =>
      one.faults.length > 0 && one.faults.length < faults.length
        ? [1, 2, 3, 4].map((offset) => ({ ...one, seed: one.seed + offset }))
        : [],
  }
  const { isMinimal } = await shrink(original, [target], subject, { maxTimeUs })
  return { failure: simplest, isMinimal }
}

/** Describes how two runs of the same world differ, if they do. */
function findDifference(first: Outcome<unknown>, second: Outcome<unknown>): string | undefined {
  const isSameResult = first.failure?.signature === second.failure?.signature
  if (isSameResult && first.fingerprint === second.fingerprint) return undefined
  const [a, b] = [first, second].map(({ timeline }) =>
    timeline.rows.map((row) => timeline.formatRow(row)),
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

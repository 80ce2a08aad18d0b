import { randomInt } from 'node:crypto'
import fc from 'fast-check'
import {
  FUNCTION,
  integer,
  OBJECT,
  type OptionRules,
  objectWith,
  oneOf,
  requireArgument,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { type Duration, formatDuration, requireDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { ms } from '../../base/time.ts'
import {
  createPlacedFaults,
  enumerateFaults,
  type InjectionPoint,
  PLACED_FAULT_KINDS,
  type SubjectResult,
} from '../../harness/explore/enumerate.ts'
import { listInjectionPoints } from '../../harness/explore/enumerate-scenario.ts'
import { SearchTally } from '../../harness/explore/search.ts'
import type { FaultCounts } from '../../harness/run/evidence/faults.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import {
  collectClientCoverage,
  formatCoverage,
  listClientCoveragePoints,
} from '../faults/coverage.ts'
import {
  createFaultArbitrary,
  FAULT_OPTIONS,
  type FaultOptions,
  listFaultsAtCall,
  selectSpecs,
} from '../faults/generate.ts'
import { outlastingDurationMs } from '../faults/placement.ts'
import { createProfile, type Profile } from '../faults/profile.ts'
import { findReplay, identifyTest } from './replay.ts'
import {
  type Outcome,
  replayWorld,
  requirePass,
  runWorld,
  WORLD_OPTIONS,
  type WorldOptions,
} from './simulate.ts'
import type { TestResult, World } from './world.ts'

/** Options of `check`. */
export interface CheckOptions extends Omit<WorldOptions, 'seed' | 'faults'> {
  /** The number of runs with generated faults. Default: fast-check's `numRuns`, which is 100. */
  readonly runs?: number
  /**
   * The seed from which each run's faults and world seed are generated. Default: fast-check's seed,
   * which is random.
   */
  readonly seed?: number
  /**
   * Options for the `faults` arbitrary, or a custom arbitrary. By default, faults are placed and
   * sized by the run without faults: its length, and its applications' calls, leases, watches and
   * auth tokens.
   */
  readonly faults?: FaultOptions | fc.Arbitrary<readonly Step[]>
  /**
   * If true, faults are enumerated instead of generated, and `runs` is ignored: there is one run
   * for each combination of a call of the fault-free run and a kind of fault that can be injected
   * at a call. If no application makes a call, the steps of the cluster take their place, as in
   * `etcdsim fuzz --every-step`. Each fault lasts for `faults.maxDuration`, by default 20 s or longer than the longest TTL.
   * With `pairs`, each run is
   * repeated with a second fault at each later call or step.
   * Default: false.
   */
  readonly everyStep?: boolean | 'pairs'
}

const ARBITRARY = objectWith({ generate: FUNCTION })

const CHECK_OPTIONS: OptionRules<CheckOptions> = {
  ...WORLD_OPTIONS,
  runs: integer(1),
  seed: { expected: 'an integer', accepts: Number.isSafeInteger },
  faults: {
    ...OBJECT,
    expected:
      'options such as { kinds: [...] } or an arbitrary. To run one list of faults, use simulate()',
  },
  everyStep: oneOf(true, false, 'pairs'),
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
  /** The evidence of the run without faults, or of the replay. */
  readonly evidence: TestResult['evidence']
  /** The warnings of that run. */
  readonly warnings: TestResult['warnings']
}

type Run = (faults: readonly Step[], seed: number) => Promise<Outcome<unknown>>

interface Counterexample {
  readonly outcome: Outcome<unknown>
  readonly runs: number
  /** A note for the error message if repeating the run gave a different result. */
  readonly note: string | undefined
}

interface FailedWorld {
  readonly outcome: Outcome<unknown>
  readonly faultCount: number
  readonly seed: number
}

const SEEDS_PER_REMOVAL = 5
/** A shorter search is extended to this many runs before it fails because no fault had an effect. */
const MIN_RUNS_WITHOUT_EFFECT = 30

/**
 * Checks that `body` passes in many worlds, with generated faults. The first run has no faults. A
 * run that fails is repeated, to make sure that it is deterministic, and then shrunk to the fewest
 * and mildest faults that fail in the same way. Prints the number of runs and of effective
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
  const {
    runs = defaults.numRuns ?? 100,
    seed = defaults.seed ?? randomInt(2 ** 31),
    faults: _,
    everyStep,
    ...shared
  } = options
  if (options.faults !== undefined && !ARBITRARY.accepts(options.faults))
    validateOptions('faults', options.faults as FaultOptions, FAULT_OPTIONS)
  const test = identifyTest(options.name)
  const replay = findReplay(test)
  if (replay !== undefined) {
    const { evidence, warnings } = requirePass(
      await replayWorld(cluster, shared, body, { test, replay }),
    )
    return { runs: 1, seed, faults: evidence.faults.generated, coverage: {}, evidence, warnings }
  }
  const idle = new Set(shared.invariants)
  const invariants = [...idle].map((invariant): typeof invariant => ({
    ...invariant,
    onEvent(...args) {
      idle.delete(invariant)
      return invariant.onEvent(...args)
    },
  }))
  const runOnce: Run = (list, worldSeed) => {
    const worldOptions = { echo: false, ...shared, invariants, faults: list, seed: worldSeed }
    const settings = { test, isSearch: true }
    return runWorld(cluster, worldOptions, body, settings)
  }
  const baseline = await runOnce([], seed)
  const difference = findDifference(baseline, await runOnce([], seed))
  const { evidence, warnings } = requirePass(baseline, difference ?? 'Failed without any fault.')
  if (difference !== undefined) console.error(`etcdsim: "${test.name}": ${difference}`)
  const { timeline, faultsEndAt } = baseline
  const profile = createProfile({ ...baseline, origin: timeline.origin, end: faultsEndAt })
  const createTally = () => new SearchTally({}, listClientCoveragePoints(profile))
  let tally = createTally()
  const run: Run = async (list, worldSeed) => {
    const outcome = await runOnce(list, worldSeed)
    const coverage = collectClientCoverage(outcome.simulation, profile)
    const generatedFaults = outcome.result?.evidence.faults.generated
    tally.add({ totals: null, evidence: null, generatedFaults, coverage })
    return outcome
  }
  const search = (count: number) =>
    tryGeneratedFaults(run, createArbitrary(baseline, profile, options), { runs: count, seed })
  let result = await (everyStep
    ? tryEveryStep(run, baseline, profile, { ...options, seed })
    : search(runs))
  const isIdle = tally.faults.effective === 0
  if (!everyStep && result === runs && isIdle && runs < MIN_RUNS_WITHOUT_EFFECT) {
    tally = createTally()
    result = await search(MIN_RUNS_WITHOUT_EFFECT)
  }
  const { faults, coverage } = tally
  if (typeof result !== 'number') {
    const note = result.note ?? `Failed in run ${result.runs} of check with seed ${seed}.`
    throw result.outcome.failure?.annotate(note)
  }
  if (faults.effective === 0) throw new Error(describeIdleSearch(baseline, result, faults, seed))
  for (const { name, kinds } of idle) {
    console.error(
      `etcdsim: the invariant "${name}" checked nothing: no run had ${kinds.join(' or ')}.`,
    )
  }
  console.error(
    `etcdsim: "${test.name}" passed ${formatCount(result, 'run')} with faults: ${tally.formatFaults()} (seed ${seed}).\n  Reached: ${formatCoverage(tally)}.`,
  )
  return { runs: result, seed, faults, coverage, evidence, warnings }
}

function describeIdleSearch(
  { faultsEndAt, timeline }: Outcome<unknown>,
  runs: number,
  { applied }: FaultCounts,
  seed: number,
): string {
  return [
    `No fault took effect in ${formatCount(runs, 'run')}, so check tested nothing (seed ${seed}).`,
    '  Expected: a fault that touches a packet, a connection, a process or a disk',
    `  Received: ${formatCount(applied, 'fault')} injected, in a test that lasts ${formatDuration(faultsEndAt - timeline.origin)} before it ends or heals all faults`,
    applied === 0
      ? '  Hint:     Faults need time: await requests, world.runApp() or world.advance() before the test ends or heals.'
      : '  Hint:     Choose other `faults`, or let the test do more while they are active.',
  ].join('\n')
}

function createArbitrary(
  { machines, simulation }: Outcome<unknown>,
  profile: Profile,
  { faults: given = {}, hosts = [] }: CheckOptions,
) {
  if ('generate' in given) return given
  const options = { appHosts: hosts, etcdVersion: simulation.scenario.etcdVersion, ...given }
  return createFaultArbitrary(machines, options, { profile, isRealTime: false })
}

/**
 * Runs the test with generated faults. Returns the number of runs if all of them pass, or else the
 * shrunk counterexample.
 */
async function tryGeneratedFaults(
  run: Run,
  arbitrary: fc.Arbitrary<readonly Step[]>,
  { runs, seed }: Pick<CheckResult, 'runs' | 'seed'>,
): Promise<number | Counterexample> {
  let smallest: FailedWorld | undefined
  let difference: string | undefined
  // Shrinking the seed would only try unrelated runs.
  const worldSeeds = fc.noShrink(fc.noBias(fc.nat()))
  const property = fc.asyncProperty(arbitrary, worldSeeds, async (list, worldSeed) => {
    if (difference !== undefined) return true
    if (smallest !== undefined) {
      const smaller = await reproduce(run, smallest, list)
      smallest = smaller ?? smallest
      return smaller === undefined
    }
    const outcome = await run(list, worldSeed)
    if (outcome.failure === undefined) return true
    difference = findDifference(outcome, await run(list, worldSeed))
    smallest = { outcome, faultCount: list.length, seed: worldSeed }
    return false
  })
  const { numRuns, interrupted } = await fc.check(property, { numRuns: runs, seed })
  if (smallest !== undefined && interrupted)
    console.error(
      "etcdsim: fast-check's time limit ended shrinking, so some faults may be unnecessary.",
    )
  if (smallest !== undefined) return { outcome: smallest.outcome, runs: numRuns, note: difference }
  if (interrupted)
    throw new Error(`fast-check's time limit ended the check after ${numRuns} of ${runs} runs.`)
  return numRuns
}

/**
 * Tries to reproduce a known failure with a simpler list of faults. A removed fault may have
 * mattered only because it shifted the timing of a race. Changing the seed shifts the timing too,
 * so a shorter list is tried with several seeds.
 */
async function reproduce(
  run: Run,
  known: FailedWorld,
  list: readonly Step[],
): Promise<FailedWorld | undefined> {
  const attempts = list.length > 0 && list.length < known.faultCount ? SEEDS_PER_REMOVAL : 1
  for (let seed = known.seed; seed < known.seed + attempts; seed += 1) {
    const outcome = await run(list, seed)
    // A simpler run that fails for another reason does not explain this failure.
    if (outcome.failure?.signature === known.outcome.failure?.signature)
      return { outcome, faultCount: list.length, seed }
  }
  return undefined
}

async function tryEveryStep(
  run: Run,
  baseline: Outcome<unknown>,
  profile: Profile,
  { faults: given = {}, everyStep, seed }: CheckOptions & { readonly seed: number },
): Promise<number | Counterexample> {
  const maxDuration = formatDuration(ms(outlastingDurationMs(profile))) as Duration
  const options = 'generate' in given ? { kinds: [] } : { maxDuration, ...given }
  const listSteps = baseline.calls.length > 0 ? listCallSteps : listClusterSteps
  const faultsAt = new WeakMap<InjectionPoint, TestStep['faults']>()
  const maxFaults = everyStep === 'pairs' ? 2 : 1
  let failed: Omit<Counterexample, 'runs'> | undefined
  const toResult = (outcome: Outcome<unknown>, faultCount: number): SubjectResult => {
    const { failure } = outcome
    if (failure)
      return { outcome: { kind: 'failed', name: failure.signature, message: '' }, steps: [] }
    const steps = faultCount < maxFaults ? listSteps(outcome, options) : []
    for (const step of steps) faultsAt.set(step, step.faults)
    return { outcome: { kind: 'passed' }, steps }
  }
  const { runs } = await enumerateFaults<{ readonly steps: readonly Step[] }>(
    {
      async run(injected) {
        const list = injected.flatMap(({ steps }) => steps)
        const outcome = list.length === 0 ? baseline : await run(list, seed)
        if (outcome.failure)
          failed = { outcome, note: findDifference(outcome, await run(list, seed)) }
        return toResult(outcome, injected.length)
      },
      faultsAt: (step) => (faultsAt.get(step) ?? []).map((steps) => ({ steps })),
    },
    { maxFaults, shouldStop: () => failed !== undefined },
  )
  if (runs > 0) return failed === undefined ? runs : { ...failed, runs }
  return throwIssue({
    code: 'TESTING_NO_STEPS',
    message:
      'everyStep has nothing to try: no kind of fault applies to a call or a step of the test.',
    hint: 'Let the test make a request, and allow a kind such as drop-response for an application, or crash for the cluster.',
  })
}

/**
 * A point in a test's run at which faults can be injected, with the faults to try there. Each fault
 * is a list of scenario steps.
 */
interface TestStep extends InjectionPoint {
  readonly faults: readonly (readonly Step[])[]
}

function listCallSteps({ calls }: Outcome<unknown>, options: FaultOptions): readonly TestStep[] {
  return calls.map(({ at, caller, callee, path }, index) => ({
    at,
    machine: caller,
    description: path,
    targets: [caller, callee],
    faults: listFaultsAtCall(calls.slice(0, index + 1), options),
  }))
}

function listClusterSteps(
  { simulation, machines, timeline: { origin } }: Outcome<unknown>,
  options: FaultOptions,
): readonly TestStep[] {
  const { within, maxDuration = '20s' } = options
  const allowed = selectSpecs(options).map(({ kind }) => kind)
  const faultOptions = {
    scenario: simulation.scenario,
    kinds: PLACED_FAULT_KINDS.filter((kind) => allowed.includes(kind)),
    durationUs: requireDuration(maxDuration, 'maxDuration'),
    origin,
  }
  const to = within === undefined ? simulation.now : origin + requireDuration(within, 'within')
  return listInjectionPoints(simulation, origin, to).map((step) => {
    const targets = step.targets.filter((name) => machines.includes(name))
    const faults = createPlacedFaults({ ...step, targets }, faultOptions).map(({ steps }) => steps)
    return { ...step, targets, faults }
  })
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

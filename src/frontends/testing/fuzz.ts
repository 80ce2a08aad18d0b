import { setImmediate } from 'node:timers/promises'
import type fc from 'fast-check'
import {
  BOOLEAN,
  FUNCTION,
  integer,
  OBJECT,
  type OptionRules,
  oneOf,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue, unlessInvalid } from '../../base/errors.ts'
import { hashToHexId } from '../../base/hash.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { DEFAULT_ETCD_VERSION, requireEtcdVersion } from '../../base/version.ts'
import type { FaultCounts } from '../../harness/run/evidence/faults.ts'
import { diagnoser } from '../../harness/run/explain/diagnoser.ts'
import { type Run, runScenario, selectCustomChecks } from '../../harness/run/run.ts'
import { SIMULATION_OPTIONS, type SimulationOptions } from '../../harness/run/simulation-options.ts'
import { FUZZ_KINDS, type FuzzKind } from '../../harness/scenario/fuzz-options.ts'
import { type Extensions, findMainFailure } from '../../search/attempt.ts'
import { collectCoverage } from '../../search/coverage.ts'
import { type FaultOptions, validateFaultOptions } from '../../search/faults/space.ts'
import { createGeneratedSubject } from '../../search/generated.ts'
import type { CaseOptions, CaseResult, ScenarioSubject } from '../../search/scenario-subject.ts'
import { shrinkScenario } from '../../search/shrink/scenario.ts'
import { DEFAULT_SHRINK_TIME_US, shrink } from '../../search/shrink/shrink.ts'
import { rethrowWithSeed, SearchTally, watchBugs } from '../../search/tally.ts'
import { loadScenario } from '../files/load-scenario.ts'
import { createScenarioError, writeOutput } from './failure.ts'
import { type Drawn, draw, isArbitrary } from './faults/arbitrary.ts'
import { findReplay, identifyTest, type TestIdentity } from './replay.ts'
import { findFailure, readLimits, SEARCH_OPTIONS, type SearchOptions } from './search-options.ts'

/** The options that `fuzz` shares with a `check` that has no body. */
export interface ScenarioSearchOptions
  extends SearchOptions,
    Pick<SimulationOptions, 'properties' | 'bugs' | 'failOnKnownBugs' | 'strict'> {
  /**
   * The seed of the first run. Each further run has the next, except with `everyStep`. Default: 1 in
   * `fuzz`, and fast-check's seed, which is random, in `check`.
   */
  readonly seed?: number
  /** The name of the test in reports, by which a replay file also selects it. Default: its title. */
  readonly name?: string
  /** The faults to generate. */
  readonly faults?: Omit<FaultOptions, 'appHosts' | 'etcdVersion'>
  /** If true, each run tries several continuations to place its faults. Default: false. */
  readonly branches?: boolean
  /** Called after each run. `run.scenario` includes the generated faults. */
  readonly onRun?: (run: Run) => void
}

/** Options of `fuzz`. */
export interface FuzzSearchOptions extends ScenarioSearchOptions {
  /** The kinds of scenario to generate, as in `etcdsim fuzz --generate`. Default: all. */
  readonly generate?: readonly FuzzKind[]
  /** The etcd version, such as `'3.5'`. Default: 3.6. */
  readonly etcdVersion?: string
}

/** The result of `fuzz`, or of a `check` without a body, that passed. */
export interface FuzzResult {
  /** The value of the option `seed` that repeats the same runs. */
  readonly seed: number
  /** The number of runs, or 1 for a replay. */
  readonly runs: number
  /** The faults of all runs: how many were injected, and how many touched something. */
  readonly faults: FaultCounts
  /**
   * The number of runs that reached each situation, which may be 0. A coverage point is a kind of event
   * such as `raft.snapshot-sent` or `member.removed`, a fault such as `fault crash`, or a response.
   * Empty for `check`.
   */
  readonly coverage: Readonly<Record<string, number>>
  /** The number of runs whose failure was excused, by the name of a known upstream bug or `own-step`. */
  readonly excused: Readonly<Record<string, number>>
  /** The seeds that hit a known upstream bug, by its name. */
  readonly knownBugs: Readonly<Record<string, readonly number[]>>
}

export const SCENARIO_SEARCH_OPTIONS: OptionRules<ScenarioSearchOptions> = {
  ...SEARCH_OPTIONS,
  seed: integer(0),
  name: STRING,
  faults: OBJECT,
  branches: BOOLEAN,
  properties: SIMULATION_OPTIONS.properties,
  bugs: SIMULATION_OPTIONS.bugs,
  failOnKnownBugs: BOOLEAN,
  strict: BOOLEAN,
  onRun: FUNCTION,
}

const FUZZ_OPTIONS: OptionRules<FuzzSearchOptions> = {
  ...SCENARIO_SEARCH_OPTIONS,
  etcdVersion: STRING,
  generate: {
    expected: 'an array with at least one item',
    accepts: (kinds) => Array.isArray(kinds) && kinds.length > 0,
  },
}

/**
 * Runs `check` on the scenarios of `etcdsim fuzz`: each seed generates a cluster, clients and faults.
 * The search ends at the first run that fails, which is shrunk to a scenario file in `.etcdsim/`. It
 * also fails if its faults had no effect, if a `sometimes` was never true, if an `Invariant` received
 * no event, or if a custom bug that replaces only functions changed no decision.
 *
 * Some scenarios end unhealthy on purpose, as with a surplus machine. An `eventually` that is false
 * in such a scenario even without faults is excused for that seed, but must hold for some other.
 *
 * @throws An error with the failure of the shrunk scenario, its last events, and a command that
 *   reruns the test on it. A `SimError` for an invalid option, or if custom code makes a run throw.
 * @example
 * ```ts
 * import { fuzz } from 'etcdsim/testing'
 *
 * const { coverage } = await fuzz({ runs: 5, generate: ['bootstrap'] })
 * console.log(`Discovery failed in ${coverage['discovery.failed']} runs.`)
 * ```
 */
export async function fuzz(options: FuzzSearchOptions = {}): Promise<FuzzResult> {
  validateOptions('fuzz', options, FUZZ_OPTIONS)
  const { generate = [], etcdVersion = DEFAULT_ETCD_VERSION, branches } = options
  for (const kind of generate)
    requireArgument('item in option "generate" of fuzz', kind, oneOf(...FUZZ_KINDS))
  const kinds = FUZZ_KINDS.filter((kind) => generate.includes(kind))
  const generated = { etcdVersion: requireEtcdVersion(etcdVersion), kinds, branches }
  return searchScenarios({ scenarios: generated, open: createGeneratedSubject }, options)
}

interface ScenarioSource<T> {
  readonly scenarios: T | fc.Arbitrary<T>
  /** Runs the baseline of one of the scenarios. */
  readonly open: (scenario: T, seed: string, options: CaseOptions) => ScenarioSubject
  /** The coverage points to count. Default: those of the fuzzer. */
  readonly points?: readonly string[]
}

/** The search of `fuzz`, and of a `check` without a body. */
export async function searchScenarios<T>(
  source: ScenarioSource<T>,
  options: ScenarioSearchOptions,
): Promise<FuzzResult> {
  const { seed: firstSeed = 1, properties = [], failOnKnownBugs = false, strict = false } = options
  const { runs, maxTimeUs, shrinkTimeUs = DEFAULT_SHRINK_TIME_US } = readLimits(options)
  const { bugs, listIdleBugs } = watchBugs(options.bugs)
  const extensions = {
    properties,
    bugs,
    failOnKnownBugs,
    strict,
    allowIdleProperties: true,
    diagnoser,
  }
  const cases = { ...chooseFaults(options), extensions }
  const open = ({ value }: Drawn<T>, seed: number) => source.open(value, `${seed}`, cases)
  const createSubject = (seed: number) => open(draw(source.scenarios, seed), seed)
  const test = identifyTest(options.name)
  const tally = new SearchTally(source.points)
  const knownBugs: Record<string, number[]> = {}
  const { scenarioFile } = findReplay(test) ?? {}
  if (scenarioFile !== undefined) {
    const run = runScenario(loadScenario(scenarioFile), { ...extensions, strict: false })
    if (run.verdict.kind === 'failed') throw createScenarioError(run, { test, scenarioFile })
    tally.add(run)
    return {
      seed: firstSeed,
      runs: 1,
      faults: tally.faults,
      coverage: tally.coverage,
      excused: {},
      knownBugs,
    }
  }
  const shared = options.everyStep ? createSubject(firstSeed) : undefined
  function* listIndexes() {
    for (let index = 0; index < Math.min(runs, shared?.count ?? runs); index += 1) yield index
  }
  const runCase = async (index: number) => {
    // A test runner needs the event loop to report progress and to enforce its timeout.
    await setImmediate()
    const seed = shared ? firstSeed : firstSeed + index
    let result: CaseResult
    try {
      result = shared?.run(index) ?? createSubject(seed).run()
    } catch (thrown) {
      const reproCommand = `{ ...options, seed: ${seed} }`
      return rethrowWithSeed(thrown, { seed: `${seed}`, reproCommand }, extensions)
    }
    const { run, excuse } = result
    options.onRun?.(run)
    const { checks, evidence, verdict } = run
    tally.add({
      customChecks: selectCustomChecks(checks),
      evidence,
      excuse,
      coverage: collectCoverage(run),
      idleBugs: listIdleBugs(),
    })
    for (const name of verdict.knownBugs ?? []) knownBugs[name] = [...(knownBugs[name] ?? []), seed]
    return verdict.kind === 'failed' ? { ...result, seed } : undefined
  }
  const failed = await findFailure(listIndexes(), runCase, { test, maxTimeUs })
  if (failed !== undefined) {
    const shareUs = isArbitrary(source.scenarios) ? shrinkTimeUs / 2 : 0
    const simplest = await shrinkDrawn(failed, draw(source.scenarios, failed.seed), open, shareUs)
    throw await shrinkFailure({ ...simplest, seed: failed.seed }, extensions, {
      test,
      shrinkTimeUs: shrinkTimeUs - shareUs,
    })
  }
  const problems = tally.listProblems()
  if (problems.length > 0)
    throw new Error(`${problems.join('\n')} The first seed was ${firstSeed}.`)
  const { faults, coverage, excused } = tally
  const known = Object.keys(knownBugs).map((name) => ` It hit the known upstream bug ${name}.`)
  console.error(
    `etcdsim: "${test.name}" passed ${formatCount(tally.runs, 'run')} with faults: ${tally.formatOutcome()} (seed ${firstSeed}).${known.join('')}`,
  )
  return { seed: firstSeed, runs: tally.runs, faults, coverage, excused, knownBugs }
}

function chooseFaults({ faults = {}, everyStep, branches }: ScenarioSearchOptions): CaseOptions {
  validateFaultOptions(faults)
  if (!everyStep) return { faults, strategy: branches ? 'branches' : 'random' }
  if (!branches) return { faults, strategy: 'every-step' }
  return throwIssue({
    code: 'BAD_ARGUMENT',
    message: 'The options "everyStep" and "branches" exclude each other.',
    hint: 'Remove one of them.',
  })
}

/** The faults of a scenario may not suit a simpler one, which therefore gets this many new draws. */
const REDRAWS = 5

/** Returns the case with the simplest value of an arbitrary that fails in the same way. */
async function shrinkDrawn<T>(
  failed: CaseResult & { readonly seed: number },
  drawn: Drawn<T>,
  open: (scenario: Drawn<T>, seed: number) => ScenarioSubject,
  maxTimeUs: number,
): Promise<CaseResult> {
  const keyOf = ({ run }: CaseResult) =>
    `${run.verdict.kind} ${findMainFailure(run.failures)?.signature}`
  const target = { key: keyOf(failed), at: 0 }
  let simplest: CaseResult = failed
  const run = async (candidate: Drawn<T>) => {
    for (let offset = 0; offset <= REDRAWS; offset += 1) {
      const faults = offset === 0 ? simplest.faults : undefined
      const result = unlessInvalid(() => open(candidate, failed.seed + offset).run(0, faults))
      if (result === undefined || keyOf(result) !== target.key) continue
      simplest = result
      return [target]
    }
    return []
  }
  await shrink(drawn, [target], { passes: [(one) => one.listSimpler()], run }, { maxTimeUs })
  return simplest
}

/** Shrinks a failed run, saves the scenario, and returns the error for a run of the saved file. */
async function shrinkFailure(
  failed: CaseResult & { readonly seed: number },
  extensions: Extensions,
  {
    test,
    shrinkTimeUs,
  }: { readonly test: TestIdentity; readonly shrinkTimeUs: number | undefined },
): Promise<Error> {
  const { seed, run, failsWithoutFaults } = failed
  const { scenario, verdict, failures } = run
  const label = `${scenario.file ?? scenario.name} with seed ${seed}${failsWithoutFaults ? ', without generated faults' : ''}`
  if (failures.every(({ kind }) => kind === 'warning') && verdict.kind === 'failed')
    return new Error(`Failed in ${label}: ${verdict.reasons.join('\n')}`)
  // A scenario that fails as it is written needs a correction, not a counterexample.
  const isOwnFailure = failed.baseline === undefined
  const { yaml, files, size } = await shrinkScenario(failed, {
    extensions,
    maxTimeUs: isOwnFailure ? 0 : shrinkTimeUs,
  })
  const folder = `${scenario.name}-${seed}-${hashToHexId(test.name + yaml).slice(0, 8)}`
  for (const [name, bytes] of files) writeOutput(`${folder}/${name}`, Buffer.from(bytes, 'latin1'))
  const scenarioFile = writeOutput(`${folder}/shrunk.yaml`, yaml)
  const note = `Failed in ${label}${isOwnFailure ? '' : `, and shrunk to ${size}`}.`
  const shrunk = runScenario(loadScenario(scenarioFile), { ...extensions, strict: false })
  return createScenarioError(shrunk, { test, scenarioFile, note })
}

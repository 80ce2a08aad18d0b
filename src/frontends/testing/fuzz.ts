import { setImmediate } from 'node:timers/promises'
import {
  BOOLEAN,
  FUNCTION,
  integer,
  type OptionRules,
  objectWith,
  oneOf,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { DEFAULT_ETCD_VERSION, requireEtcdVersion } from '../../base/version.ts'
import { collectCoverage } from '../../harness/explore/coverage.ts'
import type { Extensions } from '../../harness/explore/failure.ts'
import {
  DEFAULT_SHRINK_TIME_US,
  rethrowWithSeed,
  SearchTally,
  watchBugs,
} from '../../harness/explore/search.ts'
import { shrinkToFiles } from '../../harness/explore/shrink.ts'
import { generateFuzzScenario } from '../../harness/fuzz/generate.ts'
import type { FaultCounts } from '../../harness/run/evidence/faults.ts'
import { diagnoser } from '../../harness/run/explain/diagnoser.ts'
import { type Run, runScenario } from '../../harness/run/run.ts'
import { SIMULATION_OPTIONS, type SimulationOptions } from '../../harness/run/simulation-options.ts'
import { FUZZ_KINDS, type FuzzKind, type FuzzOptions } from '../../harness/scenario/fuzz-options.ts'
import { loadScenario } from '../files/load-scenario.ts'
import { createScenarioError, writeOutput } from './failure.ts'
import { findReplay, identifyTest, type TestIdentity } from './replay.ts'

/** Options of `fuzz`. */
export interface FuzzSearchOptions
  extends Pick<SimulationOptions, 'invariants' | 'bugs' | 'failOnKnownBugs'> {
  /** The etcd version to simulate, such as `'3.5'`. Default: 3.6. */
  readonly etcdVersion?: string
  /** The seeds to run, with both ends included. Default: 1 to 100. */
  readonly seeds?: { readonly from: number; readonly to: number }
  /** The kinds of run, as in `etcdsim fuzz --kind`. Default: all. */
  readonly kinds?: readonly FuzzKind[]
  /** Whether faults may affect a majority of the members. Default: false. */
  readonly allowQuorumLoss?: boolean
  /** The real time for shrinking a failure. Default: `'30s'`. */
  readonly shrinkTime?: Duration
  /** Called after each run. `run.scenario` is the scenario that was generated from the seed. */
  readonly onRun?: (run: Run) => void
}

/** The result of a `fuzz` that passed. */
export interface FuzzResult {
  /** The number of runs, or 1 for a replay. */
  readonly runs: number
  /** The faults of all runs: how many were injected, and how many touched something. */
  readonly faults: FaultCounts
  /**
   * The number of runs that reached each situation, which may be 0. A coverage point is a kind of event
   * such as `raft.snapshot-sent` or `member.removed`, a fault such as `fault crash`, or a response.
   */
  readonly coverage: Readonly<Record<string, number>>
  /** The seeds that hit a known upstream bug, by its name. */
  readonly knownBugs: Readonly<Record<string, readonly number[]>>
}

const RANGE = objectWith({ from: integer(0), to: integer(0) })

const FUZZ_OPTIONS: OptionRules<FuzzSearchOptions> = {
  etcdVersion: STRING,
  seeds: {
    expected: 'a range of integers that is not empty, such as { from: 1, to: 100 }',
    accepts: (seeds) => RANGE.accepts(seeds) && Object(seeds).from <= Object(seeds).to,
  },
  kinds: {
    expected: 'an array with at least one item',
    accepts: (kinds) => Array.isArray(kinds) && kinds.length > 0,
  },
  allowQuorumLoss: BOOLEAN,
  invariants: SIMULATION_OPTIONS.invariants,
  bugs: SIMULATION_OPTIONS.bugs,
  failOnKnownBugs: BOOLEAN,
  shrinkTime: STRING,
  onRun: FUNCTION,
}

/**
 * Runs the fuzzer of `etcdsim fuzz`, with your own invariants and injected bugs. Each seed generates
 * a cluster, its clients and its faults. The search ends at the first run that fails, which is shrunk
 * to a scenario file in `.etcdsim/`. It also fails if its faults had no effect, if one of the
 * `invariants` received no event, or if a custom bug that replaces only functions changed no decision.
 *
 * @throws An error with the failure of the shrunk scenario, its last events, and a command that
 *   reruns the test on it. A `SimError` for an invalid option, or if custom code makes a run throw.
 * @example
 * ```ts
 * import { fuzz } from 'etcdsim/testing'
 *
 * const { coverage } = await fuzz({ seeds: { from: 1, to: 5 }, kinds: ['bootstrap'] })
 * console.log(`Discovery failed in ${coverage['discovery.failed']} runs.`)
 * ```
 */
export async function fuzz(options: FuzzSearchOptions = {}): Promise<FuzzResult> {
  validateOptions('fuzz', options, FUZZ_OPTIONS)
  const { seeds = { from: 1, to: 100 }, kinds = [], allowQuorumLoss = false } = options
  for (const kind of kinds)
    requireArgument('item in option "kinds" of fuzz', kind, oneOf(...FUZZ_KINDS))
  const { invariants = [], failOnKnownBugs = false } = options
  const { bugs, listIdleBugs } = watchBugs(options.bugs)
  const fuzzOptions = {
    etcdVersion: requireEtcdVersion(options.etcdVersion ?? DEFAULT_ETCD_VERSION),
    allowQuorumLoss,
    kinds: FUZZ_KINDS.filter((kind) => kinds.includes(kind)),
  }
  const { shrinkTime } = options
  const shrinkTimeUs =
    shrinkTime === undefined ? DEFAULT_SHRINK_TIME_US : requireDuration(shrinkTime, 'shrinkTime')
  const extensions = { invariants, bugs, failOnKnownBugs, allowIdleInvariants: true, diagnoser }
  const test = identifyTest(undefined)
  const tally = new SearchTally(extensions)
  const knownBugs: Record<string, number[]> = {}
  const { scenarioFile } = findReplay(test) ?? {}
  if (scenarioFile !== undefined) {
    const run = runScenario(loadScenario(scenarioFile), extensions)
    if (run.verdict.kind === 'failed') throw createScenarioError(run, { test, scenarioFile })
    tally.add(run)
    return { runs: 1, faults: tally.faults, coverage: tally.coverage, knownBugs }
  }
  for (let seed = seeds.from; seed <= seeds.to; seed += 1) {
    // A test runner needs the event loop to report progress and to enforce its timeout.
    await setImmediate()
    const run = runSeed(fuzzOptions, String(seed), extensions)
    options.onRun?.(run)
    const { totals, evidence } = run
    tally.add({ totals, evidence, coverage: collectCoverage(run), idleBugs: listIdleBugs() })
    for (const name of run.verdict.knownBugs ?? [])
      knownBugs[name] = [...(knownBugs[name] ?? []), seed]
    if (run.verdict.kind === 'failed') throw shrinkFailure(run, extensions, { test, shrinkTimeUs })
  }
  const problems = tally.listProblems()
  if (problems.length > 0) throw new Error(problems.join('\n'))
  const { runs, faults, coverage } = tally
  const known = Object.keys(knownBugs).map((name) => ` It hit the known upstream bug ${name}.`)
  console.error(
    `etcdsim: "${test.name}" passed ${formatCount(runs, 'fuzz run')}: ${tally.formatFaults()}.${known.join('')}`,
  )
  return { runs, faults, coverage, knownBugs }
}

function runSeed(options: FuzzOptions, seed: string, extensions: Extensions): Run {
  try {
    return runScenario(generateFuzzScenario(options, seed, extensions), extensions)
  } catch (thrown) {
    const reproCommand = `fuzz({ ...options, seeds: { from: ${seed}, to: ${seed} } })`
    return rethrowWithSeed(thrown, { seed, reproCommand }, extensions)
  }
}

/** Shrinks a failed run, saves the scenario, and returns the error for a run of the saved file. */
function shrinkFailure(
  { scenario, seed, verdict, failures }: Run,
  extensions: Extensions,
  { test, shrinkTimeUs }: { readonly test: TestIdentity; readonly shrinkTimeUs: number },
): Error {
  const label = `${scenario.file}, seed ${seed}`
  // A scenario with `expected-failure` fails if nothing goes wrong, which leaves nothing to shrink.
  if (failures.length === 0 && verdict.kind === 'failed') {
    return new Error(`${label}: ${verdict.reasons.join('\n')}`)
  }
  const deadline = Date.now() + shrinkTimeUs / 1000
  const shouldStop = () => Date.now() >= deadline
  const { yaml, files, size } = shrinkToFiles(scenario, label, { ...extensions, shouldStop })
  const folder = `${scenario.name}-${seed}`
  for (const [name, bytes] of files) writeOutput(`${folder}/${name}`, Buffer.from(bytes, 'latin1'))
  const scenarioFile = writeOutput(`${folder}/shrunk.yaml`, yaml)
  const note = `Failed in ${label}, and shrunk to ${size}.`
  const shrunk = runScenario(loadScenario(scenarioFile), extensions)
  return createScenarioError(shrunk, { test, scenarioFile, note })
}

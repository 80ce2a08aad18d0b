import { existsSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import {
  BOOLEAN,
  CHECKED_LATER,
  FUNCTION,
  integer,
  OBJECT,
  type OptionRules,
  oneOf,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { DEFAULT_ETCD_VERSION, type EtcdVersion, requireEtcdVersion } from '../../base/version.ts'
import type { FaultCounts } from '../../harness/run/evidence/faults.ts'
import { diagnoser } from '../../harness/run/explain/diagnoser.ts'
import { type Run, runScenario, selectCustomChecks } from '../../harness/run/run.ts'
import { SIMULATION_OPTIONS, type SimulationOptions } from '../../harness/run/simulation-options.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import { FUZZ_KINDS, type FuzzKind } from '../../harness/scenario/fuzz-options.ts'
import type { Extensions } from '../../search/attempt.ts'
import { collectCoverage } from '../../search/coverage.ts'
import { documentFromScenario, documentFromText } from '../../search/document.ts'
import { type FaultOptions, validateFaultOptions } from '../../search/faults/space.ts'
import { createGeneratedSubject } from '../../search/generated.ts'
import {
  type CaseOptions,
  type CaseResult,
  ScenarioSubject,
} from '../../search/scenario-subject.ts'
import { shrinkScenario } from '../../search/shrink/scenario.ts'
import { rethrowWithSeed, SearchTally, watchBugs } from '../../search/tally.ts'
import {
  loadScenario,
  loadScenarioArgument,
  loadScenarioWithWarnings,
  readDocument,
} from '../files/load-scenario.ts'
import { builtinPath } from '../files/package.ts'
import { createScenarioError, writeOutput } from './failure.ts'
import { findReplay, identifyTest, type TestIdentity } from './replay.ts'
import { findFailure, readLimits, SEARCH_OPTIONS, type SearchOptions } from './search-options.ts'

/** Options of `fuzz`. */
export interface FuzzSearchOptions
  extends SearchOptions,
    Pick<SimulationOptions, 'invariants' | 'bugs' | 'failOnKnownBugs' | 'strict'> {
  /**
   * The scenario to add faults to: a path, the name of a built-in one, or the first argument of
   * `simulate`. Default: each seed generates one.
   */
  readonly scenario?: string | ScenarioArgument
  /** The kinds of scenario to generate, as in `etcdsim fuzz --generate`. Default: all. */
  readonly generate?: readonly FuzzKind[]
  /** The etcd version, such as `'3.5'`, of generated scenarios (default: 3.6) or of a file (default: its own). */
  readonly etcdVersion?: string
  /** The seed of the first run. Each further run has the next, except with `everyStep`. Default: 1. */
  readonly seed?: number
  /** The faults to generate. */
  readonly faults?: Omit<FaultOptions, 'appHosts' | 'etcdVersion'>
  /** If true, each run tries several continuations to place its faults. Default: false. */
  readonly branches?: boolean
  /** Called after each run. `run.scenario` includes the generated faults. */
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
  /** The number of runs whose failure was excused, by the name of a known upstream bug or `own-step`. */
  readonly excused: Readonly<Record<string, number>>
  /** The seeds that hit a known upstream bug, by its name. */
  readonly knownBugs: Readonly<Record<string, readonly number[]>>
}

const FUZZ_OPTIONS: OptionRules<FuzzSearchOptions> = {
  etcdVersion: STRING,
  ...SEARCH_OPTIONS,
  scenario: CHECKED_LATER,
  seed: integer(0),
  faults: OBJECT,
  generate: {
    expected: 'an array with at least one item',
    accepts: (kinds) => Array.isArray(kinds) && kinds.length > 0,
  },
  branches: BOOLEAN,
  invariants: SIMULATION_OPTIONS.invariants,
  bugs: SIMULATION_OPTIONS.bugs,
  failOnKnownBugs: BOOLEAN,
  strict: BOOLEAN,
  onRun: FUNCTION,
}

/**
 * Runs the fuzzer of `etcdsim fuzz`, with your own invariants and injected bugs. Each seed generates
 * faults and, without `scenario`, a cluster with clients.
 * The search ends at the first run that fails, which is shrunk
 * to a scenario file in `.etcdsim/`. It also fails if its faults had no effect, if one of the
 * `invariants` received no event, or if a custom bug that replaces only functions changed no decision.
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
  const { seed: firstSeed = 1, invariants = [], failOnKnownBugs = false, strict = false } = options
  const { runs, maxTimeUs, shrinkTimeUs } = readLimits(options)
  const { bugs, listIdleBugs } = watchBugs(options.bugs)
  const extensions = {
    invariants,
    bugs,
    failOnKnownBugs,
    strict,
    allowIdleInvariants: true,
    diagnoser,
  }
  const createSubject = chooseSubject(options, extensions)
  const test = identifyTest(undefined)
  const tally = new SearchTally()
  const knownBugs: Record<string, number[]> = {}
  const { scenarioFile } = findReplay(test) ?? {}
  if (scenarioFile !== undefined) {
    const run = runScenario(loadScenario(scenarioFile), { ...extensions, strict: false })
    if (run.verdict.kind === 'failed') throw createScenarioError(run, { test, scenarioFile })
    tally.add(run)
    return { runs: 1, faults: tally.faults, coverage: tally.coverage, excused: {}, knownBugs }
  }
  const shared = options.everyStep ? createSubject(`${firstSeed}`) : undefined
  function* listIndexes() {
    for (let index = 0; index < Math.min(runs, shared?.count ?? runs); index += 1) yield index
  }
  const runCase = async (index: number) => {
    // A test runner needs the event loop to report progress and to enforce its timeout.
    await setImmediate()
    const seed = shared ? firstSeed : firstSeed + index
    let result: CaseResult
    try {
      result = shared?.run(index) ?? createSubject(`${seed}`).run()
    } catch (thrown) {
      const reproCommand = `fuzz({ ...options, seed: ${seed} })`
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
  if (failed !== undefined) throw await shrinkFailure(failed, extensions, { test, shrinkTimeUs })
  const problems = tally.listProblems()
  if (problems.length > 0) throw new Error(problems.join('\n'))
  const { faults, coverage, excused } = tally
  const known = Object.keys(knownBugs).map((name) => ` It hit the known upstream bug ${name}.`)
  console.error(
    `etcdsim: "${test.name}" passed ${formatCount(tally.runs, 'fuzz run')}: ${tally.formatOutcome()}.${known.join('')}`,
  )
  return { runs: tally.runs, faults, coverage, excused, knownBugs }
}

/** Validates the options, and returns a function that runs the baseline of a seed. */
function chooseSubject(
  options: FuzzSearchOptions,
  extensions: Extensions,
): (seed: string) => ScenarioSubject {
  const { scenario, generate = [], faults = {}, everyStep, branches, etcdVersion } = options
  validateFaultOptions(faults)
  for (const kind of generate)
    requireArgument('item in option "generate" of fuzz', kind, oneOf(...FUZZ_KINDS))
  if (everyStep && branches) throwConflict('everyStep', 'branches')
  const version = etcdVersion === undefined ? undefined : requireEtcdVersion(etcdVersion)
  const unlessEveryStep = branches ? 'branches' : 'random'
  const cases: CaseOptions = {
    faults,
    extensions,
    strategy: everyStep ? 'every-step' : unlessEveryStep,
  }
  if (scenario === undefined) {
    const kinds = FUZZ_KINDS.filter((kind) => generate.includes(kind))
    const generated = { etcdVersion: version ?? DEFAULT_ETCD_VERSION, kinds, branches }
    return (seed) => createGeneratedSubject(generated, seed, cases)
  }
  if (generate.length > 0) throwConflict('scenario', 'generate')
  const document = loadDocument(scenario, version)
  return (seed) => new ScenarioSubject(document, seed, cases)
}

function loadDocument(given: string | ScenarioArgument, etcdVersion: EtcdVersion | undefined) {
  if (typeof given !== 'string') {
    if (etcdVersion !== undefined) throwConflict('scenario', 'etcdVersion')
    return documentFromScenario(loadScenarioArgument(given))
  }
  const path = [given, builtinPath(given)].find(existsSync) ?? given
  const { scenario, includedFiles } = loadScenarioWithWarnings(path, given, etcdVersion)
  // A counterexample keeps the user's text, unless that would refer to files that are not saved.
  if (includedFiles.size > 0) return documentFromScenario(scenario)
  return documentFromText(readDocument(path), { file: given, read: () => undefined, etcdVersion })
}

function throwConflict(first: string, second: string): never {
  return throwIssue({
    code: 'BAD_ARGUMENT',
    message: `The options "${first}" and "${second}" of fuzz exclude each other.`,
    hint: 'Remove one of them.',
  })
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
  const label = `${scenario.file ?? scenario.name}, seed ${seed}${failsWithoutFaults ? ', without generated faults' : ''}`
  // A scenario that fails as it is written needs a correction, not a counterexample.
  const isOwnFailure = failures.length === 0 || failed.baseline === undefined
  if (isOwnFailure && verdict.kind === 'failed') {
    return new Error(`${label}: ${verdict.reasons.join('\n')}`)
  }
  const { yaml, files, size } = await shrinkScenario(failed, {
    extensions,
    maxTimeUs: shrinkTimeUs,
  })
  const folder = `${scenario.name}-${seed}`
  for (const [name, bytes] of files) writeOutput(`${folder}/${name}`, Buffer.from(bytes, 'latin1'))
  const scenarioFile = writeOutput(`${folder}/shrunk.yaml`, yaml)
  const note = `Failed in ${label}, and shrunk to ${size}.`
  const shrunk = runScenario(loadScenario(scenarioFile), { ...extensions, strict: false })
  return createScenarioError(shrunk, { test, scenarioFile, note })
}

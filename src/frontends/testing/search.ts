// What `check` and `fuzz` have in common: their limits, their call of the driver, and their result.

import { BOOLEAN, CHECKED_LATER, integer, type OptionRules } from '../../base/arguments.ts'
import { assertDefined } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import type { SimulationOptions } from '../../harness/engine/simulation-options.ts'
import { injectsFault } from '../../harness/engine/step-effects.ts'
import { locatePage } from '../../harness/files/package.ts'
import { reduceBackgroundWork } from '../../harness/files/v8-flags.ts'
import type { ScenarioStep } from '../../harness/scenario/scenario.ts'
import type { FaultCounts } from '../../harness/verdict/evidence/faults.ts'
import { describeExemption } from '../../harness/verdict/exemption.ts'
import { DEFAULT_RUNS, type Subject, search } from '../../search/search.ts'
import { type ExemptionCount, type SearchedRun, SearchTally } from '../../search/tally.ts'
import { formatUntested, type Untested } from '../../search/untested.ts'
import { findReplay, type Replay, requireSameRelease, type TestIdentity } from './replay.ts'
import { printWarnings } from './simulate.ts'
import type { TestResult } from './world.ts'

/** The options that `check` and `fuzz` share. */
export interface SearchOptions {
  /** The most generated runs. Default: 100, or no limit with `maxTime` or `everyStep`. */
  readonly runs?: number
  /** The real time after which no run starts. Default: no limit. */
  readonly maxTime?: Duration
  /** The real time for shrinking a failure. Default: `'30s'`. */
  readonly shrinkTime?: Duration
  /**
   * If true, there is one run for each fault at each step of the run without faults, in shuffled
   * order. The steps are the calls of applications or, if there are none, the events of the cluster.
   * With a `faults.max` above 1, each run is repeated with a second fault at each later step.
   * Default: false.
   */
  readonly everyStep?: boolean
  /**
   * Ends the search, which then rejects with the signal's reason, or with a failure that it has
   * already found. Pass the test's signal, so that a search does not outlive the runner's timeout.
   */
  readonly signal?: AbortSignal
}

export const SEARCH_OPTIONS: OptionRules<SearchOptions> = {
  runs: integer(1),
  maxTime: CHECKED_LATER,
  shrinkTime: CHECKED_LATER,
  everyStep: BOOLEAN,
  signal: {
    expected: 'an AbortSignal',
    // `instanceof` would reject a signal of another realm.
    accepts: (value) => typeof Object(value).throwIfAborted === 'function',
  },
}

/** A search fails if it skips more than this share of its runs. */
const MAX_SKIPPED_SHARE = 0.95

export const skipsNearlyAll = (skipped: number, runs: number): boolean =>
  skipped > MAX_SKIPPED_SHARE * (skipped + runs)

/** @throws {SimError} BAD_DURATION; BAD_ARGUMENT for `everyStep` with permanent faults or with none. */
export function readLimits(options: SearchOptions, defaultRuns = DEFAULT_RUNS) {
  const { runs, maxTime, shrinkTime, everyStep } = options
  const { faults } = Object(options)
  if (everyStep && (faults === false || faults?.permanent))
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: `The options "${faults ? 'permanent' : 'faults: false'}" and "everyStep" exclude each other.`,
      hint: 'Remove one of them.',
    })
  return {
    runs: runs ?? (maxTime !== undefined || everyStep ? Infinity : defaultRuns),
    maxTimeUs: maxTime === undefined ? undefined : requireDuration(maxTime, 'maxTime'),
    shrinkTimeUs: shrinkTime === undefined ? undefined : requireDuration(shrinkTime, 'shrinkTime'),
  }
}

/** The result of a `check` or `fuzz` that passed. */
export interface SearchResult {
  /** The value of the option `seed` that repeats the same runs. */
  readonly seed: number
  /** The number of generated runs that were not skipped, or 1 for a replay. */
  readonly runs: number
  /** The generated faults of all runs: how many were injected, and how many touched something. */
  readonly faults: FaultCounts
  /**
   * The number of runs that reached each situation, which may be 0. In `fuzz`, a coverage point is a
   * kind of event such as `raft.snapshot-sent`, a fault such as `fault crash`, or a response. In a
   * `check` with a body, it matters to the applications, such as `a lease expired`. Empty for a
   * `check` without a body, and for a replay.
   */
  readonly coverage: Readonly<Record<string, number>>
  /** The runs that a known upstream bug set aside, and those in which recovery was waived, by reason. */
  readonly exemptions: readonly ExemptionCount[]
  /** What the search has not tested. Empty if there is nothing to report. */
  readonly untested: readonly Untested[]
  /** The seeds of the runs that hit a known upstream bug, by its name. */
  readonly knownBugs: Readonly<Record<string, readonly number[]>>
  /** The evidence of the first run without faults (with faults, if that was skipped), or of the replay. */
  readonly evidence: TestResult['evidence']
  /** The warnings of that run. */
  readonly warnings: TestResult['warnings']
}

export interface TestRun extends SearchedRun {
  /** The run's own result if the run without faults was skipped. Undefined if that has failed. */
  readonly withoutFaults: Pick<TestResult, 'evidence' | 'warnings'> | undefined
}

/** A subject whose counterexample is the error that fails the test. */
export interface TestSubject<Case, Result extends TestRun> extends Subject<Case, Result, Error> {
  /** Repeats a saved run, and throws its error if it still fails. */
  replay(replay: Replay): TestRun | Promise<TestRun>
  /** Runs the option `examples`, and throws the error of the first that fails. */
  runExamples(log: (line: string) => void): Promise<void>
  /** Returns the number of cases that `fc.pre` has skipped, for which `run` had no result. */
  countSkipped?(): number
  /** Returns more lines for the summary of a search that has passed. */
  summarize?(tally: SearchTally): readonly string[]
}

/** Returns true if there are faults among some steps, and none has taken effect. */
export const hasOnlyIdleFaults = (steps: readonly ScenarioStep[], counts: FaultCounts): boolean =>
  counts.effective === 0 && steps.some(injectsFault)

/** Fails an example that no longer tests what it was kept for. */
export function requireLiveFaults(
  name: string,
  steps: readonly ScenarioStep[],
  counts: FaultCounts & { readonly unstarted: readonly string[] },
): void {
  if (hasOnlyIdleFaults(steps, counts)) throwIdleExample(name, 'none of its faults took effect')
  const [first] = counts.unstarted
  if (first !== undefined) throwIdleExample(name, `one of its faults never started: ${first}`)
}

export function throwIdleExample(name: string, reason: string): never {
  throw new Error(
    `${name} no longer tests its case, because ${reason}. Adapt it to what the test does now, or remove it.`,
  )
}

/** The options of `check` and `fuzz` that the driver and the summary need. */
interface SearchSettings extends SearchOptions, Pick<SimulationOptions, 'allowViolations'> {
  readonly seed: number
  readonly faults?: unknown
  readonly examples?: readonly unknown[]
}

/** Searches until the first failure and throws it. Prints the progress and a summary to standard error. */
export async function runSearch<Case, Result extends TestRun>(
  subject: TestSubject<Case, Result>,
  test: TestIdentity,
  options: SearchSettings,
): Promise<SearchResult> {
  const { seed, signal, allowViolations, examples = [] } = options
  signal?.throwIfAborted()
  const { runs: count, ...limits } = readLimits(options)
  const log = (line: string) => console.error(`etcdsim: "${test.name}": ${line.trimEnd()}`)
  const replay = findReplay(test)
  if (replay !== undefined) {
    const [tally, run] = [new SearchTally(), await subject.replay(replay)]
    requireSameRelease(replay, test)
    tally.add(run)
    for (const exemption of run.exemptions ?? []) log(describeExemption(exemption))
    return toResult(seed, tally, run)
  }
  await subject.runExamples(log)
  const restoreV8 = reduceBackgroundWork()
  let first: TestRun | undefined
  const { tally, problems, counterexamples } = await search(subject, {
    ...limits,
    count,
    bail: 1,
    hasFaults: options.faults !== false,
    signal,
    log,
    onRun(run) {
      first ??= run
    },
  }).finally(restoreV8)
  const [failure] = counterexamples
  // After its timeout, a test runner no longer shows the test's error.
  if (failure !== undefined && signal?.aborted) log(failure.message)
  if (failure !== undefined) throw failure
  signal?.throwIfAborted()
  const skipped = subject.countSkipped?.() ?? 0
  const skips = `fc.pre skipped ${skipped} of ${formatCount(skipped + tally.runs, 'run')}`
  if (skipsNearlyAll(skipped, tally.runs))
    throw new Error(
      `The search failed, because ${skips}. Weaken the precondition, or choose a scenario and faults that meet it.\nThe search had the seed ${seed}.`,
    )
  if (first === undefined) throw new Error('The search made no run. Raise maxTime.')
  if (problems.length > 0)
    throw new Error([...problems, `The search had the seed ${seed}.`].join('\n'))
  const kept = examples.length === 0 ? '' : `${formatCount(examples.length, 'example')} and `
  const { runs, runsWithFaults, cases, setAsideRuns, exemptions } = tally
  const outcome = !tally.hasFaults
    ? ' without generated faults'
    : `${runsWithFaults === runs ? '' : `, ${runsWithFaults} of them`} with faults: ${tally.formatFaults()}`
  // Each first fault that has not been tried would add cases with a second.
  const hasMore = runs + skipped !== cases && Object(options.faults).max > 1
  const total = `${hasMore ? 'at least ' : ''}${formatCount(cases ?? 0, 'case')}`
  const counts =
    setAsideRuns === 0
      ? ` passed ${kept}${formatCount(runs, 'run')}`
      : `: ${kept}${runs - setAsideRuns} passed, ${setAsideRuns} set aside, of ${formatCount(runs, 'run')}`
  const unnamedBugs = Object.keys(tally.knownBugs).filter((name) =>
    exemptions.every((one) => one.kind !== 'set-aside' || one.bug !== name),
  )
  const lines = [
    `etcdsim: "${test.name}"${counts}${outcome} (seed ${seed}).`,
    ...(cases === undefined ? [] : [`It tried ${runs + skipped} of ${total}.`]),
    ...tally.formatExemptions(),
    ...(setAsideRuns === 0
      ? []
      : [`What that means: ${locatePage('reference/exemptions.md')}#runs-that-are-set-aside`]),
    ...(allowViolations === true ? ['All built-in invariants were allowed to be violated.'] : []),
    ...(tally.runs === 1 ? (first.exemptions ?? []).map(describeExemption) : []),
    ...tally.formatClients(),
    ...formatUntested(tally.untested),
    ...(skipped > 0 ? [`${skips}.`] : []),
    ...(subject.summarize?.(tally) ?? []),
    ...unnamedBugs.map((name) => `It hit the known upstream bug ${name}.`),
  ]
  console.error(lines.join('\n  '))
  const result = toResult(seed, tally, first)
  printWarnings(test.name, result.warnings)
  return result
}

function toResult(seed: number, tally: SearchTally, first: TestRun): SearchResult {
  const { runs, faults, coverage, exemptions, untested, knownBugs } = tally
  const { evidence, warnings } = assertDefined(first.withoutFaults, 'the baseline has passed')
  return { seed, runs, faults, coverage, exemptions, untested, knownBugs, evidence, warnings }
}

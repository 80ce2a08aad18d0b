// The driver of `fuzz`, `check` and `exec`, in the style of TigerBeetle's VOPR and etcd's robustness
// tests. A front end builds a `Subject`, calls `search` and prints the result.
//
// 1. The subject is an ordinary scenario, given or generated (clusters/), with an optional test body
//    or command. It first runs without generated faults. That run, the baseline, has to pass.
// 2. A strategy (strategies/) places faults from the catalogue (faults/) at the events and client
//    calls of the baseline. A seed with its faults is a case, and pool.ts runs the cases.
// 3. After its faults, the cluster has to recover. harness/verdict/ then decides the run.
// 4. tally.ts adds up the runs, and decides whether they have tested anything.
// 5. shrink/ reduces the failures.

import { formatDuration } from '../base/text/duration.ts'
import type { Micros } from '../base/time.ts'
import { type PoolLimits, runPool } from './pool.ts'
import { ProgressLogger } from './progress-logger.ts'
import { DEFAULT_SHRINK_TIME_US } from './shrink/shrink.ts'
import { type SearchedRun, SearchTally } from './tally.ts'

export const DEFAULT_RUNS = 100

/** With more different failures, each would get too small a share of the time for shrinking. */
const MAX_SHRUNK = 3

export interface ShrinkBudget {
  readonly maxTimeUs: Micros
  readonly signal: AbortSignal | undefined
}

/** What a search runs. A subject adds to `Result` whatever it needs to report and to shrink a run. */
export interface Subject<Case, Result extends SearchedRun, Counterexample = void> {
  /**
   * Runs the baseline that the cases share, if they have one, and lists them.
   * @param tally The runs so far, for a list that is produced lazily.
   */
  listCases(tally: SearchTally): Iterable<Case> | Promise<Iterable<Case>>
  /** Returns undefined for a case that it has abandoned because of the signal. */
  run(input: Case, signal: AbortSignal): Promise<Result | undefined>
  /** Revises the results that depend on later runs. Default: there are none. */
  revise?(results: AsyncIterable<Result>): AsyncIterable<Result>
  /**
   * Returns a key that is equal for runs that fail in the same way, or undefined for a run that is
   * not to be shrunk. Default: only the first failure is shrunk.
   */
  classify?(result: Result): string | undefined
  /** Shrinks and saves a failure. With no time left, saves it as it is. */
  shrink(failed: Result, budget: ShrinkBudget): Promise<Counterexample>
  /** Returns the reasons for failing that belong to no single run. Default: `tally.listProblems()`. */
  listProblems?(tally: SearchTally): readonly string[]
}

export interface DriverOptions<Result> extends PoolLimits {
  /** The number of failures that ends the search. Default: no limit. */
  readonly bail?: number | undefined
  /** The number of planned runs, or Infinity if only a time limit ends them. */
  readonly count: number
  /** The real time for shrinking all failures together. Default: 30 s. */
  readonly shrinkTimeUs?: Micros | undefined
  /** False if the cases have no generated faults, so that none has to take effect. Default: true. */
  readonly hasFaults?: boolean
  /** Receives lines about the progress. */
  readonly log: (line: string) => unknown
  /** True if the front end shows the number of finished runs itself. Default: false. */
  readonly showsProgress?: boolean | undefined
  /** Called for each run, in the order of the cases, with the outcome if the search ended there. */
  readonly onRun?: (result: Result, outcome: SearchOutcome) => void
  /** Called after the last run, and before shrinking. */
  readonly onEnd?: (outcome: SearchOutcome) => void
}

export interface SearchOutcome {
  readonly tally: SearchTally
  /** The reasons for failing the search that belong to no single run, as full sentences. */
  readonly problems: readonly string[]
  readonly hasPassed: boolean
}

/** Runs the cases of a subject until they or a limit are exhausted, and shrinks the failures. */
export async function search<Case, Result extends SearchedRun, Counterexample>(
  subject: Subject<Case, Result, Counterexample>,
  options: DriverOptions<Result>,
): Promise<SearchOutcome & { readonly counterexamples: readonly Counterexample[] }> {
  const { count, jobs, signal, bail, maxTimeUs = Infinity } = options
  const { classify = ({ verdict }) => (verdict === 'failed' ? 'first' : undefined) } = subject
  const deadline = Date.now() + maxTimeUs / 1000
  const remainingMs = () => Math.max(0, deadline - Date.now())
  const tally = new SearchTally(options.hasFaults)
  const conclude = (): SearchOutcome => {
    if (signal?.aborted) return { tally, problems: [], hasPassed: false }
    const isTimedOut = tally.runs < count && maxTimeUs !== Infinity
    tally.gaps.limit = tally.runs === tally.cases ? null : isTimedOut ? 'maxTime' : 'runs'
    const problems = subject.listProblems?.(tally) ?? tally.listProblems()
    const hasFailed = tally.failures > 0 || problems.length > 0
    return { tally, problems, hasPassed: !hasFailed && (tally.runs > 0 || count === 0) }
  }

  const cases = await subject.listCases(tally)
  const write = options.log
  const progress = new ProgressLogger({ total: count, write, now: Date.now, remainingMs })
  const run = async (input: Case, runSignal: AbortSignal) => {
    const result = await subject.run(input, runSignal)
    if (result !== undefined && !options.showsProgress) progress.recordRun()
    return result
  }
  const results = runPool(cases, run, { jobs, signal, maxTimeUs: 1000 * remainingMs() })
  const failures = new Map<string, Result>()
  try {
    for await (const result of subject.revise?.(results) ?? results) {
      tally.add(result)
      options.onRun?.(result, conclude())
      const key = classify(result)
      if (key !== undefined && !failures.has(key)) failures.set(key, result)
      if (tally.failures === bail) break
    }
  } catch (thrown) {
    // The error of one case does not lose the results of the earlier ones.
    if (tally.runs > 0) options.onEnd?.({ tally, problems: [], hasPassed: false })
    throw thrown
  }
  options.onEnd?.(conclude())

  const counterexamples = await shrinkFailures(subject, [...failures.values()], options)
  return { ...conclude(), counterexamples }
}

/** The failures share one time limit, so that the cost does not depend on their number. */
async function shrinkFailures<Result extends SearchedRun, Counterexample>(
  subject: Subject<unknown, Result, Counterexample>,
  failures: readonly Result[],
  { shrinkTimeUs = DEFAULT_SHRINK_TIME_US, signal, log }: DriverOptions<Result>,
): Promise<readonly Counterexample[]> {
  const chosen = failures.slice(0, MAX_SHRUNK)
  if (chosen.length === 0) return []
  const which =
    failures.length === 1
      ? 'the failure'
      : `${chosen.length} of ${failures.length} different failures`
  log(
    signal?.aborted || shrinkTimeUs === 0
      ? `Saving ${which}.\n`
      : `Shrinking ${which} for up to ${formatDuration(shrinkTimeUs)}.\n`,
  )
  const deadline = Date.now() + shrinkTimeUs / 1000
  const counterexamples: Counterexample[] = []
  for (const [index, failed] of chosen.entries()) {
    const maxTimeUs = (1000 * Math.max(0, deadline - Date.now())) / (chosen.length - index)
    counterexamples.push(await subject.shrink(failed, { maxTimeUs, signal }))
  }
  return counterexamples
}

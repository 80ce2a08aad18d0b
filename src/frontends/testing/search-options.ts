// What `check` and `fuzz` have in common.

import { BOOLEAN, CHECKED_LATER, integer, type OptionRules } from '../../base/arguments.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { DEFAULT_RUNS, search } from '../../search/search.ts'
import type { TestIdentity } from './replay.ts'

/** The options that `check` and `fuzz` share. */
export interface SearchOptions {
  /** The most runs with generated faults. Default: 100, or no limit with `maxTime` or `everyStep`. */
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
}

export const SEARCH_OPTIONS: OptionRules<SearchOptions> = {
  runs: integer(1),
  maxTime: CHECKED_LATER,
  shrinkTime: CHECKED_LATER,
  everyStep: BOOLEAN,
}

/** @throws {SimError} BAD_DURATION. */
export function readLimits(options: SearchOptions, defaultRuns = DEFAULT_RUNS) {
  const { runs, maxTime, shrinkTime, everyStep } = options
  return {
    runs: runs ?? (maxTime !== undefined || everyStep ? Infinity : defaultRuns),
    maxTimeUs: maxTime === undefined ? undefined : requireDuration(maxTime, 'maxTime'),
    shrinkTimeUs: shrinkTime === undefined ? undefined : requireDuration(shrinkTime, 'shrinkTime'),
  }
}

const PROGRESS_INTERVAL_MS = 30_000

/**
 * Runs one case at a time until one fails, and prints the progress to standard error.
 * @param run Returns undefined for a case that passes.
 */
export async function findFailure<Case, Failed>(
  cases: Iterable<Case>,
  run: (input: Case) => Promise<Failed | undefined>,
  { test, maxTimeUs }: { readonly test: TestIdentity; readonly maxTimeUs: number | undefined },
): Promise<Failed | undefined> {
  let started = 0
  let printedAt = Date.now()
  const runWithProgress = (input: Case) => {
    if (Date.now() - printedAt >= PROGRESS_INTERVAL_MS) {
      console.error(`etcdsim: "${test.name}" has made ${formatCount(started, 'run')} so far.`)
      printedAt = Date.now()
    }
    started += 1
    return run(input)
  }
  const untilFound = { maxTimeUs, bail: 1, isFailure: () => true }
  for await (const failed of search(cases, runWithProgress, untilFound)) return failed
  if (started === 0) throw new Error('The search made no run with faults. Raise maxTime.')
  return undefined
}

// Measures the fuzzer itself: how many runs it needs to detect an injected or a known upstream bug.

import type { KnownBugName } from '../../src/analysis/invariants/known-bugs.ts'
import type { Micros } from '../../src/base/time.ts'
import { describeViolation, type FailureFacts } from '../../src/harness/engine/failure.ts'
import type { FuzzOptions } from '../../src/harness/scenario/fuzz-options.ts'
import { attempt, findMainFailure } from '../../src/search/attempt.ts'
import { formatFuzzName } from '../../src/search/clusters/names.ts'
import { generateCases } from '../../src/search/generated.ts'
import { type ShrunkScenario, shrinkScenario } from '../../src/search/shrink/scenario.ts'
import type { InjectedBug } from '../../src/world/bug-hooks.ts'
import { BUG_NAMES } from '../../src/world/bugs/registry.ts'

/** An injected bug, or the name of a known upstream bug. */
export type SoughtBug = InjectedBug | KnownBugName

/** The result of fuzzing for one bug. */
export interface BugDetection {
  readonly bug: SoughtBug
  /** The fuzz run that detected the bug, or null if none did. */
  readonly found: {
    readonly target: string
    readonly seed: string
    readonly violation: FailureFacts
  } | null
  /** The number of seeds that were tried for this bug. */
  readonly runs: number
}

export interface DetectionOptions {
  /** Maximum number of fuzz runs. */
  readonly maxRuns: number
  /** The first of the consecutive seeds to try. Default: 1. */
  readonly firstSeed?: number
  /** The runs to generate. Default: see `RUNS_BY_BUG`. */
  readonly fuzz?: FuzzOptions | undefined
  /** Called before each run. Returning true stops the search. */
  readonly shouldStop?: () => boolean
}

/**
 * Fuzzes for a bug with consecutive seeds, until the bug is detected or the search is stopped. For
 * an injected bug, a seed counts only if it fails with the bug and passes without it. For a known
 * upstream bug, it counts if the run names that bug.
 */
export function detectBug(
  bug: SoughtBug,
  {
    maxRuns,
    firstSeed = 1,
    fuzz = fuzzOptionsFor(bug),
    shouldStop = () => false,
  }: DetectionOptions,
): BugDetection {
  let runs = 0
  while (runs < maxRuns && !shouldStop()) {
    const seed = `${firstSeed + runs}`
    runs += 1
    const violation =
      typeof bug === 'string' ? fuzzForKnownBug(bug, fuzz, seed) : fuzzWithBug(bug, fuzz, seed)
    if (violation === undefined) continue
    return { bug, found: { target: formatFuzzName(fuzz), seed, violation }, runs }
  }
  return { bug, found: null, runs }
}

/** Shrinks the fuzz run that detected a bug to a minimal scenario. */
export function shrinkDetectedBug(
  bug: InjectedBug,
  seed: string,
  maxTimeUs: Micros,
): Promise<ShrunkScenario> {
  const extensions = { bugs: [bug.name] }
  const failing = generateCases(fuzzOptionsFor(bug), seed, { extensions }).run()
  return shrinkScenario(failing, { extensions, maxTimeUs })
}

/**
 * The fuzz options for injected bugs that need another version than 3.4, or many runs of one kind.
 * All other bugs are searched for with every kind of run on 3.4, which also has the v2 API and v2
 * discovery.
 */
const RUNS_BY_BUG: Readonly<Record<string, Partial<FuzzOptions>>> = {
  'assume-dead-means-new': { etcdVersion: '0.4' },
  'stale-permission-cache': { kinds: ['auth'] },
  'restore-lowers-revision': { kinds: ['operations'] },
  'restore-drops-tombstone': { etcdVersion: '3.6', kinds: ['operations'] },
}

const fuzzOptionsFor = (bug: SoughtBug): FuzzOptions => ({
  etcdVersion: '3.4',
  ...RUNS_BY_BUG[typeof bug === 'string' ? bug : bug.name],
})

function fuzzForKnownBug(
  name: KnownBugName,
  fuzz: FuzzOptions,
  seed: string,
): FailureFacts | undefined {
  const { scenario, verdict } = generateCases(fuzz, seed).run().run
  if (!verdict.knownBugs?.includes(name)) return undefined
  const { failures, run } = attempt(scenario)
  const exempted = run.checks.exemptions.map((violation) => describeViolation(violation))
  return findMainFailure(
    [...failures, ...exempted].filter(({ knownBug }) => knownBug?.name === name),
  )
}

function fuzzWithBug(bug: InjectedBug, fuzz: FuzzOptions, seed: string): FailureFacts | undefined {
  const extensions = { bugs: [BUG_NAMES.includes(bug.name) ? bug.name : bug] }
  const { run } = generateCases(fuzz, seed, { extensions }).run()
  if (run.verdict.kind !== 'failed') return undefined
  const isNew = attempt({ ...run.scenario, bugs: [] }).failures.length === 0
  return isNew ? findMainFailure(attempt(run.scenario, extensions).failures) : undefined
}

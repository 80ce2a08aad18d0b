import type { KnownBugName } from '../../analysis/invariants/known-bugs.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { BUG_NAMES } from '../../world/bugs/registry.ts'
import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import { generateFuzzScenario } from '../fuzz/generate.ts'
import { formatFuzzName } from '../fuzz/names.ts'
import { describeViolation, type FailureFacts } from '../run/failure.ts'
import type { FuzzOptions } from '../scenario/fuzz-options.ts'
import { attempt, findMainFailure } from './failure.ts'
import { type ShrinkResult, shrink } from './shrink.ts'
import type { ShrinkerOptions } from './shrinker.ts'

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
  /** The runs to generate. Default: all kinds, on a version that can show the bug. */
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
  options: ShrinkerOptions,
): ShrinkResult {
  const bugs = [bug.name]
  return shrink(generateFuzzScenario(fuzzOptionsFor(bug), seed, { bugs }), { ...options, bugs })
}

/**
 * The injected bugs that etcd 3.4 cannot show. It uses the hooks of all the others, including those
 * of the v2 API and v2 discovery.
 */
const VERSION_BY_BUG: Readonly<Record<string, EtcdVersion>> = {
  'assume-dead-means-new': '0.4',
  'restore-drops-tombstone': '3.6',
}

const fuzzOptionsFor = (bug: SoughtBug): FuzzOptions => ({
  etcdVersion: VERSION_BY_BUG[typeof bug === 'string' ? bug : bug.name] ?? '3.4',
  allowQuorumLoss: false,
})

function fuzzForKnownBug(
  name: KnownBugName,
  fuzz: FuzzOptions,
  seed: string,
): FailureFacts | undefined {
  const { failures, run } = attempt(generateFuzzScenario(fuzz, seed))
  const exempted = run.checks.exemptions.map((violation) => describeViolation(violation))
  return findMainFailure([...failures, ...exempted].filter(({ knownBug }) => knownBug === name))
}

function fuzzWithBug(bug: InjectedBug, fuzz: FuzzOptions, seed: string): FailureFacts | undefined {
  const bugs = [BUG_NAMES.includes(bug.name) ? bug.name : bug]
  const scenario = generateFuzzScenario(fuzz, seed, { bugs })
  const { verdict, failures } = attempt(scenario, { bugs })
  const isNew = verdict.kind === 'failed' && attempt(scenario).failures.length === 0
  return isNew ? findMainFailure(failures) : undefined
}

import { BUG_NAMES } from '../../world/bugs/registry.ts'
import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import { generateFuzzScenario } from '../fuzz/generate.ts'
import { formatFuzzName } from '../fuzz/names.ts'
import type { FailureFacts } from '../run/failure.ts'
import type { FuzzOptions } from '../scenario/fuzz-options.ts'
import { attempt, findMainFailure } from './failure.ts'
import { type ShrinkResult, shrink } from './shrink.ts'
import type { ShrinkerOptions } from './shrinker.ts'

/** The result of fuzzing for one injected bug. */
export interface BugDetection {
  readonly bug: InjectedBug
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
  /** Called before each run. Returning true stops the search. */
  readonly shouldStop?: () => boolean
}

/**
 * Fuzzes for an injected bug with consecutive seeds, until the bug is detected or the search is
 * stopped. A seed counts only if it fails with the bug and passes without it.
 */
export function detectBug(
  bug: InjectedBug,
  { maxRuns, firstSeed = 1, shouldStop = () => false }: DetectionOptions,
): BugDetection {
  let runs = 0
  while (runs < maxRuns && !shouldStop()) {
    const seed = `${firstSeed + runs}`
    runs += 1
    const violation = fuzzWithBug(bug, seed)
    if (violation === undefined) continue
    return { bug, found: { target: formatFuzzName(fuzzOptionsFor(bug)), seed, violation }, runs }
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
 * Returns the fuzz options under which a bug can be detected. Only etcd 0.4 uses the hook that
 * `assume-dead-means-new` replaces. etcd 3.4 uses all other hooks, including those of the v2 API
 * and v2 discovery.
 */
const fuzzOptionsFor = ({ name }: InjectedBug): FuzzOptions => ({
  etcdVersion: name === 'assume-dead-means-new' ? '0.4' : '3.4',
  allowQuorumLoss: false,
})

function fuzzWithBug(bug: InjectedBug, seed: string): FailureFacts | undefined {
  const bugs = [BUG_NAMES.includes(bug.name) ? bug.name : bug]
  const scenario = generateFuzzScenario(fuzzOptionsFor(bug), seed, { bugs })
  const { verdict, failures } = attempt(scenario, { bugs })
  const isNew = verdict.kind === 'failed' && attempt(scenario).failures.length === 0
  return isNew ? findMainFailure(failures) : undefined
}

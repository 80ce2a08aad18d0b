import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import { generateFuzzScenario } from '../fuzz/generate.ts'
import { type CheckFailure, listFailures, runToEnd } from './failure.ts'
import { type ShrinkResult, shrink } from './shrink.ts'
import type { ShrinkerOptions } from './shrinker.ts'

/** The result of fuzzing for one injected bug. */
export interface BugDetection {
  readonly bug: InjectedBug
  /** The fuzz run that detected the bug, or null if none did. */
  readonly found: {
    readonly target: string
    readonly seed: string
    readonly violation: CheckFailure
  } | null
  /** The number of fuzz runs executed for this bug. */
  readonly runs: number
}

export interface DetectionOptions {
  /** Maximum number of fuzz runs per bug. */
  readonly maxRuns: number
  /** Called before each run. Returning true stops the search. */
  readonly shouldStop?: () => boolean
}

/**
 * Fuzzes for each injected bug with seeds 1, 2, 3 and so on, round-robin, until every bug is
 * detected or the search is stopped.
 */
export function* detectBugs(
  bugs: readonly InjectedBug[],
  options: DetectionOptions,
): Generator<BugDetection> {
  let remaining = bugs
  for (let seed = 1; remaining.length > 0 && seed <= options.maxRuns; seed += 1) {
    const missed: InjectedBug[] = []
    for (const bug of remaining) {
      if (options.shouldStop?.() === true) {
        for (const undetected of [...missed, ...remaining.slice(remaining.indexOf(bug))]) {
          yield {
            bug: undetected,
            found: null,
            runs: missed.includes(undetected) ? seed : seed - 1,
          }
        }
        return
      }
      const violation = fuzzWithBug(bug, `${seed}`)
      if (violation === undefined) missed.push(bug)
      else
        yield { bug, found: { target: fuzzTargetFor(bug), seed: `${seed}`, violation }, runs: seed }
    }
    remaining = missed
  }
  for (const bug of remaining) yield { bug, found: null, runs: options.maxRuns }
}

/** Shrinks the fuzz run that detected a bug to a minimal scenario. */
export function shrinkDetectedBug(
  bug: InjectedBug,
  seed: string,
  options: ShrinkerOptions,
): ShrinkResult {
  const scenario = generateFuzzScenario(
    { etcdVersion: etcdVersionFor(bug), allowQuorumLoss: false },
    seed,
  )
  return shrink(scenario, { ...options, bugs: [bug.name] })
}

/** Only etcd 0.4 uses the hook that `assume-dead-means-new` replaces. */
const etcdVersionFor = ({ name }: InjectedBug) => (name === 'assume-dead-means-new' ? '0.4' : '3.4')

const fuzzTargetFor = (bug: InjectedBug): string => `fuzz:${etcdVersionFor(bug)}`

function fuzzWithBug(bug: InjectedBug, seed: string): CheckFailure | undefined {
  const scenario = generateFuzzScenario(
    { etcdVersion: etcdVersionFor(bug), allowQuorumLoss: false },
    seed,
  )
  return listFailures(runToEnd(scenario, [bug.name]))[0]
}

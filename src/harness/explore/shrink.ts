import { throwIssue } from '../../base/errors.ts'
import { withSeed } from '../fuzz/generate.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type PlaybackViolation, violationsOf, runOut, sayRule } from './failure.ts'
import { decisionsIn } from './scenario-size.ts'
import { settled } from './shrink-steps.ts'
import { Search, type SearchWish } from './shrinker.ts'

/** How a story is made smaller. */
export interface ShrinkWish extends SearchWish {
  /** The seed that breaks something; the story's own when left out. */
  readonly seed?: string
  /** Planted bugs besides the story's own. */
  readonly bugs?: readonly string[]
}

/** The smallest story found. */
export interface Shrunk {
  readonly story: Scenario
  readonly violation: PlaybackViolation
  /** See `decisionsIn`. */
  readonly decisions: number
  readonly tries: number
  /** True when nothing can be left out: no machine, no step, no setting. */
  readonly isMinimal: boolean
}

/**
 * Takes away from a failing story whatever it does not need to break the same rule: time after the breach,
 * machines, faults, requests, options of etcd; then it shortens waiting and rounds times. Where planted bugs are
 * on, the story must also pass without them, so that it is the bug which it shows. Its seed may be another.
 *
 * Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input".
 *
 * @throws {SimError} SHRINK_NOTHING_BROKEN when the story passes.
 */
export function shrink(story: Scenario, wish: ShrinkWish = {}): Shrunk {
  const { bugs: own = [], seed = story.seed } = wish
  const bugs = [...new Set([...story.bugs, ...own])]
  const { storm: _, ...begun } = { ...withSeed(story, seed), seed, bugs, file: null, fails: null }
  const run = runOut(begun, [])
  const [first] = violationsOf(run)
  if (first === undefined) {
    return throwIssue({
      code: 'SHRINK_NOTHING_BROKEN',
      message: `With the seed ${seed} this story breaks nothing.`,
      hint: 'Name a seed with which it fails, as `run` has told it: `--seed 17`.',
    })
  }
  const search = new Search(begun, first, wish)
  search.try(settled(begun, run.trace))
  search.work()
  const { best, violation, tries, isMinimal } = search
  return { story: best, violation, decisions: decisionsIn(best), tries, isMinimal }
}

/** What a shrunk story says of itself. */
export function nameShrunk({ story, violation }: Shrunk, from: string): Scenario {
  const rule = sayRule(violation.rule)
  return {
    ...story,
    name: 'shrunk',
    title: `How ${rule} is broken`,
    source: from,
    fails: rule,
  }
}

import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import { stormOf } from '../fuzz/generate.ts'
import { type PlaybackViolation, violationsOf, runOut } from './failure.ts'
import { type Shrunk, shrink } from './shrink.ts'
import type { SearchWish } from './shrinker.ts'

/** Whether random search finds a planted bug. */
export interface BugScore {
  readonly bug: InjectedBug
  /** The storm that found it; null when none did. */
  readonly found: { readonly word: string; readonly seed: string; readonly violation: PlaybackViolation } | null
  /** Storms that were run. */
  readonly storms: number
}

/** How long is searched. */
export interface ScoreWish {
  /** Storms for each bug, at most. */
  readonly most: number
  /** Asked before each storm: true ends the search. */
  readonly isOver?: () => boolean
}

/**
 * Looks for planted bugs by storms, one seed after the other from 1 on: all bugs by turns, until each is found or
 * the search is over.
 */
export function* scoreBugs(bugs: readonly InjectedBug[], wish: ScoreWish): Generator<BugScore> {
  let left = bugs
  for (let seed = 1; left.length > 0 && seed <= wish.most; seed += 1) {
    const missed: InjectedBug[] = []
    for (const bug of left) {
      if (wish.isOver?.() === true) {
        for (const one of [...missed, ...left.slice(left.indexOf(bug))]) {
          yield { bug: one, found: null, storms: missed.includes(one) ? seed : seed - 1 }
        }
        return
      }
      const violation = violationBy(bug, `${seed}`)
      if (violation === undefined) missed.push(bug)
      else yield { bug, found: { word: wordFor(bug), seed: `${seed}`, violation }, storms: seed }
    }
    left = missed
  }
  for (const bug of left) yield { bug, found: null, storms: wish.most }
}

/** The smallest story that shows a bug, from the storm that found it. */
export function shrinkScored(bug: InjectedBug, seed: string, wish: SearchWish): Shrunk {
  const story = stormOf({ edition: editionOf(bug), isBeyond: false }, seed)
  return shrink(story, { ...wish, bugs: [bug.name] })
}

/** Only machines of etcd 0.4 ask whether they may found a cluster. */
const editionOf = ({ name }: InjectedBug) => (name === 'assume-dead-means-new' ? '0.4' : '3.4')

const wordFor = (bug: InjectedBug): string => `storm:${editionOf(bug)}`

function violationBy(bug: InjectedBug, seed: string): PlaybackViolation | undefined {
  const story = stormOf({ edition: editionOf(bug), isBeyond: false }, seed)
  return violationsOf(runOut(story, [bug.name]))[0]
}

import type { BugSwitch } from '../../world/runtime/bug-hooks.ts'
import { stormOf } from '../fuzz/generate.ts'
import { type Breach, breachesOf, runOut } from './failure.ts'
import { type Shrunk, shrink } from './shrink.ts'
import type { SearchWish } from './shrinker.ts'

/** Whether random search finds a planted bug. */
export interface BugScore {
  readonly bug: BugSwitch
  /** The storm that found it; null when none did. */
  readonly found: { readonly word: string; readonly seed: string; readonly breach: Breach } | null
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
export function* scoreBugs(bugs: readonly BugSwitch[], wish: ScoreWish): Generator<BugScore> {
  let left = bugs
  for (let seed = 1; left.length > 0 && seed <= wish.most; seed += 1) {
    const missed: BugSwitch[] = []
    for (const bug of left) {
      if (wish.isOver?.() === true) {
        for (const one of [...missed, ...left.slice(left.indexOf(bug))]) {
          yield { bug: one, found: null, storms: missed.includes(one) ? seed : seed - 1 }
        }
        return
      }
      const breach = breachBy(bug, `${seed}`)
      if (breach === undefined) missed.push(bug)
      else yield { bug, found: { word: wordFor(bug), seed: `${seed}`, breach }, storms: seed }
    }
    left = missed
  }
  for (const bug of left) yield { bug, found: null, storms: wish.most }
}

/** The smallest story that shows a bug, from the storm that found it. */
export function shrinkScored(bug: BugSwitch, seed: string, wish: SearchWish): Shrunk {
  const story = stormOf({ edition: editionOf(bug), isBeyond: false }, seed)
  return shrink(story, { ...wish, bugs: [bug.name] })
}

/** Only machines of etcd 0.4 ask whether they may found a cluster. */
const editionOf = ({ name }: BugSwitch) => (name === 'assume-dead-means-new' ? '0.4' : '3.4')

const wordFor = (bug: BugSwitch): string => `storm:${editionOf(bug)}`

function breachBy(bug: BugSwitch, seed: string): Breach | undefined {
  const story = stormOf({ edition: editionOf(bug), isBeyond: false }, seed)
  return breachesOf(runOut(story, [bug.name]))[0]
}

import { hashCombine, hashText } from '../../../src/base/hash.ts'

/** Draws a randomized election timeout in the range [electionTicks, 2 * electionTicks - 1]. */
export type DrawElectionTimeout = (electionTicks: number) => number

/** A strategy for drawing election timeouts. The output of a test file must not depend on it. */
export interface TimeoutStrategy {
  readonly name: string
  /** Returns the draw function for one run. */
  start(): DrawElectionTimeout
}

const LOWEST: TimeoutStrategy = {
  name: 'always the lowest',
  start: () => (electionTicks) => electionTicks,
}

const HIGHEST: TimeoutStrategy = {
  name: 'always the highest',
  start: () => (electionTicks) => 2 * electionTicks - 1,
}

/** Returns a strategy that draws uniformly distributed timeouts, determined by the seed. */
export function seededStrategy(seed: string): TimeoutStrategy {
  return {
    name: `seed ${seed}`,
    start: () => {
      let hash = hashText(seed)
      return (electionTicks) => {
        hash = hashCombine(hash, electionTicks)
        return electionTicks + ((hash >>> 0) % electionTicks)
      }
    },
  }
}

/** Every test file is run once with each of these strategies. */
export const TIMEOUT_STRATEGIES: readonly TimeoutStrategy[] = [
  LOWEST,
  HIGHEST,
  seededStrategy('1'),
  seededStrategy('2'),
]

import type { Micros } from '../../base/time.ts'
import { Prng } from '../../sim/kernel/prng.ts'

/**
 * Random values for generating a scenario. Each purpose has its own PRNG stream, so drawing more
 * values for one purpose does not affect the others.
 */
export class FuzzRandom {
  private readonly prng: Prng

  /** @throws {SimError} PRNG_MISSING_SEED. */
  constructor(seed: string) {
    this.prng = new Prng(seed)
  }

  /** Returns an integer from `low` to `high`, inclusive. */
  between(purpose: string, low: number, high: number): number {
    return this.prng.between(this.prng.stream(purpose), low, high)
  }

  /** Returns true with the given probability in percent. */
  happens(purpose: string, percent: number): boolean {
    return this.between(purpose, 1, 100) <= percent
  }

  /** Returns a random element of a non-empty list. */
  pick<T>(purpose: string, list: readonly T[]): T {
    // The index is within bounds.
    return list[this.between(purpose, 0, list.length - 1)] as T
  }

  /** Returns a random permutation of a list. */
  shuffle<T>(purpose: string, list: readonly T[]): readonly T[] {
    const remaining = [...list]
    return list.flatMap(() => remaining.splice(this.between(purpose, 0, remaining.length - 1), 1))
  }

  /**
   * Returns a duration in microseconds, rounded down to milliseconds. The scale is roughly
   * logarithmic: starting at the minimum, the range doubles with a probability of 60% each time.
   */
  duration(purpose: string, min: Micros, max: Micros): Micros {
    let [low, high] = [min, Math.min(max, min * 2)]
    while (high < max && this.happens(purpose, 60)) {
      low = high
      high = Math.min(max, high * 2)
    }
    return Math.floor(this.between(purpose, low, high) / 1000) * 1000
  }
}

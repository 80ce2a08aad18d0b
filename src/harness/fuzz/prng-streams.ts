import type { Micros } from '../../base/time.ts'
import { Prng } from '../../sim/kernel/prng.ts'

/**
 * Chance for what is planned before a run. Each purpose has a stream of its own: one more fault leaves all other
 * choices as they were.
 */
export class FuzzRandom {
  private readonly chance: Prng

  /** @throws {SimError} PRNG_MISSING_SEED. */
  constructor(seed: string) {
    this.chance = new Prng(seed)
  }

  /** A whole number from `low` to `high`, both included. */
  between(purpose: string, low: number, high: number): number {
    return this.chance.between(this.chance.stream(purpose), low, high)
  }

  /** True so many times of a hundred. */
  happens(purpose: string, percent: number): boolean {
    return this.between(purpose, 1, 100) <= percent
  }

  /** One of a list that is not empty. */
  pick<T>(purpose: string, list: readonly T[]): T {
    // The place is one of the list's.
    return list[this.between(purpose, 0, list.length - 1)] as T
  }

  /** The same list in any order. */
  shuffle<T>(purpose: string, list: readonly T[]): readonly T[] {
    const left = [...list]
    return list.flatMap(() => left.splice(this.between(purpose, 0, left.length - 1), 1))
  }

  /** A span in whole milliseconds, short ones as likely as long ones: each doubling has the same chance. */
  span(purpose: string, least: Micros, most: Micros): Micros {
    let [low, high] = [least, Math.min(most, least * 2)]
    while (high < most && this.happens(purpose, 60)) {
      low = high
      high = Math.min(most, high * 2)
    }
    return Math.floor(this.between(purpose, low, high) / 1000) * 1000
  }
}

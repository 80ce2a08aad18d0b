import seedrandom from 'seedrandom'
import { assertDefined } from './assert.ts'
import type { Micros } from './time.ts'

/**
 * A seeded source of choices, for generating fault schedules and requests. The simulation itself
 * uses `Prng`, whose state can be forked and rewound.
 */
export class Random {
  private readonly next: () => number

  constructor(seed: string) {
    this.next = seedrandom.alea(seed)
  }

  /** Returns an integer from `low` to `high`, inclusive. */
  between(low: number, high: number): number {
    return low + Math.floor(this.next() * (high - low + 1))
  }

  /** Returns true with the given probability in percent. */
  chance(percent: number): boolean {
    return this.next() * 100 < percent
  }

  /** Returns an element of a list, which must not be empty. */
  pick<T>(list: readonly T[]): T {
    return assertDefined(list[this.between(0, list.length - 1)], 'the list is not empty')
  }

  /** Returns a value with a probability proportional to its weight, a non-negative integer. */
  weighted<T>(choices: readonly (readonly [weight: number, value: T])[]): T {
    let rest = this.between(
      1,
      choices.reduce((sum, [weight]) => sum + weight, 0),
    )
    const choice = choices.find(([weight]) => {
      rest -= weight
      return rest <= 0
    })
    return assertDefined(choice, 'a choice has a positive weight')[1]
  }

  shuffle<T>(list: readonly T[]): readonly T[] {
    const remaining = [...list]
    return list.flatMap(() => remaining.splice(this.between(0, remaining.length - 1), 1))
  }

  /** Returns an integer from `low` to `high` on a logarithmic scale. `low` must be at least 1. */
  scaled(low: number, high: number): number {
    const octaves = [low]
    for (let from = 2 * low; from < high; from *= 2) octaves.push(from)
    const from = this.pick(octaves)
    return this.between(from, Math.min(high, 2 * from))
  }

  /**
   * Returns a duration from `minUs` to `maxUs` on a logarithmic scale, in microseconds. The result
   * is a whole number of milliseconds, and at least 1 ms.
   */
  duration(minUs: Micros, maxUs: Micros): Micros {
    const low = Math.max(1, Math.floor(minUs / 1000))
    return 1000 * this.scaled(low, Math.max(low, Math.floor(maxUs / 1000)))
  }
}

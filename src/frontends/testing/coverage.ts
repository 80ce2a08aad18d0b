/** How often something happened, over all runs of a property. */
export interface Tally {
  /** Counts a run in which it happened, or did not. */
  mark(label: string, happened?: boolean): void
  /**
   * Fails when something happened more rarely: then the test would not have noticed much.
   *
   * @param rates By label: the least share of the runs that were marked, from 0 to 1.
   * @throws {Error} naming every label that is below its rate.
   */
  atLeast(rates: Readonly<Record<string, number>>): void
}

/**
 * Counts whether the runs of a property met what they are there for.
 *
 * @example
 * ```ts
 * import { tally } from 'etcdsim/testing'
 *
 * const seen = tally()
 * for (const terms of [1, 3, 2, 1]) seen.mark('the leader changed', terms > 1)
 * seen.atLeast({ 'the leader changed': 0.2 })
 * ```
 */
export function tally(): Tally {
  const counts = new Map<string, { happened: number; runs: number }>()
  return {
    mark(label, happened = true) {
      const { happened: before, runs } = counts.get(label) ?? { happened: 0, runs: 0 }
      counts.set(label, { happened: before + Number(happened), runs: runs + 1 })
    },
    atLeast(rates) {
      const rare = Object.entries(rates).flatMap(([label, rate]) => {
        const { happened, runs } = counts.get(label) ?? { happened: 0, runs: 0 }
        if (runs > 0 && happened >= rate * runs) return []
        return [`"${label}" happened in ${happened} of ${runs} runs, which is less than ${rate}.`]
      })
      if (rare.length > 0) throw new Error(rare.join('\n'))
    },
  }
}

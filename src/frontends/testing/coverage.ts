import { BOOLEAN, OBJECT, type Rule, requireArgument, STRING } from '../../base/arguments.ts'

/** Counts how often labelled conditions occurred across the runs of a property test. */
export interface Coverage {
  /** Records whether the condition occurred in one run. Default for `happened`: true. */
  record(label: string, happened?: boolean): void
  /**
   * Asserts that each condition occurred often enough for the test to be meaningful.
   * @param rates For each label, the minimum fraction (0 to 1) of its recorded runs in which it
   *   occurred.
   * @throws {Error} Lists every label that is below its rate or was never recorded.
   */
  atLeast(rates: Readonly<Record<string, number>>): void
}

const RATES: Rule = {
  expected: 'an object whose values are numbers from 0 to 1',
  accepts: (rates) =>
    OBJECT.accepts(rates) &&
    Object.values(Object(rates)).every(
      (rate) => typeof rate === 'number' && rate >= 0 && rate <= 1,
    ),
}

/**
 * Creates a counter for checking that a property test reaches the coverage points it is meant to cover.
 *
 * @example
 * ```ts
 * import { coverage } from 'etcdsim/testing'
 *
 * const covered = coverage()
 * for (const terms of [1, 3, 2, 1]) covered.record('the leader changed', terms > 1)
 * covered.atLeast({ 'the leader changed': 0.2 })
 * ```
 */
export function coverage(): Coverage {
  const counts = new Map<string, { happened: number; runs: number }>()
  return {
    record(label, happened = true) {
      requireArgument('label', label, STRING)
      requireArgument('value of happened', happened, BOOLEAN)
      const { happened: before, runs } = counts.get(label) ?? { happened: 0, runs: 0 }
      counts.set(label, { happened: before + Number(happened), runs: runs + 1 })
    },
    atLeast(rates) {
      requireArgument('rates', rates, RATES)
      const rare = Object.entries(rates).flatMap(([label, rate]) => {
        const { happened, runs } = counts.get(label) ?? { happened: 0, runs: 0 }
        if (runs > 0 && happened >= rate * runs) return []
        return [
          `"${label}" occurred in ${happened} of ${runs} runs; expected a rate of at least ${rate}.`,
        ]
      })
      if (rare.length > 0) throw new Error(rare.join('\n'))
    },
  }
}

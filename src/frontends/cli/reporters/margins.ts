// The margins in the summary of a scenario's runs.

import { describeMeasurement, type NamedMeasurement } from '../../../analysis/invariants/margin.ts'
import type { RunReport } from './run-report.ts'

/** Keeps the tightest margin of each bound, over one run or several. */
export class MarginTally {
  private readonly tightest = new Map<string, NamedMeasurement & { readonly seed: string }>()

  add({ measured = [], seed }: RunReport): this {
    for (const one of measured) {
      if (one.margin < (this.tightest.get(one.name)?.margin ?? Infinity))
        this.tightest.set(one.name, { ...one, seed })
    }
    return this
  }

  /** Returns a line for the tightest margin of all, or with `isVerbose` one for each bound. */
  format({ isVerbose = false, namesSeed = true }): readonly string[] {
    const label = isVerbose ? 'Margin' : 'Tightest margin'
    return [...this.tightest.values()]
      .sort((a, b) => a.margin - b.margin)
      .slice(0, isVerbose ? undefined : 1)
      .map(
        (one) => `${label}: ${describeMeasurement(one)}${namesSeed ? ` (seed ${one.seed})` : ''}.`,
      )
  }
}

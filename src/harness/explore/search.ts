// Adds up the runs of `fuzz`, `exec` and `check`. The command `fuzz` spreads its runs over worker
// processes. The library's `fuzz` loops over its seeds itself, because a worker cannot receive the
// functions of a test.

import { formatCount } from '../../base/text/format-count.ts'
import { addFaultCounts, type FaultCounts, NO_FAULTS } from '../run/evidence/faults.ts'
import type { RunTotals } from '../run/totals.ts'
import type { Evidence } from '../run/verdict.ts'
import { COVERAGE_POINTS } from './coverage.ts'

/** The parts of a run, or of its report, that a search adds up. */
interface SearchedRun {
  readonly totals: RunTotals | null
  readonly evidence: Evidence | null
  /** The faults that the search added to a scenario. Default: the generated faults in `evidence`. */
  readonly generatedFaults?: FaultCounts | undefined
  /** The invariants that had nothing to check. Default: those in `totals`. */
  readonly idleInvariants?: readonly string[]
  /** The result of `collectCoverage`. */
  readonly coverage?: readonly string[]
}

/** The real time in which a search shrinks its failures. It is enough for a typical fuzz run. */
export const DEFAULT_SHRINK_TIME_US = 30_000_000

/** A situation is rare if fewer than this share of the runs reach it. */
const RARE_SHARE = 0.2

/** Adds up the runs of a search, and decides whether it has tested anything. */
export class SearchTally {
  runs = 0
  faults = NO_FAULTS
  /** For each coverage point, the number of runs that reached it. */
  readonly situations: Record<string, number>
  private idleInvariants: readonly string[]

  /**
   * @param invariants The names of the user's invariants, each of which must check something.
   * @param points The situations to count. Default: those of the fuzzer.
   */
  constructor(invariants: readonly string[] = [], points = COVERAGE_POINTS) {
    this.idleInvariants = invariants
    this.situations = Object.fromEntries(points.map((name) => [name, 0]))
  }

  add(run: SearchedRun): void {
    const {
      evidence,
      generatedFaults,
      coverage = [],
      idleInvariants = run.totals?.idleInvariants,
    } = run
    this.runs += 1
    this.faults = addFaultCounts(this.faults, generatedFaults ?? evidence?.faults.generated)
    for (const name of coverage) this.situations[name] = (this.situations[name] ?? 0) + 1
    this.idleInvariants = this.idleInvariants.filter(
      (name) => idleInvariants?.includes(name) ?? true,
    )
  }

  /** Returns a phrase such as "12 of 14 faults took effect". */
  formatFaults(): string {
    return `${this.faults.effective} of ${formatCount(this.faults.applied, 'fault')} took effect`
  }

  /** Returns a sentence for each of the user's invariants that no run gave anything to check. */
  describeIdleInvariants(): readonly string[] {
    return this.idleInvariants.map(
      (name) =>
        `The invariant "${name}" received no event in any run. Check its "kinds", or choose runs that have those events.`,
    )
  }

  /** Returns the reasons why the search fails although no run has failed, as full sentences. */
  listProblems(): readonly string[] {
    const { applied, effective } = this.faults
    // Some seeds of the fuzzer plan no fault on purpose, and such a seed can be run alone.
    const isIdle = effective === 0 && (applied > 0 || this.runs > 1)
    return [...(isIdle ? [IDLE_FAULTS] : []), ...this.describeIdleInvariants()]
  }

  /** Returns lines that say how many runs reached each rare situation. Empty without fuzz runs. */
  formatSituations(): readonly string[] {
    const counts = Object.entries(this.situations)
    const reached = counts.filter(([, runs]) => runs > 0)
    if (reached.length === 0) return []
    const rare = reached.filter(([, runs]) => runs < RARE_SHARE * this.runs)
    const never = counts.flatMap(([name, runs]) => (runs === 0 ? name : []))
    return [
      `coverage: the fuzz runs reached ${reached.length} of ${counts.length} coverage points`,
      ...(rare.length === 0
        ? []
        : [`  rare, with the number of runs: ${rare.map((entry) => entry.join(' ')).join(', ')}`]),
      ...(never.length === 0 ? [] : [`  never: ${never.join(', ')}`]),
    ]
  }
}

const IDLE_FAULTS =
  'The search failed, because none of its faults had an effect. Run more seeds, or give a scenario longer faults with --duration.'

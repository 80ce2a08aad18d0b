import {
  type DriverOptions,
  type SearchOutcome,
  type Subject,
  search,
} from '../../search/search.ts'
import type { SearchedRun, SearchTally } from '../../search/tally.ts'
import { formatUntested } from '../../search/untested.ts'
import type { Reporter, RunGroup } from './reporters/reporter.ts'
import type { RunReport } from './reporters/run-report.ts'

export interface ReportedRun extends SearchedRun {
  readonly report: RunReport
  readonly group: RunGroup
}

interface ReportOptions extends Omit<DriverOptions<ReportedRun>, 'onRun' | 'onEnd'> {
  readonly reporter: Reporter
  /** A shard leaves it to `merge-reports` to say that most runs had no fault. */
  readonly isShard?: boolean
  /** Undefined for `run`, whose summary has neither coverage nor generated faults. */
  readonly formatCoverage: ((tally: SearchTally) => readonly string[]) | undefined
}

/** Runs a subject for a command, and passes the results to a reporter. A group without runs is left out. */
export function reportSearch<Case, Result extends ReportedRun>(
  subject: Subject<Case, Result>,
  { reporter, formatCoverage, isShard, ...options }: ReportOptions,
): Promise<SearchOutcome> {
  const { count, signal, log } = options
  let current: RunGroup | undefined
  return search(subject, {
    ...options,
    onRun({ report, group }, { problems }) {
      if (group !== current) {
        if (current !== undefined) reporter.close?.(current)
        reporter.begin?.(group)
        current = group
      }
      reporter.add(report, problems.length > 0)
    },
    onEnd({ tally, problems, hasPassed }) {
      const completed = tally.runs
      const untested = tally.untested.filter(({ kind }) => !isShard || kind !== 'no-fault')
      // Only an interruption or an error ends a job that has neither passed nor found anything.
      const isAbandoned = signal?.aborted || (!hasPassed && tally.failures + problems.length === 0)
      if (current !== undefined) reporter.close?.(current)
      reporter.end({
        completed,
        stoppedEarly: count === Infinity ? isAbandoned || completed === 0 : completed < count,
        isStopAllowed: hasPassed,
        problems,
        unmetFiles: problems.length === 0 ? [] : tally.unmetFiles,
        coverage: [
          ...(formatCoverage && tally.faults.applied > 0 ? [tally.formatGeneratedFaults()] : []),
          ...(formatCoverage?.(tally) ?? []),
          ...(completed > 1 ? [...tally.formatClients(), ...formatUntested(untested)] : []),
        ],
      })
      for (const problem of problems) log(`${problem}\n`)
    },
  })
}

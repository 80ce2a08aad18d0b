import { setImmediate } from 'node:timers/promises'
import { reachedIn } from '../../../harness/explore/coverage.ts'
import { checkDeterminism } from '../../../harness/run/determinism-check.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import { type Comparison, type RunReport, reportOf } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { RunChunk } from './plan.ts'
import type { FinishedRun } from './report-results.ts'
import type { Ledger } from './resume-file.ts'

/** How every run of a command is made. */
export interface HowToRun {
  readonly bugs: readonly string[]
  /** True: each run is made twice, and the two are compared. */
  readonly twice: boolean
  readonly wantsHistory: boolean
  /** Called with every run once it is judged. */
  readonly writeTrace: (run: Run, report: RunReport) => void
  /** Compares a run with an earlier trace; null where there is nothing to compare with. */
  readonly compare: (run: Run) => Comparison | null
  readonly limits: JobLimits
  /** What was made before, and where this is written down; null when nobody wants that. */
  readonly ledger: Ledger | null
}

/** Makes runs in this process, one after the other, until the job is over. */
export async function* runHere(chunk: RunChunk, how: HowToRun): AsyncGenerator<FinishedRun> {
  const { bugs, twice, wantsHistory, writeTrace, compare, limits, ledger } = how
  for (const planned of chunk.runs()) {
    const { scenario, seed, group } = planned
    const made = ledger?.find(planned)
    if (made !== undefined) {
      yield { group, report: made }
      continue
    }
    // Between two runs it can be heard that somebody wants an end, or that nobody reads any more.
    await setImmediate()
    if (limits.isOver) return
    const options = { seed, bugs }
    const begun = performance.now()
    const run = runScenario(scenario, options)
    const seconds = (performance.now() - begun) / 1000
    const repetition = twice ? checkDeterminism(run, options) : null
    const report = reportOf(run, { repetition, comparison: compare(run), seconds, wantsHistory })
    writeTrace(run, report)
    ledger?.add({ ...report, reached: reachedIn(run) })
    yield { group, report }
  }
}

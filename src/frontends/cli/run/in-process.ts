import { setImmediate } from 'node:timers/promises'
import { collectCoverage } from '../../../harness/explore/coverage.ts'
import { checkDeterminism } from '../../../harness/run/determinism-check.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import {
  type BaselineComparison,
  createRunReport,
  type RunReport,
} from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { RunChunk } from './plan.ts'
import type { FinishedRun } from './report-results.ts'
import type { ResumeFile } from './resume-file.ts'

/** Settings shared by all runs of a job. */
export interface RunSettings {
  readonly bugs: readonly string[]
  /** Run everything twice and compare the two runs. */
  readonly checkDeterminism: boolean
  readonly needsTraceHash: boolean
  /** Called after each run has been evaluated. */
  readonly writeTrace: (run: Run, report: RunReport) => void
  /** Compares a run with its baseline trace. Returns null without `--baseline`. */
  readonly compare: (run: Run) => BaselineComparison | null
  readonly limits: JobLimits
  /** Null without `--resume`. */
  readonly resumeFile: ResumeFile | null
}

/** Runs a chunk sequentially in this process, until it is done or a job limit is reached. */
export async function* runChunkInProcess(
  chunk: RunChunk,
  settings: RunSettings,
): AsyncGenerator<FinishedRun> {
  const { bugs, needsTraceHash, writeTrace, compare, limits, resumeFile } = settings
  for (const planned of chunk.runs()) {
    const { scenario, seed, group } = planned
    const saved = resumeFile?.find(planned)
    if (saved !== undefined) {
      yield { group, report: saved }
      continue
    }
    // Yield to the event loop between runs, so that signals and a closed stdout are noticed.
    await setImmediate()
    if (limits.shouldStop) return
    const options = { seed, bugs }
    const startedAt = performance.now()
    const run = runScenario(scenario, options)
    const seconds = (performance.now() - startedAt) / 1000
    const determinism = settings.checkDeterminism ? checkDeterminism(run, options) : null
    const report = createRunReport(run, {
      determinism,
      comparison: compare(run),
      seconds,
      needsTraceHash,
    })
    writeTrace(run, report)
    resumeFile?.add(planned, { ...report, coverage: collectCoverage(run) })
    yield { group, report }
  }
}

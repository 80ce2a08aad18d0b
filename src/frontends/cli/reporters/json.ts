import { withProgramName } from '../program-name.ts'
import type { JobInfo, Reporter, ReportOutput } from './reporter.ts'
import { hasExpectedOutcome, type RunReport } from './run-report.ts'

/**
 * Writes one JSON object for the whole job: `{ etcdsim, node, passed, failed, runs, ... }`.
 * `--failed` reads this format.
 */
export function jsonReporter({ out, name }: ReportOutput, job: JobInfo): Reporter {
  const runs: RunReport[] = []
  return {
    add: (report) =>
      void runs.push({ ...report, reproCommand: withProgramName(report.reproCommand, name) }),
    end({ stoppedEarly, problems = [] }) {
      const { versions, bugs, invalidFiles, count } = job
      const passed = runs.filter(hasExpectedOutcome).length
      const summary = {
        ...versions,
        bugs,
        planned: count,
        stoppedEarly,
        passed,
        failed: runs.length - passed,
        invalidFiles,
        ...(problems.length === 0 ? {} : { problems }),
        runs,
      }
      out(`${JSON.stringify(summary, null, 2)}\n`)
    },
  }
}

/** Writes one line of JSON per run, as soon as the run finishes. */
export function ndjsonReporter({ out }: ReportOutput): Reporter {
  return {
    add: (report) => void out(`${JSON.stringify(report)}\n`),
    end: () => undefined,
  }
}

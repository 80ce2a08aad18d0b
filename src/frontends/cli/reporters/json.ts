import { withProgramName } from '../program-name.ts'
import { countNotRun, type JobInfo, type Reporter, type ReportOutput } from './reporter.ts'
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
    end(end) {
      const { stoppedEarly, problems = [] } = end
      const { versions, bugs, invalidFiles, count } = job
      const passed = runs.filter(hasExpectedOutcome).length
      const summary = {
        ...versions,
        bugs,
        planned: count,
        stoppedEarly,
        ...(stoppedEarly && { notRun: countNotRun(job, end) }),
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

/**
 * Writes one line of JSON per run, as soon as the run finishes. If those lines do not tell the
 * whole result, a last line has the fields of `jsonReporter` that do.
 */
export function ndjsonReporter({ out }: ReportOutput, job: JobInfo): Reporter {
  return {
    add: (report) => void out(`${JSON.stringify(report)}\n`),
    end(end) {
      const { stoppedEarly, problems = [] } = end
      const { count: planned, invalidFiles } = job
      if (!stoppedEarly && problems.length + invalidFiles.length === 0) return
      const notRun = countNotRun(job, end)
      out(`${JSON.stringify({ planned, stoppedEarly, notRun, invalidFiles, problems })}\n`)
    },
  }
}

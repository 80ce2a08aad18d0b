import { commandHere } from '../program-name.ts'
import type { ReportedJob, Reporter, ReportOutput } from './reporter.ts'
import { isFine, type RunReport } from './run-report.ts'

/** One object for all runs: `{ etcdsim, node, passed, failed, runs, ... }`; `--failed` reads it again. */
export function jsonReporter({ out, name }: ReportOutput, job: ReportedJob): Reporter {
  const runs: RunReport[] = []
  return {
    begin: () => undefined,
    add: (report) => void runs.push({ ...report, command: commandHere(report.command, name) }),
    close: () => undefined,
    end({ isStopped }) {
      const { versions, bugs, broken, count } = job
      const passed = runs.filter(isFine).length
      const whole = {
        ...versions,
        bugs,
        planned: count,
        isStopped,
        passed,
        failed: runs.length - passed,
        broken,
        runs,
      }
      out(`${JSON.stringify(whole, null, 2)}\n`)
    },
  }
}

/** One object a line for each run, as soon as it has ended. */
export function ndjsonReporter({ out }: ReportOutput): Reporter {
  return {
    begin: () => undefined,
    add: (report) => void out(`${JSON.stringify(report)}\n`),
    close: () => undefined,
    end: () => undefined,
  }
}

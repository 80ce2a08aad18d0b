import { formatIssue } from '../../../base/errors.ts'
import { commandHere } from '../program-name.ts'
import type { ReportedJob, Reporter, ReportOutput } from './reporter.ts'
import { sayStop, sayVersions } from './reporter.ts'
import { isFine, type RunReport } from './run-report.ts'

/**
 * The Test Anything Protocol, version 14: one test point for each run, and for each file that cannot be run.
 * Source: testanything.org.
 */
export function tapReporter({ out, name }: ReportOutput, job: ReportedJob): Reporter {
  let number = 0
  out(`TAP version 14\n# ${sayVersions(job)}\n1..${job.count + job.broken.length}\n`)
  for (const { file, issues } of job.broken) {
    number += 1
    const texts = issues.map((issue) => `  # ${escaped(formatIssue(issue))}`)
    out(`${[`not ok ${number} - ${escaped(file)}`, ...texts].join('\n')}\n`)
  }
  return {
    begin: () => undefined,
    add(report) {
      number += 1
      out(`${pointLines(report, number, name).join('\n')}\n`)
    },
    close: () => undefined,
    end(end) {
      const stop = sayStop(job, end)
      if (stop !== '') out(`Bail out! ${stop}\n`)
    },
  }
}

function pointLines(report: RunReport, number: number, program: string): readonly string[] {
  const { verdict, name, seed, reasons, details, command, facts } = report
  const point = `${number} - ${escaped(`${name} seed ${seed}`)}`
  if (isFine(report)) return [verdict === 'known' ? `not ok ${point} # TODO known` : `ok ${point}`]
  const fields = [
    `severity: ${verdict === 'died' ? 'crash' : 'fail'}`,
    ...reasons.slice(0, 1).map((text) => `message: ${quoted(text)}`),
    'reasons:',
    ...reasons.map((text) => `  - ${quoted(text)}`),
    ...(details.length === 0 ? [] : ['details:', ...details.map((text) => `  - ${quoted(text)}`)]),
    ...(facts === null ? [] : [`fingerprint: ${quoted(facts.fingerprint)}`]),
    `repeat: ${quoted(commandHere(command, program))}`,
  ]
  return [`not ok ${point}`, '  ---', ...fields.map((field) => `  ${field}`), '  ...']
}

/** A description in which nothing begins a directive or an escape, on one line. */
const escaped = (text: string): string =>
  text.replace(/[\\#]/g, (sign) => `\\${sign}`).replace(/\s+/g, ' ')

/** A text of YAML: every text of JSON is one. */
const quoted = (text: string): string => JSON.stringify(text)

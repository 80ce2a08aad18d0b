import { formatIssue } from '../../../base/errors.ts'
import type { RunFailure } from '../../../harness/engine/failure.ts'
import { formatCause } from '../../../harness/report/format-failures.ts'
import { withProgramName } from '../program-name.ts'
import type { JobInfo, Reporter, ReportOutput } from './reporter.ts'
import { formatEarlyStop, formatVersions } from './reporter.ts'
import {
  CheckTally,
  formatChecked,
  formatRunFacts,
  formatRunName,
  hasExpectedOutcome,
  type RunReport,
} from './run-report.ts'

/**
 * Writes TAP (Test Anything Protocol) version 13: one test point per run and per invalid file.
 * Perl's `prove` refuses version 14, and reads only block collections in the YAML of a failure.
 *
 * Source: testanything.org.
 */
export function tapReporter({ out, name }: ReportOutput, job: JobInfo): Reporter {
  let number = 0
  const checks = new CheckTally()
  out(`TAP version 13\n# ${formatVersions(job)}\n`)
  if (job.count < Infinity) out(`1..${job.count + job.invalidFiles.length}\n`)
  for (const { file, issues } of job.invalidFiles) {
    number += 1
    const comments = issues.map((issue) => `  # ${escapeDescription(formatIssue(issue))}`)
    out(`${[`not ok ${number} - ${escapeDescription(file)}`, ...comments].join('\n')}\n`)
  }
  return {
    add(report) {
      checks.add(report)
      number += 1
      out(`${formatTestPoint(report, number, name).join('\n')}\n`)
    },
    end(end) {
      if (job.count === Infinity) out(`1..${number}\n`)
      for (const warning of checks.warnings) out(`# warning: ${escapeDescription(warning)}\n`)
      if (checks.totals !== null) out(`# ${formatChecked(checks.totals)}\n`)
      const reasons = [...(end.problems ?? []), formatEarlyStop(job, end)].join(' ').trim()
      if (reasons !== '') out(`Bail out! ${reasons}\n`)
    },
  }
}

function formatTestPoint(report: RunReport, number: number, program: string): readonly string[] {
  const { verdict, name, reasons, failures, reproCommand, stats } = report
  const details = [...report.details, ...formatRunFacts(report, reasons.join())]
  const point = `${number} - ${escapeDescription(`${name} ${formatRunName(report)}`)}`
  if (hasExpectedOutcome(report))
    return [
      verdict === 'expected-failure' ? `not ok ${point} # TODO expected failure` : `ok ${point}`,
    ]
  const fields = [
    `severity: ${verdict === 'crashed' ? 'crash' : 'fail'}`,
    `message: ${quoteYaml(formatCause(failures[0] ?? { message: reasons[0] ?? '' }))}`,
    ...failures.slice(0, 1).flatMap(formatFailureFields),
    ...(reasons.length < 2 ? [] : ['also:', ...reasons.slice(1).map(formatItem)]),
    ...(details.length === 0 ? [] : ['details:', ...details.map(formatItem)]),
    ...(stats === null ? [] : [`fingerprint: ${quoteYaml(stats.fingerprint)}`]),
    `reproduce: ${quoteYaml(withProgramName(reproCommand, program))}`,
  ]
  return [`not ok ${point}`, '  ---', ...fields.map((field) => `  ${field}`), '  ...']
}

/** Formats the diagnostic fields that TAP consumers show for a failed assertion. */
const formatFailureFields = ({
  expected,
  received = '',
  nearest,
  hint,
  location,
}: RunFailure): string[] => [
  ...(expected === undefined
    ? []
    : [`expected: ${quoteYaml(expected)}`, `actual: ${quoteYaml(received)}`]),
  ...(nearest === undefined ? [] : [`nearest: ${quoteYaml(nearest)}`]),
  ...(hint === undefined ? [] : [`hint: ${quoteYaml(hint)}`]),
  ...(location === null
    ? []
    : [
        'at:',
        `  file: ${quoteYaml(location.file)}`,
        `  line: ${location.line}`,
        `  column: ${location.column}`,
        `source: ${quoteYaml(location.excerpt)}`,
      ]),
]

/** Escapes `\` and `#` and collapses whitespace, for use in a test point's description. */
const escapeDescription = (text: string): string =>
  text.replace(/[\\#]/g, (char) => `\\${char}`).replace(/\s+/g, ' ')

/** `prove` takes an item for a mapping if a colon follows its first word, even within quotes. */
const formatItem = (text: string): string =>
  `  - ${quoteYaml(text).replace(/^(\S*\s*):(?=\s)/, '$1\\x3a')}`

/** Quotes a YAML string. Every JSON string is valid YAML. */
const quoteYaml = (text: string): string => JSON.stringify(text)

import { formatIssue } from '../../../base/errors.ts'
import { withProgramName } from '../program-name.ts'
import type { InvalidFile, JobInfo, Reporter, ReportOutput, RunGroup } from './reporter.ts'
import { formatEarlyStop } from './reporter.ts'
import { formatReasons, formatRunStats, type RunReport } from './run-report.ts'

interface Suite {
  readonly group: RunGroup
  readonly reports: RunReport[]
}

/**
 * Writes JUnit XML: a test suite per scenario, a test case per run, and an error for each invalid
 * file.
 */
export function junitReporter({ out, name }: ReportOutput, job: JobInfo): Reporter {
  const suites: Suite[] = []
  return {
    begin: (group) => void suites.push({ group, reports: [] }),
    add: (report) => void suites.at(-1)?.reports.push(report),
    close: () => undefined,
    end(end) {
      const stop = formatEarlyStop(job, end)
      const last = stop === '' ? [] : [`<!-- ${stop} -->`]
      out(`${[...documentLines(suites, job, name), ...last].join('\n')}\n`)
    },
  }
}

function documentLines(suites: readonly Suite[], job: JobInfo, program: string): readonly string[] {
  const all = suites.flatMap(({ reports }) => reports)
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="etcdsim" ${formatCounts(all, job.invalidFiles.length)}>`,
    ...job.invalidFiles.flatMap(invalidFileLines),
    ...suites.flatMap((suite) => suiteLines(suite, job, program)),
    '</testsuites>',
  ]
}

function formatCounts(reports: readonly RunReport[], invalidCount = 0): string {
  const count = (verdict: RunReport['verdict']): number =>
    reports.filter((report) => report.verdict === verdict).length
  const errors = count('crashed') + invalidCount
  const seconds = reports.reduce((sum, { stats }) => sum + (stats?.seconds ?? 0), 0)
  return (
    `tests="${reports.length + invalidCount}" failures="${count('failed')}" errors="${errors}" ` +
    `skipped="${count('expected-failure')}" time="${seconds.toFixed(3)}"`
  )
}

function invalidFileLines({ file, issues }: InvalidFile): readonly string[] {
  const messages = issues.map(formatIssue)
  const message = quoteAttribute(messages[0] ?? '')
  return [
    `  <testsuite name=${quoteAttribute(file)} ${formatCounts([], 1)}>`,
    `    <testcase classname=${quoteAttribute(file)} name="load" file=${quoteAttribute(file)}>`,
    `      <error message=${message} type="invalid-file">${escapeXml(messages.join('\n'))}</error>`,
    '    </testcase>',
    '  </testsuite>',
  ]
}

function suiteLines(
  { group, reports }: Suite,
  { versions }: JobInfo,
  program: string,
): readonly string[] {
  return [
    `  <testsuite name=${quoteAttribute(group.name)} ${formatCounts(reports)}>`,
    ...propertyLines('    ', Object.entries(versions)),
    ...reports.flatMap((report) => caseLines(report, program)),
    '  </testsuite>',
  ]
}

function propertyLines(
  indent: string,
  properties: readonly (readonly [string, string])[],
): readonly string[] {
  const lines = properties.map(
    ([name, value]) => `${indent}  <property name="${name}" value=${quoteAttribute(value)}/>`,
  )
  return [`${indent}<properties>`, ...lines, `${indent}</properties>`]
}

function caseLines(report: RunReport, program: string): readonly string[] {
  const { name, seed, file, stats, totals, warnings } = report
  const time = stats === null ? '' : ` time="${stats.seconds.toFixed(3)}"`
  const head = `    <testcase classname=${quoteAttribute(name)} name=${quoteAttribute(`seed ${seed}`)}`
  const properties =
    stats === null || totals === null
      ? []
      : propertyLines('      ', [
          ['fingerprint', stats.fingerprint],
          ['trace-hash', stats.traceHash ?? ''],
          ['assertions', `${totals.assertions}`],
          ['operations', `${totals.operations}`],
          ['idle-invariants', totals.idleInvariants.join(' ')],
          ...warnings.map((warning) => ['warning', warning] as const),
        ])
  return [
    `${head} file=${quoteAttribute(file)}${time}>`,
    ...properties,
    ...outcomeLines(report, program),
    '    </testcase>',
  ]
}

function outcomeLines(report: RunReport, program: string): readonly string[] {
  const { verdict, reasons, details, reproCommand } = report
  if (verdict === 'passed') return []
  const tag = { failed: 'failure', crashed: 'error', 'expected-failure': 'skipped' }[verdict]
  const reproLine = `Reproduce: ${withProgramName(reproCommand, program)}`
  const text = escapeXml(
    [formatRunStats(report), ...formatReasons(report), ...details, reproLine].join('\n'),
  )
  const type = verdict === 'expected-failure' ? '' : ` type="${verdict}"`
  return [`      <${tag} message=${quoteAttribute(reasons[0] ?? '')}${type}>${text}</${tag}>`]
}

const quoteAttribute = (text: string): string => `"${escapeXml(text).replaceAll('\n', '&#10;')}"`

const ENTITIES: ReadonlyMap<string, string> = new Map([
  ['&', '&amp;'],
  ['<', '&lt;'],
  ['>', '&gt;'],
  ['"', '&quot;'],
])

/** Escapes text for XML 1.0. Characters that XML cannot represent become U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"]/g, (char) => ENTITIES.get(char) ?? char)
}

import { formatIssue } from '../../../base/errors.ts'
import { commandHere } from '../program-name.ts'
import type { BrokenFile, ReportedJob, Reporter, ReportOutput, RunGroup } from './reporter.ts'
import { sayStop } from './reporter.ts'
import { type RunReport, sayFacts } from './run-report.ts'

interface Suite {
  readonly group: RunGroup
  readonly reports: RunReport[]
}

/**
 * The XML that JUnit's runners write: one suite for each scenario, one case for each run, and an error for each
 * file that cannot be run.
 */
export function junitReporter({ out, name }: ReportOutput, job: ReportedJob): Reporter {
  const suites: Suite[] = []
  return {
    begin: (group) => void suites.push({ group, reports: [] }),
    add: (report) => void suites.at(-1)?.reports.push(report),
    close: () => undefined,
    end(end) {
      const stop = sayStop(job, end)
      const last = stop === '' ? [] : [`<!-- ${stop} -->`]
      out(`${[...documentLines(suites, job, name), ...last].join('\n')}\n`)
    },
  }
}

function documentLines(
  suites: readonly Suite[],
  job: ReportedJob,
  program: string,
): readonly string[] {
  const all = suites.flatMap(({ reports }) => reports)
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="etcdsim" ${counts(all, job.broken.length)}>`,
    ...job.broken.flatMap(brokenLines),
    ...suites.flatMap((suite) => suiteLines(suite, job, program)),
    '</testsuites>',
  ]
}

function counts(reports: readonly RunReport[], broken = 0): string {
  const count = (verdict: RunReport['verdict']): number =>
    reports.filter((report) => report.verdict === verdict).length
  const errors = count('died') + broken
  const seconds = reports.reduce((sum, { facts }) => sum + (facts?.seconds ?? 0), 0)
  return (
    `tests="${reports.length + broken}" failures="${count('failed')}" errors="${errors}" ` +
    `skipped="${count('known')}" time="${seconds.toFixed(3)}"`
  )
}

function brokenLines({ file, issues }: BrokenFile): readonly string[] {
  const texts = issues.map(formatIssue)
  const message = attribute(texts[0] ?? '')
  return [
    `  <testsuite name=${attribute(file)} ${counts([], 1)}>`,
    `    <testcase classname=${attribute(file)} name="can be read" file=${attribute(file)}>`,
    `      <error message=${message} type="mistake">${xml(texts.join('\n'))}</error>`,
    '    </testcase>',
    '  </testsuite>',
  ]
}

function suiteLines(
  { group, reports }: Suite,
  { versions }: ReportedJob,
  program: string,
): readonly string[] {
  return [
    `  <testsuite name=${attribute(group.name)} ${counts(reports)}>`,
    ...propertyLines('    ', Object.entries(versions)),
    ...reports.flatMap((report) => caseLines(report, program)),
    '  </testsuite>',
  ]
}

function propertyLines(
  margin: string,
  properties: readonly (readonly [string, string])[],
): readonly string[] {
  const lines = properties.map(
    ([name, value]) => `${margin}  <property name="${name}" value=${attribute(value)}/>`,
  )
  return [`${margin}<properties>`, ...lines, `${margin}</properties>`]
}

function caseLines(report: RunReport, program: string): readonly string[] {
  const { name, seed, file, facts } = report
  const time = facts === null ? '' : ` time="${facts.seconds.toFixed(3)}"`
  const head = `    <testcase classname=${attribute(name)} name=${attribute(`seed ${seed}`)}`
  const properties =
    facts === null
      ? []
      : propertyLines('      ', [
          ['fingerprint', facts.fingerprint],
          ['history', facts.history ?? ''],
        ])
  return [
    `${head} file=${attribute(file)}${time}>`,
    ...properties,
    ...outcomeLines(report, program),
    '    </testcase>',
  ]
}

function outcomeLines(report: RunReport, program: string): readonly string[] {
  const { verdict, reasons, details, command } = report
  if (verdict === 'passed') return []
  const tag = { failed: 'failure', died: 'error', known: 'skipped' }[verdict]
  const repeat = `Repeat it: ${commandHere(command, program)}`
  const text = xml([sayFacts(report), ...reasons, ...details, repeat].join('\n'))
  const type = verdict === 'known' ? '' : ` type="${verdict}"`
  return [`      <${tag} message=${attribute(reasons[0] ?? '')}${type}>${text}</${tag}>`]
}

const attribute = (text: string): string => `"${xml(text).replaceAll('\n', '&#10;')}"`

const ENTITIES: ReadonlyMap<string, string> = new Map([
  ['&', '&amp;'],
  ['<', '&lt;'],
  ['>', '&gt;'],
  ['"', '&quot;'],
])

/** Text of XML 1.0; characters that it cannot hold at all become a replacement character. */
function xml(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"]/g, (sign) => ENTITIES.get(sign) ?? sign)
}

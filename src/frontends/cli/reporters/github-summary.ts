import { type FailedLine, sayWhen } from './failed-lines.ts'
import { sayTotals } from './pretty.ts'
import { type JobEnd, type ReportedJob, sayStop, sayVersions } from './reporter.ts'

/** What the page of a job is told. */
export interface JobSummary {
  readonly job: ReportedJob
  readonly end: JobEnd
  readonly count: Readonly<Record<'passed' | 'failed' | 'known', number>>
  readonly lines: readonly FailedLine[]
}

/** Rows of the table: GitHub takes one megabyte of each step. */
const MAX_ROWS = 100

/** Markdown for the page of a job: totals, then a table of failures with what is known about their cause. */
export function summaryOf({ job, end, count, lines }: JobSummary): string {
  const stop = sayStop(job, end)
  const totals = `${sayTotals(count, job)}${stop === '' ? '' : `, ${stop}`} (${sayVersions(job)})`
  if (lines.length === 0) return `${totals}\n\n`
  const rows = lines.slice(0, MAX_ROWS).map(rowOf)
  const left = lines.length - rows.length
  const more = left === 0 ? [] : ['', `... and ${left} more`]
  const head = ['| scenario | seeds | reason | repeat it |', '| --- | --- | --- | --- |']
  return `${[totals, '', ...head, ...rows, ...more].join('\n')}\n\n`
}

function rowOf(failed: FailedLine): string {
  const { name, text, diagnoses, command } = failed
  const reason = [text, ...diagnoses].map(cell).join('<br>')
  const repeat = command === undefined ? '' : `\`${command.replaceAll('|', '\\|')}\``
  return `| ${cell(name)} | ${cell(sayWhen(failed))} | ${reason} | ${repeat} |`
}

/** Characters of one text in a cell. */
const MAX_TEXT = 1000

/** A text on one line in which nothing is markup. */
const cell = (text: string): string =>
  text
    .slice(0, MAX_TEXT)
    .replace(/[\\`*_[\]|]/g, (sign) => `\\${sign}`)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/\s+/g, ' ')

import type { RunTotals } from '../../../harness/run/totals.ts'
import { type FailedLine, formatFailingSeeds } from './failed-lines.ts'
import { formatTotals } from './pretty.ts'
import { formatEarlyStop, formatVersions, type JobInfo, type JobResult } from './reporter.ts'
import { formatChecked } from './run-report.ts'

export interface JobSummary {
  readonly job: JobInfo
  readonly end: JobResult
  readonly count: Readonly<Record<'passed' | 'failed' | 'expected-failure', number>>
  /** Null if nothing ran. */
  readonly checked: RunTotals | null
  readonly lines: readonly FailedLine[]
}

/** GitHub limits the summary of a step to 1 MB. */
const MAX_ROWS = 100

/**
 * Renders a GitHub Actions job summary in Markdown: the totals, then a table of failures with their
 * diagnoses.
 */
export function renderJobSummary({ job, end, count, checked, lines }: JobSummary): string {
  const stop = formatEarlyStop(job, end)
  const totals = `${formatTotals(count, job)}${stop === '' ? '' : `, ${stop}`} (${formatVersions(job)})${checked === null ? '' : `\n\n${formatChecked(checked)}`}`
  if (lines.length === 0) return `${totals}\n\n`
  const rows = lines.slice(0, MAX_ROWS).map(renderRow)
  const omitted = lines.length - rows.length
  const more = omitted === 0 ? [] : ['', `... and ${omitted} more`]
  const head = ['| scenario | seeds | reason | reproduce |', '| --- | --- | --- | --- |']
  return `${[totals, '', ...head, ...rows, ...more].join('\n')}\n\n`
}

function renderRow(failed: FailedLine): string {
  const { name, text, diagnoses, command } = failed
  const reason = [text, ...diagnoses].map(escapeCell).join('<br>')
  const reproCell =
    command === undefined ? '' : `\`${command.replaceAll('|', '\\|').replace(/[`\n]/g, ' ')}\``
  return `| ${escapeCell(name)} | ${escapeCell(formatFailingSeeds(failed))} | ${reason} | ${reproCell} |`
}

const MAX_CELL_LENGTH = 1000

/** Escapes Markdown and HTML and collapses whitespace, for use in a table cell. */
const escapeCell = (text: string): string =>
  text
    .slice(0, MAX_CELL_LENGTH)
    .replace(/[\\`*_[\]|]/g, (char) => `\\${char}`)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/\s+/g, ' ')

import { relative, resolve } from 'node:path'
import { escapeOutput } from '../../../base/text/escape.ts'
import { toPortablePath } from '../../../harness/files/platform.ts'
import { appendToFile, type OutputFile } from '../write-file.ts'
import { type FailedLine, FailedLines, formatFailingSeeds } from './failed-lines.ts'
import { formatTotals, prettyReporter } from './pretty.ts'
import type { JobInfo, Reporter, ReportOutput } from './reporter.ts'
import { formatEarlyStop, formatVersions, type JobResult } from './reporter.ts'
import { type CheckCounts, CheckTally, formatChecked } from './run-report.ts'

/**
 * Extends the pretty reporter with a GitHub Actions error annotation for each failing source line,
 * and a job summary.
 *
 * Source: docs.github.com, "Workflow commands for GitHub Actions".
 */
export function githubReporter(output: ReportOutput, job: JobInfo): Reporter {
  const { outRaw, env } = output
  const pretty = prettyReporter(output, job)
  const failed = new FailedLines(job, output.name)
  const checks = new CheckTally()
  const count = { passed: 0, failed: 0, 'expected-failure': 0 }
  return {
    ...pretty,
    add(report, isInconclusive) {
      pretty.add(report, isInconclusive)
      count[report.verdict === 'crashed' ? 'failed' : report.verdict] += 1
      failed.add(report)
      checks.add(report)
    },
    end(end) {
      for (const line of failed.interleaved())
        outRaw(`${formatAnnotation(line, env.GITHUB_WORKSPACE)}\n`)
      for (const warning of checks.warnings) outRaw(`::warning::${escapeData(warning)}\n`)
      for (const problem of end.problems ?? []) outRaw(`::error::${escapeData(problem)}\n`)
      const stop = formatEarlyStop(job, end)
      if (stop !== '') outRaw(`::${end.isStopAllowed ? 'warning' : 'error'}::${stop}\n`)
      pretty.end(end)
      const summaryFile = findSummaryFile(env)
      if (summaryFile === undefined) return
      appendToFile(
        summaryFile,
        renderJobSummary({ job, end, count, checked: checks.totals, lines: failed.interleaved() }),
      )
    },
  }
}

/** The summary is only appended to, so it may hold any text, such as a quoted scenario. */
export const findSummaryFile = ({
  GITHUB_STEP_SUMMARY: path,
}: ReportOutput['env']): OutputFile | undefined =>
  path
    ? { path, example: 'GITHUB_STEP_SUMMARY=summary.md', isEarlierVersion: () => true }
    : undefined

function formatAnnotation(failed: FailedLine, workspace: string | undefined): string {
  const { name, file, line, column, text, facts, command } = failed
  const seeds = formatFailingSeeds(failed)
  const properties = [
    `file=${escapeProperty(toWorkspacePath(file, workspace))}`,
    ...(line === undefined ? [] : [`line=${line}`]),
    ...(column === undefined ? [] : [`col=${column}`]),
    `title=${escapeProperty(seeds === '' ? name : `${name}, ${seeds}`)}`,
  ]
  const reproLine = command === undefined ? '' : `\nReproduce: ${command}`
  return `::error ${properties.join(',')}::${escapeData(`${[text, ...facts].join('\n')}${reproLine}`)}`
}

/** GitHub expects paths relative to the repository root, regardless of the working directory. */
function toWorkspacePath(file: string, workspace: string | undefined): string {
  return workspace === undefined || workspace === ''
    ? file
    : toPortablePath(relative(workspace, resolve(file)))
}

const escapeData = (text: string): string =>
  escapeOutput(text).replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A')

const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C')

interface JobSummary {
  readonly job: JobInfo
  readonly end: JobResult
  readonly count: Readonly<Record<'passed' | 'failed' | 'expected-failure', number>>
  /** The counts of what the runs checked. Null if nothing ran. */
  readonly checked: CheckCounts | null
  readonly lines: readonly FailedLine[]
}

/** GitHub limits the summary of a step to 1 MB. */
const MAX_ROWS = 100

/**
 * Renders a GitHub Actions job summary in Markdown: the totals, then a table of failures.
 */
function renderJobSummary({ job, end, count, checked, lines }: JobSummary): string {
  const totals = [
    `${formatTotals(count, job, end)} (${formatVersions(job)})`,
    formatEarlyStop(job, end),
    checked === null ? '' : formatChecked(checked),
    ...(end.problems ?? []).map(escapeCell),
  ]
    .filter((paragraph) => paragraph !== '')
    .join('\n\n')
  if (lines.length === 0) return `${totals}\n\n`
  const rows = lines.slice(0, MAX_ROWS).map(renderRow)
  const omitted = lines.length - rows.length
  const more = omitted === 0 ? [] : ['', `... and ${omitted} more`]
  const head = ['| scenario | seeds | reason | reproduce |', '| --- | --- | --- | --- |']
  return `${[totals, '', ...head, ...rows, ...more].join('\n')}\n\n`
}

function renderRow(failed: FailedLine): string {
  const { name, text, command } = failed
  const reason = escapeCell(text)
  const reproCell = command === undefined ? '' : formatCodeCell(command)
  return `| ${escapeCell(name)} | ${escapeCell(formatFailingSeeds(failed))} | ${reason} | ${reproCell} |`
}

/** A code span is delimited by more backticks than it contains in a row. */
function formatCodeCell(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length))
  const [fence, space] = ['`'.repeat(longest + 1), longest > 0 ? ' ' : '']
  const code = escapeOutput(text).replaceAll('|', '\\|').replaceAll('\n', ' ')
  return `${fence}${space}${code}${space}${fence}`
}

const MAX_CELL_LENGTH = 1000

/** Escapes Markdown and HTML and collapses whitespace, for use in a table cell. */
const escapeCell = (text: string): string =>
  escapeOutput(text.slice(0, MAX_CELL_LENGTH))
    .replace(/[\\`*_~$[\]|]/g, (char) => `\\${char}`)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/\s+/g, ' ')

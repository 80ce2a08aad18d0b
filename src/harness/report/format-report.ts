import { type LineLayout, wrapText } from '../../analysis/render/line.ts'
import {
  BOOLEAN,
  listOf,
  OBJECT,
  objectWith,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { formatTime } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { truncate } from '../../base/text/truncate.ts'
import type { SimTime } from '../../base/time.ts'
import { isViolation } from '../engine/failure.ts'
import { type ReportCluster, shortId } from './clusters.ts'
import type { ReportEvent } from './events.ts'
import { formatFailures } from './format-failures.ts'
import { formatHistory } from './history.ts'
import type { Report } from './report.ts'
import type { ReportSetting } from './settings.ts'

/** Options for `formatReport`. */
export interface ReportStyle {
  /** If true, prints every failure and event. Default: false. */
  readonly isVerbose?: boolean
  /** If true, prints the members and their logs even if all is well. Default: false. */
  readonly showsMembers?: boolean
  /** The path or URL of the troubleshooting page. Default: its path within the package. */
  readonly troubleshootingPage?: string | undefined
  /** The terminal for which to wrap the lines. Default: lines are not wrapped. */
  readonly layout?: LineLayout
}

const MAX_REGISTRY_ENTRIES = 8
/** A message that the report has already quoted is cut to this length. */
const REPEATED_QUOTE_LENGTH = 44

const SWITCHES = { isVerbose: BOOLEAN, showsMembers: BOOLEAN }
const REPORT = objectWith({ outcome: STRING, events: listOf(OBJECT), clusters: listOf(OBJECT) })

/**
 * Formats a report as lines without trailing newlines.
 * @experimental
 * @throws {SimError} BAD_ARGUMENT.
 */
export function formatReport(report: Report, style: ReportStyle = {}): readonly string[] {
  requireArgument('report of formatReport', report, REPORT)
  requireArgument('style of formatReport', style, OBJECT)
  const { isVerbose, showsMembers } = style
  validateOptions('formatReport', { isVerbose, showsMembers }, SWITCHES)
  const failures = formatFailures(report.failures, isVerbose)
  return [
    ...failures.flatMap((line) => wrap(style, /^ *(?:\w+: +)?/.exec(line)?.[0] ?? '', line)),
    ...formatFacts(report, style, failures.join('\n')),
  ]
}

/**
 * Formats all of a report but its failures.
 * @param printed The text before it, whose messages are not repeated in full.
 */
export function formatFacts(report: Report, style: ReportStyle, printed = ''): readonly string[] {
  const outcome = wrapSentence(style, report.outcome)
  const hasFailed = report.failures.length > 0
  return [
    ...(hasFailed ? [] : outcome),
    ...report.notes.flatMap((note) => wrapSentence(style, note)),
    ...formatEvents(report, style, printed),
    ...formatWrites(report, style),
    ...(hasFailed ? outcome : []),
    ...formatState(report, style),
  ]
}

/** Formats the member lists, the registries, the settings and the links. */
export function formatState(report: Report, style: ReportStyle): string[] {
  const { isVerbose = false, troubleshootingPage = 'docs/troubleshooting/README.md' } = style
  const isViolated = report.failures[0] !== undefined && isViolation(report.failures[0])
  const isShown =
    style.showsMembers ||
    !report.isHealthy ||
    isViolated ||
    report.clusters.some(({ members }) => members.some(({ obstacles }) => obstacles.length > 0))
  const members = [
    ...report.clusters.flatMap((cluster) => formatCluster(cluster, style, isViolated)),
    ...formatList(
      report.clusters.length > 0 ? 'Other machines' : 'Machines',
      report.otherMachines,
      style,
    ),
    ...formatList('Data directories', report.dataDirs, style),
    ...report.registries.flatMap(({ token, entries }) => {
      const shown = entries.slice(0, isVerbose ? undefined : MAX_REGISTRY_ENTRIES)
      const more = entries.length > shown.length ? [`${entries.length - shown.length} more`] : []
      return wrapSentence(
        style,
        `Discovery token ${token} has: ${[...shown, ...more].join(', ') || 'nothing'}`,
      )
    }),
  ]
  return [
    ...(isShown ? members : []),
    ...formatList('Settings', report.settings, style),
    // A wrapped link could not be opened.
    ...report.links.map(({ anchor }) => `Troubleshooting: ${troubleshootingPage}#${anchor}`),
  ]
}

function formatEvents({ events, at }: Report, style: ReportStyle, printed: string): string[] {
  const shown = events.filter(({ isMinor }) => style.isVerbose || !isMinor)
  if (shown.length === 0) return []
  const timeWidth = Math.max(...shown.map(({ t }) => formatTime(t, at).length))
  const actorWidth = Math.max(...shown.map(({ actor }) => actor.length))
  const quoted = new Set<string>()
  const lines = shown.flatMap((event) => {
    const { t, actor, quote = '' } = event
    const isRepeated = quoted.has(quote) || printed.includes(quote)
    quoted.add(quote)
    const start = `  ${formatTime(t, at).padStart(timeWidth)}  ${actor.padEnd(actorWidth)}  `
    const short = isRepeated ? { ...event, quote: shortenQuote(quote) } : event
    return wrap(style, start, start + formatEventText(short, at))
  })
  const omitted = events.length - shown.length
  return [omitted === 0 ? 'Events' : `Events (${omitted} more left out)`, ...lines]
}

function formatWrites({ writes = [], at }: Report, style: ReportStyle): readonly string[] {
  const lines = formatHistory(writes, at).flatMap(({ start, text }) =>
    wrap(style, `  ${start}`, `  ${start}${text}`),
  )
  return lines.length === 0 ? [] : ['Last writes', ...lines]
}

/** Shortens a long message that the report has already quoted to its first words. */
const shortenQuote = (quote: string): string =>
  quote.length < 2 * REPEATED_QUOTE_LENGTH
    ? quote
    : truncate(quote, REPEATED_QUOTE_LENGTH).replace(/[ ,:]+\S*…$/, ' …')

/**
 * Formats an event without its time and its actor.
 * @param end The time of the report.
 */
export function formatEventText({ text, quote, repeats }: ReportEvent, end: SimTime): string {
  const times =
    repeats === undefined
      ? ''
      : repeats.lastAt === null
        ? ` (at least ${repeats.count} times)`
        : ` (${repeats.count} times, last at ${formatTime(repeats.lastAt, end)})`
  return `${text}${times}${quote ? `: ${quote}` : ''}`
}

/** @param addsData If true, each row ends with the member's log and store. */
function formatCluster(
  { clusterId, listedBy, members }: ReportCluster,
  style: ReportStyle,
  addsData: boolean,
) {
  const rows = members.map(({ name, id, isLearner, peerUrls, leadsTo, state }) => [
    `${shortId(name) || '(not started)'}${isLearner ? ' (learner)' : ''}`,
    ...(id === null ? [] : [shortId(id)]),
    peerUrls.join(','),
    `-> ${leadsTo}`,
    state,
  ])
  const widths = rows[0]?.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  )
  const verb = listedBy.length === 1 ? 'lists' : 'list'
  const title = `Cluster ${shortId(clusterId ?? 'without an ID')}, as ${formatNameList(listedBy)} ${verb} it`
  return [
    ...wrapSentence(style, title),
    ...members.flatMap(({ state, obstacles, data }, index) => {
      const facts = addsData && !style.showsMembers && data ? [...obstacles, data] : obstacles
      const cells = rows[index]?.map((cell, column) => cell.padEnd(widths?.[column] ?? 0)) ?? []
      const fits = (line: string) => line.length <= (style.layout?.width ?? Infinity)
      const row = `  ${cells.join('  ').trimEnd()}`
      const whole = [row, ...facts].join('; ')
      // What does not fit in the terminal goes below the row, so that the columns stay aligned.
      const [first = '', ...below] = fits(whole)
        ? [whole]
        : fits(row)
          ? [row, ...facts]
          : [`  ${cells.slice(0, -1).join('  ').trimEnd()}`, state, ...facts]
      if (style.showsMembers && data !== '') below.push(data)
      return [
        ...wrap(style, '  ', first),
        ...below.flatMap((text) => wrap(style, '    ', `    ${text}`)),
      ]
    }),
  ]
}

function formatList(title: string, lines: readonly ReportSetting[], style: ReportStyle): string[] {
  if (lines.length === 0) return []
  const width = Math.max(...lines.map(({ subject }) => subject.length))
  return [
    title,
    ...lines.flatMap(({ subject, text }) => {
      const start = `  ${subject.padEnd(width)}  `
      return wrap(style, start, start + text)
    }),
  ]
}

/** Wraps a sentence at the left margin, with a hanging indent. */
export function wrapSentence(style: ReportStyle, text: string): readonly string[] {
  const [first = '', ...rest] = wrap(style, '  ', `  ${text}`)
  return [first.trimStart(), ...rest]
}

/** Wraps a line that is too long for the terminal. The rest is aligned with the end of `start`. */
function wrap({ layout }: ReportStyle, start: string, line: string): readonly string[] {
  if (layout === undefined || (line.length <= layout.width && /^[ -~]*$/.test(line))) return [line]
  return wrapText(layout, { first: start, indent: start.length, text: line.slice(start.length) })
}

import { InvalidArgumentError, Option } from 'commander'
import type { JournalTime } from '../../analysis/render/journal.ts'
import { parseRfc3339 } from '../../base/date.ts'
import { parseDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import { MAX_SPEED_FACTOR } from '../../interop/serve/speed.ts'
import type { ReporterSpec } from './reporters/open-reporter.ts'
import { REPORTERS } from './reporters/reporter.ts'
import type { Shard } from './run/plan.ts'
import { countSeeds, MAX_SEEDS, type SeedRange } from './seed-range.ts'
import { MIN_OUTPUT_WIDTH, type Terminal } from './terminal.ts'

/** Returns the hint that is printed after a usage error in `command`. */
export const formatUsageHint = ({ name }: Terminal, command: string, example: string): string =>
  `Example: \`${name} ${command} ${example}\`. See \`${name} ${command} --help\` for all options.`

export const seedOption = (description = 'override the seed in the scenario file'): Option =>
  new Option('--seed <TEXT>', description).argParser(parseSeed)

export const bugOption = (): Option =>
  new Option('--bug <NAME>', 'enable an injected bug (repeatable)').argParser(collectValues)

/** Collects the values of a repeatable option. */
export const collectValues = (
  value: string,
  previous: readonly string[] = [],
): readonly string[] => [...previous, value]

function parseSeed(text: string): string {
  if (text !== '') return text
  throw new InvalidArgumentError('Expected a non-empty string or number, such as 1.')
}

/** Parses an output width in columns. */
export function parseWidth(text: string): number {
  const width = Number(text)
  if (/^\d{1,4}$/.test(text) && width >= MIN_OUTPUT_WIDTH) return width
  throw new InvalidArgumentError(
    `Expected an integer from ${MIN_OUTPUT_WIDTH} to 9999, such as 80.`,
  )
}

/** Parses a duration such as `1.5s` into microseconds. */
export function parseTime(text: string): SimTime {
  const time = parseDuration(text)
  if (time !== undefined) return time
  throw new InvalidArgumentError(
    'Expected a number with a unit (us, ms, s, m, h, d), such as 1.5s.',
  )
}

export function parsePositiveTime(text: string): SimTime {
  const time = parseTime(text)
  if (time > 0) return time
  throw new InvalidArgumentError('Expected a time greater than zero, such as 30s.')
}

export const MAX_JOBS = 256

/** Parses the number of worker processes. */
export function parseJobs(text: string): number {
  const jobs = Number(text)
  if (/^\d{1,3}$/.test(text) && jobs >= 1 && jobs <= MAX_JOBS) return jobs
  throw new InvalidArgumentError(`Expected an integer from 1 to ${MAX_JOBS}, such as 4.`)
}

export function parsePort(text: string): number {
  const port = Number(text)
  if (/^\d{1,5}$/.test(text) && port >= 1 && port <= 65_535) return port
  throw new InvalidArgumentError('Expected an integer from 1 to 65535, such as 7001.')
}

/** Parses a TCP port to listen on. 0 selects any free port. */
export const parseListenPort = (text: string): number => (text === '0' ? 0 : parsePort(text))

/** Parses `--speed`: the ratio of virtual time to real time, or `manual`. */
export function parseSpeed(text: string): number | 'manual' {
  if (text === 'manual') return text
  const factor = text === 'real' ? 1 : Number(text)
  if (factor > 0 && factor <= MAX_SPEED_FACTOR) return factor
  throw new InvalidArgumentError(
    `Expected real, manual, or a factor up to ${MAX_SPEED_FACTOR}, such as 10.`,
  )
}

/**
 * Parses either a virtual time (`7s`) or a UTC date on the machine's clock, in `journalctl` format.
 */
export function parseJournalTime(text: string): JournalTime {
  const at = parseDuration(text)
  if (at !== undefined) return { kind: 'run', at }
  const lacksTimeZone = /^\d{4}-\d\d-\d\d( \d\d:\d\d:\d\d(\.\d{1,9})?)?$/.test(text)
  const dateTime = text.includes(' ') ? text.replace(' ', 'T') : `${text}T00:00:00`
  const us = parseRfc3339(lacksTimeZone ? `${dateTime}Z` : text)
  if (us !== undefined) return { kind: 'date', us }
  throw new InvalidArgumentError(
    'Expected a virtual time such as 7s, or a date such as "2014-08-10 00:00:07".',
  )
}

/** Parses an inclusive seed range: `1..100`, or `1..100/4` for every fourth seed. */
export function parseSeedRange(text: string): SeedRange {
  const match = /^(\d+)\.\.(\d+)(?:\/([1-9]\d{0,8}))?$/.exec(text)
  const [from, to, step] = [Number(match?.[1]), Number(match?.[2]), Number(match?.[3] ?? 1)]
  if (match === null) {
    throw new InvalidArgumentError('Expected a range of integers, such as 1..100.')
  }
  if (!Number.isSafeInteger(from) || !Number.isSafeInteger(to)) {
    throw new InvalidArgumentError(`Seeds in a range must not exceed ${Number.MAX_SAFE_INTEGER}.`)
  }
  if (from > to)
    throw new InvalidArgumentError(
      'The range is reversed. Put the smaller number first, as in 1..100.',
    )
  if (countSeeds({ from, to, step }) <= MAX_SEEDS) return { from, to, step }
  throw new InvalidArgumentError(
    'The range is too large. Use at most a million seeds, such as 1..1000000.',
  )
}

/**
 * The HTML reporter writes to this file by default, because a web page is of no use on standard
 * output.
 */
const DEFAULT_HTML_REPORT = 'etcdsim-report.html'

/** Parses one value of the repeatable `--reporter` option: `junit` or `junit=out/junit.xml`. */
export function parseReporter(
  text: string,
  previous: readonly ReporterSpec[] = [],
): readonly ReporterSpec[] {
  const [, requested = text, file] = /^([^=]*)=(.+)$/s.exec(text) ?? []
  const name = REPORTERS.find((candidate) => candidate === requested)
  if (name === 'html') return [...previous, { name, file: file ?? DEFAULT_HTML_REPORT }]
  if (name !== undefined) return [...previous, { name, file }]
  throw new InvalidArgumentError(
    `Expected one of ${REPORTERS.join(', ')}, optionally with a file: junit=out/junit.xml.`,
  )
}

/**
 * Parses one `--reporter` value of `merge-reports`. The report must go to a file, because that
 * command prints its summary to standard output.
 */
export function parseMergeReporter(
  text: string,
  previous: readonly ReporterSpec[] = [],
): readonly ReporterSpec[] {
  if (/^(html$|(html|junit)=.)/s.test(text)) return parseReporter(text, previous)
  throw new InvalidArgumentError('Expected html, html=FILE or junit=FILE.')
}

/** Parses a shard such as `1/4`. */
export function parseShard(text: string): Shard {
  const match = /^([1-9]\d{0,5})\/([1-9]\d{0,5})$/.exec(text)
  const [index, total] = [Number(match?.[1]), Number(match?.[2])]
  if (match !== null && index <= total) return { index, total }
  throw new InvalidArgumentError('Expected INDEX/TOTAL, such as 1/4 for the first of four shards.')
}

export const MAX_COUNT = 999_999_999

export function parsePositiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text))
    throw new InvalidArgumentError('Expected a positive integer, such as 5.')
  if (Number(text) <= MAX_COUNT) return Number(text)
  throw new InvalidArgumentError(`The number is too large. The limit is ${MAX_COUNT}.`)
}

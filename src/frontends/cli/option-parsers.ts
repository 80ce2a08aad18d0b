import { InvalidArgumentError, Option } from 'commander'
import type { JournalMoment } from '../../analysis/render/journal.ts'
import { parseRfc3339 } from '../../base/date.ts'
import { parseDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import type { Pace as ServePace } from '../gateway/pace.ts'
import type { ReporterWish } from './reporters/open-reporter.ts'
import { REPORTERS } from './reporters/reporter.ts'
import type { Shard } from './run/plan.ts'
import { countSeeds, type SeedSpan } from './seed-range.ts'
import { LEAST_WIDTH, type Terminal } from './terminal.ts'

/** What to do about wrong words after a command. */
export const helpHint = ({ name }: Terminal, command: string, example: string): string =>
  `Write it as in \`${name} ${command} ${example}\`; \`${name} ${command} --help\` tells all.`

/** `--seed`. */
export const seedOption = (): Option =>
  new Option('--seed <TEXT>', "use this seed instead of the file's").argParser(parseSeed)

/** `--bug`, as often as wanted. */
export const bugOption = (): Option =>
  new Option('--bug <NAME>', 'turn a planted bug on (repeatable)').argParser(collect)

/** Collects the values of an option that may be given several times. */
export const collect = (value: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  value,
]

function parseSeed(text: string): string {
  if (text !== '') return text
  throw new InvalidArgumentError('Write any text or number, such as 1.')
}

/** Columns. */
export function parseWidth(text: string): number {
  const width = Number(text)
  if (/^\d{1,4}$/.test(text) && width >= LEAST_WIDTH) return width
  throw new InvalidArgumentError(`Write a whole number from ${LEAST_WIDTH} to 9999, such as 80.`)
}

/** A time of the run. */
export function parseTime(text: string): SimTime {
  const time = parseDuration(text)
  if (time !== undefined) return time
  throw new InvalidArgumentError('Write a number and its unit (us, ms, s, m, h, d), such as 1.5s.')
}

/** Most processes of one command. */
const MAX_JOBS = 256

/** How many processes work at once. */
export function parseJobs(text: string): number {
  const jobs = Number(text)
  if (/^\d{1,3}$/.test(text) && jobs >= 1 && jobs <= MAX_JOBS) return jobs
  throw new InvalidArgumentError(`Write a whole number from 1 to ${MAX_JOBS}, such as 4.`)
}

/** A port of TCP. */
export function parsePort(text: string): number {
  const port = Number(text)
  if (/^\d{1,5}$/.test(text) && port >= 1 && port <= 65_535) return port
  throw new InvalidArgumentError('Write a whole number from 1 to 65535, such as 7001.')
}

/** A port of TCP, or 0 for any that is free. */
export const parseControlPort = (text: string): number => (text === '0' ? 0 : parsePort(text))

/** How virtual time follows real time; see `Pace` of the gateway. */
export function parsePace(text: string): ServePace {
  if (text === 'manual') return { kind: 'manual' }
  const factor = text === 'real' ? 1 : Number(text)
  if (factor > 0 && factor <= MAX_FACTOR) return { kind: 'scaled', factor }
  throw new InvalidArgumentError(
    `Write real, manual, or a factor up to ${MAX_FACTOR}, such as 10.`,
  )
}

/** Beyond, no world keeps up. */
const MAX_FACTOR = 10_000

/** A time of the run, or a date of a machine's clock: as `journalctl` takes it, in UTC. */
export function parseMoment(text: string): JournalMoment {
  const at = parseDuration(text)
  if (at !== undefined) return { kind: 'run', at }
  const isPlain = /^\d{4}-\d\d-\d\d( \d\d:\d\d:\d\d(\.\d{1,9})?)?$/.test(text)
  const whole = text.includes(' ') ? text.replace(' ', 'T') : `${text}T00:00:00`
  const us = parseRfc3339(isPlain ? `${whole}Z` : text)
  if (us !== undefined) return { kind: 'date', us }
  throw new InvalidArgumentError(
    'Write a time of the run such as 7s, or a date such as "2014-08-10 00:00:07".',
  )
}

/** The most runs that one command makes of a scenario. */
const MAX_SEEDS = 1_000_000

/** A span of seeds, both ends included: `1..100`, or `1..100/4` for each fourth of them. */
export function parseSeeds(text: string): SeedSpan {
  const match = /^(\d+)\.\.(\d+)(?:\/([1-9]\d{0,8}))?$/.exec(text)
  const [from, to, step] = [Number(match?.[1]), Number(match?.[2]), Number(match?.[3] ?? 1)]
  if (match === null) {
    throw new InvalidArgumentError('Write two whole numbers with two dots between them: 1..100.')
  }
  if (!Number.isSafeInteger(from) || !Number.isSafeInteger(to)) {
    throw new InvalidArgumentError(`The greatest seed of a span is ${Number.MAX_SAFE_INTEGER}.`)
  }
  if (from > to) throw new InvalidArgumentError('Write the smaller number first: 1..100.')
  if (countSeeds({ from, to, step }) <= MAX_SEEDS) return { from, to, step }
  throw new InvalidArgumentError('Write at most a million seeds, such as 1..1000000.')
}

/** A report and where it goes: `junit`, `junit=out/junit.xml`; as often as wanted. */
export function parseReporter(
  text: string,
  earlier: readonly ReporterWish[] = [],
): readonly ReporterWish[] {
  const [, word = text, file] = /^([^=]*)=(.+)$/s.exec(text) ?? []
  const name = REPORTERS.find((known) => known === word)
  if (name !== undefined) return [...earlier, { name, file }]
  throw new InvalidArgumentError(
    `Write one of ${REPORTERS.join(', ')}, with a file if wanted: junit=out/junit.xml.`,
  )
}

/** A part of a job: `1/4`. */
export function parseShard(text: string): Shard {
  const match = /^([1-9]\d{0,5})\/([1-9]\d{0,5})$/.exec(text)
  const [part, of] = [Number(match?.[1]), Number(match?.[2])]
  if (match !== null && part <= of) return { part, of }
  throw new InvalidArgumentError('Write which part of how many, such as 1/4 for the first of four.')
}

/** How many failures are enough. */
export function parseBail(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('Write a whole number from 1 on, such as 5.')
}

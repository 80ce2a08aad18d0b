import { describeArgument } from '../arguments.ts'
import { throwIssue } from '../errors.ts'
import { days, type Micros, NEVER } from '../time.ts'

const UNITS: ReadonlyMap<string, number> = new Map([
  ['us', 1],
  ['µs', 1],
  ['ms', 1_000],
  ['s', 1_000_000],
  ['m', 60_000_000],
  ['h', 3_600_000_000],
  ['d', 86_400_000_000],
])

const PART = /^(\d{1,15})(?:\.(\d+))?(e-\d+)?(us|µs|ms|s|m|h|d)/

/**
 * A length of virtual time with its unit: `'250ms'`, `'1.5s'`, `'1m30s'` or `'7d'`. The units are
 * us, ms, s, m, h and d.
 */
export type Duration = `${string}${'s' | 'm' | 'h' | 'd'}`

/** The longest duration: 100 years. Much larger times in microseconds would lose precision. */
export const MAX_DURATION_US = days(36_500)

/** An inclusive range in microseconds, with `from <= to`. */
export interface DurationRange {
  readonly from: Micros
  readonly to: Micros
}

/**
 * Parses a duration such as "50ms", "1.5s", "7d" or "1m30s" into microseconds. A computed number,
 * as in "0.30000000000000004s" or "1e-7s", is rounded to a microsecond.
 *
 * The units are us, ms, s, m, h and d. Returns undefined for a missing or unknown unit, whitespace,
 * a sign, an empty string, or a result that is not a safe integer.
 */
export function parseDuration(text: string): Micros | undefined {
  let rest = text
  let total = 0
  while (rest !== '') {
    const match = PART.exec(rest)
    if (match === null) return undefined
    const [, whole, fraction = '0', exponent = '', name = ''] = match
    const unit = UNITS.get(name) ?? 0
    // The whole part is scaled apart from the fraction, so that a long duration stays exact.
    const scale = (digits: string) => Number(`${digits}${exponent}`) * unit
    total += Math.round(scale(`${whole}`) + scale(`0.${fraction}`))
    rest = rest.slice(match[0].length)
  }
  return text === '' || !Number.isSafeInteger(total) ? undefined : total
}

/**
 * Converts an argument of the library to microseconds.
 * @param name The name of the option or parameter, for the error message.
 * @throws {SimError} BAD_DURATION.
 */
export function requireDuration(duration: Duration, name: string): Micros {
  const micros = typeof duration === 'string' ? parseDuration(duration) : undefined
  if (micros !== undefined && micros <= MAX_DURATION_US) return micros
  return throwIssue({
    code: 'BAD_DURATION',
    message: `Invalid ${name}: ${describeArgument(duration)}.`,
    hint: "Write a string with a unit, such as '500ms' or '30s', of at most 100 years.",
  })
}

/** Parses a range such as "0.2ms..1.5ms", or a single duration. Returns undefined if invalid. */
export function parseDurationRange(text: string): DurationRange | undefined {
  const dots = text.indexOf('..')
  const from = parseDuration(dots === -1 ? text : text.slice(0, dots))
  const to = dots === -1 ? from : parseDuration(text.slice(dots + 2))
  if (from === undefined || to === undefined || from > to) return undefined
  return { from, to }
}

/**
 * Formats a duration: "200us", "1.5ms", "1.204s", "1m30s", "7d". Round-trips through
 * `parseDuration`, except for negative durations ("-4s") and `NEVER` ("never").
 */
export function formatDuration(us: Micros): string {
  if (us === NEVER) return 'never'
  if (us < 0) return `-${formatDuration(-us)}`
  if (us === 0) return '0s'
  if (us < 1_000) return `${us}us`
  if (us < 1_000_000) return `${formatDecimal(us, 3)}ms`
  if (us < 60_000_000) return `${formatDecimal(us, 6)}s`
  return formatLong(us)
}

/** Formats a range as "200us..1.5ms", or as one duration if both ends are equal. */
export function formatDurationRange(range: DurationRange): string {
  if (range.from === range.to) return formatDuration(range.from)
  return `${formatDuration(range.from)}..${formatDuration(range.to)}`
}

/** Divides by `10 ** places` exactly, and omits trailing zeros: 1500 with 3 places is "1.5". */
export function formatDecimal(us: number, places: number): string {
  const scale = 10 ** places
  const fraction = String(us % scale)
    .padStart(places, '0')
    .replace(/0+$/, '')
  const whole = String(Math.floor(us / scale))
  return fraction === '' ? whole : `${whole}.${fraction}`
}

function formatLong(us: number): string {
  let rest = us
  let text = ''
  for (const [name, size] of [
    ['d', 86_400_000_000],
    ['h', 3_600_000_000],
    ['m', 60_000_000],
  ] as const) {
    const count = Math.floor(rest / size)
    if (count > 0) text += `${count}${name}`
    rest -= count * size
  }
  return rest === 0 ? text : text + formatDuration(rest)
}

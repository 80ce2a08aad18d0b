// Formats and parses times in UTC. `Date` serves only as a calendar: it is always given a time, and
// the formats of `toISOString` and `toUTCString` are fixed by ECMAScript.

import { memoizeLast } from './memoize.ts'
import type { Micros } from './time.ts'

/** A test that replaces the global `Date` must not change a run. */
const Calendar = Date

const toDate = (us: Micros): Date => new Calendar(Math.floor(us / 1000))

/**
 * Formats a time as RFC 3339 in UTC: "2014-08-10T14:00:00.25Z".
 *
 * @param us Microseconds since the Unix epoch. Must be a safe integer (years 1684 to 2255).
 * @param digits Maximum fractional digits; the rest is truncated. Trailing zeros are omitted, as in
 *   Go's RFC3339Nano. 9 is equivalent to 6.
 */
export function formatRfc3339(us: Micros, digits: 0 | 3 | 6 | 9): string {
  const second = Math.floor(us / 1_000_000)
  return `${rfc3339Second(second)}${formatFraction(us - second * 1_000_000, digits)}Z`
}

/** Memoized because peer health probes format the same second many times. */
const rfc3339Second = memoizeLast((second: number) =>
  new Calendar(second * 1000).toISOString().slice(0, 19),
)

/** Includes the decimal point; empty if the fraction is zero. */
function formatFraction(micros: number, digits: number): string {
  const millis = Math.floor(micros / 1000)
  const text = threeDigits(millis) + threeDigits(micros - millis * 1000)
  let end = Math.min(digits, 6)
  while (end > 0 && text[end - 1] === '0') end -= 1
  return end === 0 ? '' : `.${text.slice(0, end)}`
}

/**
 * Zero-pads 0 to 999. Faster than `padStart`, because engines cache the strings of small integers.
 */
function threeDigits(value: number): string {
  return String(1000 + value).slice(1)
}

/** Formats an HTTP date: "Mon, 23 Nov 2026 17:21:53 GMT". */
export const formatHttpDate = (us: Micros): string => toDate(us).toUTCString()

/** Formats a syslog or journal timestamp, with a space-padded day: "Nov  3 17:21:53". */
export const formatSyslog = (us: Micros): string => syslogSecond(Math.floor(us / 1_000_000))

const syslogSecond = memoizeLast((second: number) =>
  formatHttpDate(second * 1_000_000)
    .replace(/^\w+, (\d+) (\w+) \d+ (\S+) GMT$/, '$2 $1 $3')
    .replace(/^(\w+ )0/, '$1 '),
)

/** Formats a syslog timestamp with milliseconds: "Nov  3 17:21:53.556". */
export const formatStampMs = (us: Micros): string =>
  `${formatSyslog(us)}.${threeDigits(toDate(us).getUTCMilliseconds())}`

/** Formats a log timestamp with microseconds: "2026-11-23 17:21:53.556012". */
export function formatStampMicros(us: Micros): string {
  const second = Math.floor(us / 1_000_000)
  const micros = us - second * 1_000_000
  const millis = Math.floor(micros / 1000)
  return `${stampSecond(second)}.${threeDigits(millis)}${threeDigits(micros - millis * 1000)}`
}

/** Memoized because a process logs many lines per second when it starts or loses a peer. */
const stampSecond = memoizeLast((second: number) => rfc3339Second(second).replace('T', ' '))

const RFC3339 =
  /^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2}):(\d{2})(?:\.(\d{1,9}))?(?:Z|([+-])(\d{2}):(\d{2}))$/

/**
 * Parses an RFC 3339 time into microseconds since the Unix epoch, truncating finer digits. Returns
 * undefined for invalid syntax, a nonexistent date, a leap second, or a year outside 1684 to 2255
 * (the safe integer range).
 */
export function parseRfc3339(text: string): Micros | undefined {
  const match = RFC3339.exec(text)
  if (match === null) return undefined
  const [year, month, day] = [Number(match[1]), Number(match[2]), Number(match[3])]
  const [hour, minute, second] = [Number(match[4]), Number(match[5]), Number(match[6])]
  const offsetHour = Number(match[9] ?? 0)
  const offsetMinute = Number(match[10] ?? 0)
  const midnight = new Calendar(0)
  midnight.setUTCFullYear(year, month - 1, day)
  // `Date` moves a day or month that does not exist into another month.
  if (midnight.getUTCMonth() !== month - 1) return undefined
  if (hour > 23 || minute > 59 || second > 59) return undefined
  if (offsetHour > 23 || offsetMinute > 59) return undefined
  const sign = match[8] === '-' ? -1 : 1
  const offsetSeconds = sign * (offsetHour * 3600 + offsetMinute * 60)
  const ofDay = hour * 3600 + minute * 60 + second - offsetSeconds
  const micros = Number((match[7] ?? '').padEnd(6, '0').slice(0, 6))
  const us = midnight.getTime() * 1000 + ofDay * 1_000_000 + micros
  return Number.isSafeInteger(us) ? us : undefined
}

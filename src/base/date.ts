import { memoizeLast } from './memoize.ts'
import type { Micros } from './time.ts'

const DAY_US = 86_400_000_000
const WEEKDAYS = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed']
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
/** Days in an era, the 400-year cycle of the Gregorian calendar. */
const ERA_DAYS = 146_097
/** Days from 0000-03-01 to 1970-01-01. */
const EPOCH_DAYS = 719_468

interface CivilTime {
  readonly year: number
  /** 1..12. */
  readonly month: number
  /** 1..31. */
  readonly day: number
  readonly weekday: string
  readonly hour: number
  readonly minute: number
  readonly second: number
  readonly micros: number
}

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
const rfc3339Second = memoizeLast((unixSecond: number) => {
  const { year, month, day, hour, minute, second } = toCivilTime(unixSecond * 1_000_000)
  const date = `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)}`
  return `${date}T${pad(hour, 2)}:${pad(minute, 2)}:${pad(second, 2)}`
})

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
export function formatHttpDate(us: Micros): string {
  const { weekday, year, month, day } = toCivilTime(us)
  return `${weekday}, ${pad(day, 2)} ${monthName(month)} ${pad(year, 4)} ${formatTimeOfDay(us)} GMT`
}

/** Formats a syslog or journal timestamp, with a space-padded day: "Nov  3 17:21:53". */
export function formatSyslog(us: Micros): string {
  const { month, day } = toCivilTime(us)
  return `${monthName(month)} ${String(day).padStart(2, ' ')} ${formatTimeOfDay(us)}`
}

/** Formats a syslog timestamp with milliseconds: "Nov  3 17:21:53.556". */
export function formatStampMs(us: Micros): string {
  return `${formatSyslog(us)}.${pad(Math.floor(toCivilTime(us).micros / 1000), 3)}`
}

/** Formats a log timestamp with microseconds: "2026-11-23 17:21:53.556012". */
export function formatStampMicros(us: Micros): string {
  const second = Math.floor(us / 1_000_000)
  const micros = us - second * 1_000_000
  const millis = Math.floor(micros / 1000)
  return `${stampSecond(second)}.${threeDigits(millis)}${threeDigits(micros - millis * 1000)}`
}

/** Memoized because a process logs many lines per second when it starts or loses a peer. */
const stampSecond = memoizeLast((unixSecond: number) => {
  const us = unixSecond * 1_000_000
  const { year, month, day } = toCivilTime(us)
  return `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)} ${formatTimeOfDay(us)}`
})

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
  if (month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return undefined
  if (hour > 23 || minute > 59 || second > 59) return undefined
  if (offsetHour > 23 || offsetMinute > 59) return undefined
  const sign = match[8] === '-' ? -1 : 1
  const offsetSeconds = sign * (offsetHour * 3600 + offsetMinute * 60)
  const ofDay = hour * 3600 + minute * 60 + second - offsetSeconds
  const micros = Number((match[7] ?? '').padEnd(6, '0').slice(0, 6))
  const us = daysSinceEpoch(year, month, day) * DAY_US + ofDay * 1_000_000 + micros
  return Number.isSafeInteger(us) ? us : undefined
}

function toCivilTime(us: Micros): CivilTime {
  const days = Math.floor(us / DAY_US)
  const ofDay = us - days * DAY_US
  const seconds = Math.floor(ofDay / 1_000_000)
  // Starting the year in March puts the leap day last, so every month has a fixed offset.
  const shifted = days + EPOCH_DAYS
  const era = Math.floor(shifted / ERA_DAYS)
  const dayOfEra = shifted - era * ERA_DAYS
  const leapDays =
    Math.floor(dayOfEra / 1460) -
    Math.floor(dayOfEra / 36_524) +
    Math.floor(dayOfEra / (ERA_DAYS - 1))
  const yearOfEra = Math.floor((dayOfEra - leapDays) / 365)
  const dayOfYear = dayOfEra - marchDays(yearOfEra)
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153)
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9
  return {
    year: era * 400 + yearOfEra + (month <= 2 ? 1 : 0),
    month,
    day: dayOfYear - monthStart(marchMonth) + 1,
    weekday: WEEKDAYS[((days % 7) + 7) % 7] ?? '',
    hour: Math.floor(seconds / 3600),
    minute: Math.floor(seconds / 60) % 60,
    second: seconds % 60,
    micros: ofDay - seconds * 1_000_000,
  }
}

function daysSinceEpoch(year: number, month: number, day: number): number {
  const marchYear = month <= 2 ? year - 1 : year
  const era = Math.floor(marchYear / 400)
  const yearOfEra = marchYear - era * 400
  const marchMonth = month > 2 ? month - 3 : month + 9
  const dayOfEra = marchDays(yearOfEra) + monthStart(marchMonth) + day - 1
  return era * ERA_DAYS + dayOfEra - EPOCH_DAYS
}

/** Days from the start of an era to March 1 of the given year. */
function marchDays(yearOfEra: number): number {
  return yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100)
}

/** Days from March 1 to the first day of a month, where March is 0. */
function monthStart(marchMonth: number): number {
  return Math.floor((153 * marchMonth + 2) / 5)
}

function daysInMonth(year: number, month: number): number {
  const next = month === 12 ? daysSinceEpoch(year + 1, 1, 1) : daysSinceEpoch(year, month + 1, 1)
  return next - daysSinceEpoch(year, month, 1)
}

function formatTimeOfDay(us: Micros): string {
  const { hour, minute, second } = toCivilTime(us)
  return `${pad(hour, 2)}:${pad(minute, 2)}:${pad(second, 2)}`
}

function monthName(month: number): string {
  return MONTHS[month - 1] ?? ''
}

function pad(value: number, width: number): string {
  return String(value).padStart(width, '0')
}

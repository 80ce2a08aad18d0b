import { hours, type Micros, type SimTime, seconds } from '../time.ts'

const LONG_RUN = seconds(1000)
const HOURS_PER_DAY = 24

/** Formats a virtual time as `1.204s`, or as `7d 00:01:01.204` if `maxTime` is 1000 s or more. */
export function formatTime(t: SimTime, maxTime: SimTime): string {
  const millis = Math.floor(t / 1000)
  if (maxTime < LONG_RUN) return `${Math.floor(millis / 1000)}.${pad(millis % 1000, 3)}s`
  const whole = Math.floor(millis / 1000)
  const hour = Math.floor(t / hours(1))
  const days = Math.floor(hour / HOURS_PER_DAY)
  const clock = [hour % HOURS_PER_DAY, Math.floor(whole / 60) % 60, whole % 60]
  const text = `${clock.map((part) => pad(part, 2)).join(':')}.${pad(millis % 1000, 3)}`
  return days === 0 ? text : `${days}d ${text}`
}

/** Returns the column width needed for formatted times up to `maxTime`. */
export function timeColumnWidth(maxTime: SimTime): number {
  return Math.max(8, formatTime(maxTime, maxTime).length)
}

/** Formats an approximate duration in the largest unit that fits: `250us`, `4.5ms`, `10s`, `7d`. */
export function formatElapsed(us: Micros): string {
  if (!Number.isFinite(us)) return 'forever'
  for (const [name, length] of UNITS) {
    if (Math.abs(us) >= length) return `${Math.round((us / length) * 10) / 10}${name}`
  }
  return `${us}us`
}

const UNITS: readonly (readonly [string, Micros])[] = [
  ['d', hours(24)],
  ['h', hours(1)],
  ['min', seconds(60)],
  ['s', seconds(1)],
  ['ms', 1000],
]

const pad = (value: number, digits: number): string => String(value).padStart(digits, '0')

import { throwIssue } from '../../base/errors.ts'
import { formatDuration, parseDuration } from '../../base/text/duration.ts'
import * as time from '../../base/time.ts'

/**
 * A length of virtual time with its unit: `'250ms'`, `'1.5s'`, `'1m30s'` or `'7d'`. Helpers such as
 * `seconds(30)` create one from a number. The only plain number allowed is 0.
 */
export type Duration = `${string}${'s' | 'm' | 'h' | 'd'}` | 0

/**
 * Converts a duration to microseconds.
 * @param name The name of the option or parameter, for the error message.
 * @throws {SimError} TESTING_BAD_DURATION.
 */
export function toMicros(duration: Duration, name: string): time.Micros {
  if (duration === 0) return 0
  return (
    (typeof duration === 'string' ? parseDuration(duration) : undefined) ??
    throwIssue({
      code: 'TESTING_BAD_DURATION',
      message: `Invalid ${name} ${JSON.stringify(duration)}: a duration needs a unit and cannot be negative.`,
      hint: "Write '500ms' or '30s', or import seconds() from 'etcdsim/testing' (the one from 'etcdsim' returns a number).",
    })
  )
}

/** The inverse of `toMicros`. */
export const toDuration = (micros: time.Micros): Duration => formatDuration(micros) as Duration

/** Returns a duration of `count` milliseconds, rounded to a microsecond. */
export const ms = (count: number): Duration => toDuration(time.ms(count))
/** Returns a duration of `count` seconds, rounded to a microsecond. */
export const seconds = (count: number): Duration => toDuration(time.seconds(count))
/** Returns a duration of `count` minutes. */
export const minutes = (count: number): Duration => toDuration(time.minutes(count))
/** Returns a duration of `count` hours. */
export const hours = (count: number): Duration => toDuration(time.hours(count))
/** Returns a duration of `count` days. */
export const days = (count: number): Duration => toDuration(time.days(count))

import { throwIssue } from '../../base/errors.ts'
import { formatDuration, parseDuration } from '../../base/text/duration.ts'
import { type Micros, seconds } from '../../base/time.ts'
import type { Measured } from '../../base/units.ts'

/**
 * A length of virtual time with its unit: `'250ms'`, `'1.5s'`, `'1m30s'`, `'7d'` or `seconds(30)`.
 * Write durations below one second as text.
 */
export type Duration = `${string}${'s' | 'm' | 'h' | 'd'}` | Measured | 0

/**
 * Converts a duration to microseconds.
 *
 * The type rejects a bare number, but at run time `seconds(30)` is one too. A number below one
 * second is therefore refused: a count of seconds or milliseconds falls in that range.
 *
 * @param name What the caller calls the value, for the error message.
 * @throws {SimError} TESTING_BAD_DURATION.
 */
export function toMicros(duration: Duration, name: string): Micros {
  const micros = typeof duration === 'string' ? parseDuration(duration) : duration
  const isAmbiguous = typeof duration === 'number' && duration !== 0 && duration < seconds(1)
  if (micros !== undefined && Number.isSafeInteger(micros) && !isAmbiguous) return micros
  return throwIssue({
    code: 'TESTING_BAD_DURATION',
    message: `Invalid ${name} ${JSON.stringify(duration)}: a duration needs a unit.`,
    hint: "Write it as text, such as '500ms' or '30s'.",
  })
}

/** The inverse of `toMicros`. */
export const toDuration = (micros: Micros): Duration => formatDuration(micros) as Duration

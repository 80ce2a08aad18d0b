import { formatElapsed } from '../../base/text/format-time.ts'
import { type Micros, seconds } from '../../base/time.ts'

/** Joins a sentence to the end of another one. Acronyms keep their case. */
export const uncapitalize = (sentence: string): string =>
  sentence.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())

/** A time as the lines about a trouble have it: `10 s`, `12.5 s`. */
export const formatTime = (at: Micros): string =>
  at < seconds(1000) ? `${Math.round(at / 100_000) / 10} s` : formatElapsed(at)

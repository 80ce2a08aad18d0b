import { formatElapsed } from '../../base/text/format-time.ts'
import { type Micros, seconds } from '../../base/time.ts'

/**
 * Lowercases a sentence's first letter so that it can continue another sentence. Acronyms keep
 * their case.
 */
export const uncapitalize = (causeText: string): string =>
  causeText.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())

/** Formats a time for a diagnosis: `10 s`, `12.5 s`. */
export const formatTime = (at: Micros): string =>
  at < seconds(1000) ? `${Math.round(at / 100_000) / 10} s` : formatElapsed(at)

import { formatDecimal } from '../text/duration.ts'
import { goQuote } from './quote.ts'

/** Formats microseconds like Go's `Duration.String`: "163.113ms", "2.1s", "30m0.5s", "0s". */
export function formatGoDuration(us: number): string {
  if (us < 0) return `-${formatGoDuration(-us)}`
  if (us === 0) return '0s'
  if (us < 1_000) return `${us}µs`
  if (us < 1_000_000) return `${formatDecimal(us, 3)}ms`
  const hours = Math.floor(us / 3_600_000_000)
  const minutes = Math.floor(us / 60_000_000) % 60
  const rest = `${formatDecimal(us % 60_000_000, 6)}s`
  if (hours > 0) return `${hours}h${minutes}m${rest}`
  return minutes > 0 ? `${minutes}m${rest}` : rest
}

/** Splits an unsigned duration into numbers and their units; either may be empty or malformed. */
const TERM = /(?=.)(\d*\.?\d*)([^\d.]*)/gs

/**
 * Returns Go's error message for an invalid duration; undefined if it is valid.
 *
 * Source: Go 1.19, time/format.go, ParseDuration.
 */
export function validateGoDuration(text: string): string | undefined {
  if (/^[+-]?0$/.test(text)) return undefined
  const terms = splitTerms(text)
  const invalid = terms.find(
    ({ count, unit }) => Number.isNaN(count) || !Object.hasOwn(UNIT_US, unit),
  )
  if (terms.length > 0 && invalid === undefined) return undefined
  const duration = `duration ${goQuote(text)}`
  if (invalid === undefined || Number.isNaN(invalid.count)) return `time: invalid ${duration}`
  const problem = invalid.unit === '' ? 'missing unit' : `unknown unit ${goQuote(invalid.unit)}`
  return `time: ${problem} in ${duration}`
}

function splitTerms(text: string): { count: number; unit: string }[] {
  const terms = text.replace(/^[+-]/, '').matchAll(TERM)
  return Array.from(terms, ([, count = '', unit = '']) => ({
    count: Number.parseFloat(count),
    unit,
  }))
}

const UNIT_US: Readonly<Record<string, number>> = {
  ns: 0.001,
  us: 1,
  µs: 1,
  μs: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  h: 3_600_000_000,
}

/** Parses a Go duration into microseconds; undefined if it is invalid. */
export function parseGoDuration(text: string): number | undefined {
  if (validateGoDuration(text) !== undefined) return undefined
  const us = splitTerms(text).reduce(
    (sum, { count, unit }) => sum + count * (UNIT_US[unit] ?? 0),
    0,
  )
  return Math.round(text.startsWith('-') ? -us : us)
}

import { goQuote } from './quote.ts'

/**
 * A span as Go's `Duration.String` prints it: "163.113ms", "2.1s", "30m0.5s", "0s".
 *
 * @param us Whole microseconds; negative ones get a minus sign.
 */
export function goDuration(us: number): string {
  if (us < 0) return `-${goDuration(-us)}`
  if (us === 0) return '0s'
  if (us < 1_000) return `${us}µs`
  if (us < 1_000_000) return `${decimal(us, 1_000)}ms`
  const hours = Math.floor(us / 3_600_000_000)
  const minutes = Math.floor(us / 60_000_000) % 60
  const rest = `${decimal(us % 60_000_000, 1_000_000)}s`
  if (hours > 0) return `${hours}h${minutes}m${rest}`
  return minutes > 0 ? `${minutes}m${rest}` : rest
}

function decimal(us: number, unit: number): string {
  const places = String(unit).length - 1
  const fraction = String(us % unit)
    .padStart(places, '0')
    .replace(/0+$/, '')
  const whole = String(Math.floor(us / unit))
  return fraction === '' ? whole : `${whole}.${fraction}`
}

const UNITS: ReadonlySet<string> = new Set(['ns', 'us', 'µs', 'μs', 'ms', 's', 'm', 'h'])

/**
 * Why a text is no span to Go, in its words; undefined when it is one.
 *
 * Source: Go 1.19, time/format.go, ParseDuration.
 */
export function durationComplaint(text: string): string | undefined {
  const quoted = goQuote(text)
  let rest = text.replace(/^[+-]/, '')
  if (rest === '0') return undefined
  if (rest === '') return `time: invalid duration ${quoted}`
  while (rest !== '') {
    const count = /^(?:\d+\.?\d*|\.\d+)/.exec(rest)?.[0]
    if (count === undefined) return `time: invalid duration ${quoted}`
    const [unit = ''] = /^[^\d.]*/.exec(rest.slice(count.length)) ?? []
    if (unit === '') return `time: missing unit in duration ${quoted}`
    if (!UNITS.has(unit)) return `time: unknown unit ${goQuote(unit)} in duration ${quoted}`
    rest = rest.slice(count.length + unit.length)
  }
  return undefined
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

/** The span that a text names, in whole microseconds; undefined when it is none to Go. */
export function parseGoDuration(text: string): number | undefined {
  if (durationComplaint(text) !== undefined) return undefined
  let us = 0
  for (const [, count, unit = ''] of text.matchAll(/([\d.]+)([^\d.+-]+)/g)) {
    us += Number(count) * (UNIT_US[unit] ?? 0)
  }
  return Math.round(text.startsWith('-') ? -us : us)
}

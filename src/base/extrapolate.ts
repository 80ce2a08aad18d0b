// Linear extrapolation of values that grow by a constant amount per period. Used to fast-forward
// idle periods; see docs/internals/fast-forward.md.

import { extrapolatePort } from './source-port.ts'

/**
 * Numbers below this limit are not extrapolated past it, because serials wrap and bit operations
 * truncate there.
 */
const INT32_LIMIT = 2 ** 31

/** Stands for an unlimited number of periods. Small enough for V8 to store unboxed. */
export const UNLIMITED_PERIODS = 2 ** 30 - 1

/** Matches standalone integers, but not digits within a date, duration, fraction or name. */
const STANDALONE = /(?<=^|[ =(-]|":|")\d+(?=$|[ ,"})])/
/** Matches the source port in an error of Go, such as `read tcp HOST:PORT->`. */
const SOURCE_PORT = /(?<=:)\d{5}(?=->)/
const NUMERAL = new RegExp(`(${STANDALONE.source}|${SOURCE_PORT.source})`)

/** Returns the parts of a text. Those at odd positions are its integers. */
const splitAtNumerals = (text: string): readonly string[] => text.split(NUMERAL)

const isPortAt = (parts: readonly string[], index: number): boolean =>
  parts[index + 1]?.startsWith('->') === true

/**
 * Given a number sampled in three consecutive periods, returns for how many more periods it can be
 * extrapolated. Returns 0 unless it grew by the same positive amount both times.
 */
export function maxNumberExtrapolation(first: number, second: number, third: number): number {
  const delta = third - second
  if (delta !== second - first || !(delta > 0)) return 0
  const limit = third < INT32_LIMIT ? INT32_LIMIT : Number.MAX_SAFE_INTEGER
  return Math.min(UNLIMITED_PERIODS - 1, Math.floor((limit - 1 - third) / delta))
}

/**
 * Like `maxNumberExtrapolation`, for the integers in a string. Returns 0 if anything else in the
 * string changed. A source port may wrap.
 *
 * @param mayGrow Whether an integer may gain a digit. That is safe only if nothing depends on the
 *   length of the string.
 */
export function maxStringExtrapolation(
  first: string,
  second: string,
  third: string,
  mayGrow = false,
): number {
  if (!mayGrow && (first.length !== third.length || second.length !== third.length)) return 0
  const [ones, twos] = [splitAtNumerals(first), splitAtNumerals(second)]
  const threes = splitAtNumerals(third)
  if (ones.length !== threes.length || twos.length !== threes.length) return 0
  let times = UNLIMITED_PERIODS
  for (const [index, three] of threes.entries()) {
    const [one = '', two = ''] = [ones[index], twos[index]]
    if (one === three && two === three) continue
    if (index % 2 === 0 || [one, two, three].some((digits) => digits.startsWith('0'))) return 0
    if (isPortAt(threes, index)) {
      if (extrapolatePort(Number(one), Number(two), 1) !== Number(three)) return 0
      times = Math.min(times, UNLIMITED_PERIODS - 1)
      continue
    }
    const room = Math.floor((10 ** one.length - 1 - Number(three)) / (Number(three) - Number(two)))
    times = Math.min(
      times,
      maxNumberExtrapolation(Number(one), Number(two), Number(three)),
      mayGrow ? UNLIMITED_PERIODS : Math.max(0, room),
    )
  }
  return times
}

/**
 * Returns a function that computes a value `times` periods after `now`. Supports numbers, strings,
 * arrays and plain objects, all immutable.
 *
 * @param before The value one period before `now`.
 */
export function createExtrapolator<T>(before: T, now: T): (times: number) => T
export function createExtrapolator(before: unknown, now: unknown): (times: number) => unknown {
  if (before === now) return () => now
  if (typeof now === 'number') {
    const delta = now - (before as number)
    return (times) => now + delta * times
  }
  if (typeof now === 'string') return createStringExtrapolator(before as string, now)
  const changing = Object.keys(now as Fields).flatMap((name) => {
    const [previous, current] = [(before as Fields)[name], (now as Fields)[name]]
    return previous === current
      ? []
      : [{ name, extrapolate: createExtrapolator(previous, current) }]
  })
  return (times) => {
    const next = (Array.isArray(now) ? [...now] : { ...(now as Fields) }) as Fields
    for (const { name, extrapolate } of changing) next[name] = extrapolate(times)
    return next
  }
}

interface Fields {
  [name: string]: unknown
}

function createStringExtrapolator(before: string, now: string): (times: number) => string {
  const [befores, nows] = [splitAtNumerals(before), splitAtNumerals(now)]
  const parts: { readonly words: string; readonly numeral: (times: number) => number }[] = []
  let rest = ''
  for (const [index, part] of nows.entries()) {
    if (part === befores[index]) rest += part
    else {
      const [previous, current] = [Number(befores[index]), Number(part)]
      const numeral = isPortAt(nows, index)
        ? (times: number) => extrapolatePort(previous, current, times)
        : createExtrapolator(previous, current)
      parts.push({ words: rest, numeral })
      rest = ''
    }
  }
  return (times) => {
    let text = ''
    for (const { words, numeral } of parts) text += words + String(numeral(times))
    return text + rest
  }
}

/** Numbers below this stay below: serial numbers wrap there, and bits are cut. */
const SMALL = 2 ** 31

/** So many times stand for any number of times; small enough to be kept without an object of its own. */
export const FOR_EVER = 2 ** 30 - 1

/** Numerals that stand for themselves: no part of a date, a duration, a fraction or a name. */
const NUMERALS = /(?<=^|[ =(-]|":|")\d+(?=$|[ ,"})])/g

/**
 * How many more times a number can grow as it did twice; 0 when it grew unevenly, or not at all.
 *
 * @param first The same number at three moments, as `second` and `third`.
 */
export function steadyNumber(first: number, second: number, third: number): number {
  const by = third - second
  if (by !== second - first || !(by > 0)) return 0
  const most = third < SMALL ? SMALL : Number.MAX_SAFE_INTEGER
  return Math.min(FOR_EVER - 1, Math.floor((most - 1 - third) / by))
}

/**
 * The same for a text, which grows when the numerals in it do; as long as none needs another digit.
 *
 * A leap must not guess: whatever else changes in a text is not steady.
 */
export function steadyText(first: string, second: string, third: string): number {
  if (first.length !== third.length || second.length !== third.length) return 0
  const words = third.replace(NUMERALS, '')
  if (first.replace(NUMERALS, '') !== words || second.replace(NUMERALS, '') !== words) return 0
  let times = FOR_EVER
  for (const { 0: numeral, index } of third.matchAll(NUMERALS)) {
    const end = index + numeral.length
    const [one, two] = [first.slice(index, end), second.slice(index, end)]
    if (one === numeral && two === numeral) continue
    if (one.startsWith('0') || two.startsWith('0')) return 0
    const room = Math.floor(
      (10 ** numeral.length - 1 - Number(numeral)) / (Number(numeral) - Number(two)),
    )
    times = Math.min(times, steadyNumber(Number(one), Number(two), Number(numeral)), room)
  }
  return times
}

/**
 * How a steady value goes on: what it is after more times. Made once for many times.
 *
 * @param before The value one time before `now`; immutable numbers, texts, lists and plain objects.
 */
export function courseOf<T>(before: T, now: T): (times: number) => T
export function courseOf(before: unknown, now: unknown): (times: number) => unknown {
  if (before === now) return () => now
  if (typeof now === 'number') {
    const by = now - (before as number)
    return (times) => now + by * times
  }
  if (typeof now === 'string') return courseOfText(before as string, now)
  const changing = Object.keys(now as Fields).flatMap((name) => {
    const [was, is] = [(before as Fields)[name], (now as Fields)[name]]
    return was === is ? [] : [{ name, course: courseOf(was, is) }]
  })
  return (times) => {
    const next = (Array.isArray(now) ? [...now] : { ...(now as Fields) }) as Fields
    for (const { name, course } of changing) next[name] = course(times)
    return next
  }
}

interface Fields {
  [name: string]: unknown
}

function courseOfText(before: string, now: string): (times: number) => string {
  const pieces: { readonly words: string; readonly numeral: number; readonly by: number }[] = []
  let end = 0
  for (const { 0: numeral, index } of now.matchAll(NUMERALS)) {
    const was = before.slice(index, index + numeral.length)
    if (was === numeral) continue
    const by = Number(numeral) - Number(was)
    pieces.push({ words: now.slice(end, index), numeral: Number(numeral), by })
    end = index + numeral.length
  }
  const rest = now.slice(end)
  return (times) => {
    let text = ''
    for (const { words, numeral, by } of pieces) text += words + String(numeral + by * times)
    return text + rest
  }
}

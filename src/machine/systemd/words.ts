import { type Micros, NEVER, seconds } from '../../base/time.ts'

/**
 * A run of characters of a word: in double quotes, in single ones, or in none; or the blanks between
 * two words. The last group of a quoted run is empty where the text ends before the quote does.
 */
const RUN =
  /"((?:\\.|\\$|[^"\\])*)("|$)|'((?:\\.|\\$|[^'\\])*)('|$)|((?:\\.|\\$|[^\s"'\\])+)|(\s+)/gs

/** What a backslash and the character behind it stand for. */
type Unescape = (pair: string, next: string) => string

const readEscape: Unescape = (pair, next) => ESCAPES.get(next) ?? pair

/**
 * Splits a setting into words at blanks; quotes may open and close inside a word, and are removed.
 * Undefined when one is left open.
 *
 * Source: systemd 252 (run), basic/extract-word.c.
 */
export function splitWords(text: string): string[] | undefined {
  return readWords(text, readEscape, false)
}

/**
 * The words with a backslash that means nothing before what follows it; empty when a quote is left
 * open.
 */
export function wordsWithUnknownEscapes(text: string): string[] {
  // No setting holds the character that marks them.
  const mark: Unescape = (pair, next) =>
    (/[abfnrstv\\"'xuU0-7]/.test(next) ? '' : '\0') + readEscape(pair, next)
  const words = readWords(text, mark, false) ?? []
  return words.filter((word) => word.includes('\0')).map((word) => word.replaceAll('\0', ''))
}

function readWords(text: string, read: Unescape, allowsOpenQuote: boolean): string[] | undefined {
  const words: string[] = []
  let word: string | undefined
  for (const [, double, doubleEnd, single, singleEnd, bare, whitespace] of text.matchAll(RUN)) {
    if (whitespace !== undefined) {
      if (word !== undefined) words.push(word)
      word = undefined
      continue
    }
    if ((doubleEnd === '' || singleEnd === '') && !allowsOpenQuote) return undefined
    word = (word ?? '') + (double ?? single ?? bare ?? '').replace(/\\(.?)/gs, read)
  }
  return word === undefined ? words : [...words, word]
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['t', '\t'],
  ['r', '\r'],
  ['s', ' '],
  ['\\', '\\'],
  ['"', '"'],
  ["'", "'"],
])

/**
 * A word of a command with its variables, as zero or more words. A word that begins with a single `$`
 * is the name of a variable as a whole, and its value is split at blanks; `${NAME}` anywhere is one
 * exact value; `$$` is a dollar sign. What no variable has for a name is empty.
 *
 * Source: systemd 252 (run), basic/env-util.c, replace_env_argv.
 */
export function expandWord(word: string, environment: ReadonlyMap<string, string>): string[] {
  if (/^\$(?![{$])/.test(word)) {
    return readWords(environment.get(word.slice(1)) ?? '', (_, next) => next, true) ?? []
  }
  return [
    word.replace(/\$\$|\$\{([^}]*)\}/g, (found, name: string | undefined) => {
      if (name === undefined) return '$'
      return /^\w*:[-+]/.test(name) ? found : (environment.get(name) ?? '')
    }),
  ]
}

/** Units of time, longest names first where one begins another. */
const TIME_UNITS: readonly (readonly [RegExp, Micros])[] = [
  [/^(us|usec)$/, 1],
  [/^(ms|msec)$/, 1000],
  [/^(s|sec|seconds?)?$/, seconds(1)],
  [/^(m|min|minutes?)$/, seconds(60)],
  [/^(h|hr|hours?)$/, seconds(3600)],
  [/^(d|days?)$/, seconds(86_400)],
  [/^(w|weeks?)$/, seconds(604_800)],
]

/** A time span as systemd writes it: "10s", "10", "1min 30s", "infinity"; undefined when it is none. */
export function parseTimeSpan(text: string): Micros | undefined {
  const clean = text.trim()
  if (clean === 'infinity') return NEVER
  if (!/^((\d+\.?\d*|\.\d+)\s*[a-z]*\s*)+$/.test(clean)) return undefined
  let total = 0
  for (const [, number, unit = ''] of clean.matchAll(/(\d+\.?\d*|\.\d+)\s*([a-z]*)/g)) {
    const scale = TIME_UNITS.find(([name]) => name.test(unit))?.[1]
    if (scale === undefined) return undefined
    total += Math.round(Number(number) * scale)
  }
  return total
}

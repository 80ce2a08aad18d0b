import { type Micros, NEVER, seconds } from '../../base/time.ts'

/**
 * Matches one token: a double-quoted, single-quoted or unquoted part of a word, or whitespace. The
 * group for a closing quote is empty if the text ends first.
 */
const RUN =
  /"((?:\\.|\\$|[^"\\])*)("|$)|'((?:\\.|\\$|[^'\\])*)('|$)|((?:\\.|\\$|[^\s"'\\])+)|(\s+)/gs

/** Returns the replacement for a backslash and what it escapes. */
type Unescape = (pair: string, next: string) => string

/** A backslash, and the character or the numeric code after it. */
const ESCAPE = /\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[0-3][0-7]{2}|.?)/gs

function readEscape(pair: string, next: string): string {
  if (next.length < 2) return ESCAPES.get(next) ?? pair
  const code = /^\d/.test(next) ? Number.parseInt(next, 8) : Number.parseInt(next.slice(1), 16)
  return code === 0 ? pair : String.fromCharCode(code)
}

/**
 * Splits a value at whitespace and removes quotes, which may start or end inside a word. Returns
 * undefined if a quote is not closed.
 *
 * Source: systemd 252, systemd.syntax(7), "Quoting".
 */
export function splitWords(text: string): string[] | undefined {
  return readWords(text, readEscape, false)
}

/** Returns the words that contain an invalid escape sequence; none if a quote is not closed. */
export function wordsWithUnknownEscapes(text: string): string[] {
  // NUL cannot occur in a setting, so it serves as the marker.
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
    word = (word ?? '') + (double ?? single ?? bare ?? '').replace(ESCAPE, read)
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
 * Expands the variables in one word of a command line. If the word starts with a single `$`, all
 * the rest is a variable name, and the value is split into zero or more words. `${NAME}` is
 * substituted anywhere without splitting, and `$$` is a dollar sign. Unset variables are empty.
 *
 * Source: systemd 252, systemd.service(5), "Command lines".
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

const TIME_UNITS: readonly (readonly [RegExp, Micros])[] = [
  [/^(us|usec)$/, 1],
  [/^(ms|msec)$/, 1000],
  [/^(s|sec|seconds?)?$/, seconds(1)],
  [/^(m|min|minutes?)$/, seconds(60)],
  [/^(h|hr|hours?)$/, seconds(3600)],
  [/^(d|days?)$/, seconds(86_400)],
  [/^(w|weeks?)$/, seconds(604_800)],
]

/** A number and its optional unit. Sticky, so that matching stops at the first invalid character. */
const TIME_SPAN_TERM = /(\d+\.?\d*|\.\d+)\s*([a-z]*)\s*/gy

/**
 * Parses a systemd.time(7) span such as "10", "1min 30s" or "infinity"; undefined if it is invalid.
 */
export function parseTimeSpan(text: string): Micros | undefined {
  const clean = text.trim()
  if (clean === 'infinity') return NEVER
  const terms = [...clean.matchAll(TIME_SPAN_TERM)]
  if (clean === '' || terms.map(([term]) => term).join('') !== clean) return undefined
  let total = 0
  for (const [, number, unit = ''] of terms) {
    const scale = TIME_UNITS.find(([name]) => name.test(unit))?.[1]
    if (scale === undefined) return undefined
    total += Math.round(Number(number) * scale)
  }
  return total
}

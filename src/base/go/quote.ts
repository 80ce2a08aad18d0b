// `base/go` reproduces the behaviour of the Go libraries that the simulated programs use, so that
// they accept the same input and print the same errors as the real ones.
//
// From the standard library: strconv (this file and number.ts), time (duration.ts), net/url, path,
// encoding/json (json-syntax.ts), gzip and Base64. The `yaml-*` files imitate go-yaml; start with
// yaml-parse.ts. Error strings are upstream's and must not be reworded.

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['"', '\\"'],
  ['\\', '\\\\'],
  ['\x07', '\\a'],
  ['\b', '\\b'],
  ['\f', '\\f'],
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  ['\v', '\\v'],
])

const PRINTABLE = /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u

/**
 * Quotes a string like Go's `%q`. Quotes, backslashes and non-printable characters are escaped
 * (`\n`, `\x00`, `\u00a0`); printable Unicode is kept.
 *
 * Source: Go, strconv/quote.go, Quote.
 */
export function goQuote(text: string): string {
  let quoted = ''
  for (const character of text) quoted += ESCAPES.get(character) ?? quoteRune(character)
  return `"${quoted}"`
}

function quoteRune(character: string): string {
  const code = character.codePointAt(0) ?? 0
  if (code >= 0xd800 && code < 0xe000) return '\\ufffd'
  if (PRINTABLE.test(character)) return character
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, '0')}`
  if (code < 0x10000) return `\\u${code.toString(16).padStart(4, '0')}`
  return `\\U${code.toString(16).padStart(8, '0')}`
}

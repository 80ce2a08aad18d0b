import { isJsonObject, type JsonObject } from '../json.ts'
import { goQuote } from './quote.ts'

const UNEXPECTED_END = 'unexpected end of JSON input'

/** Source: Go 1.19, encoding/json/scanner.go, maxNestingDepth. */
export const MAX_DEPTH = 10_000

/** The offset at which scanning continues, or an error message. */
type ScanResult = number | string

/**
 * Returns Go's error message for invalid JSON; undefined if the text is valid.
 *
 * Source: Go 1.19, encoding/json/scanner.go, checkValid.
 */
export function validateGoJson(text: string): string | undefined {
  const end = readValue(text, skipWhitespace(text, 0))
  if (typeof end === 'string') return end
  const rest = skipWhitespace(text, end)
  return rest < text.length ? errorAt(text, rest, 'after top-level value') : undefined
}

/** Returns the offset of the syntax error in invalid JSON; the text's length if it is truncated. */
export function findJsonErrorOffset(text: string): number {
  // Binary search for the longest prefix that is valid or merely incomplete.
  let valid = 0
  let invalid = text.length + 1
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >> 1
    const message = validateGoJson(text.slice(0, middle))
    if (message === undefined || message === UNEXPECTED_END) valid = middle
    else invalid = middle
  }
  return valid
}

export type JsonObjectResult =
  | { readonly kind: 'object'; readonly fields: JsonObject }
  | { readonly kind: 'failed'; readonly message: string }

/**
 * Decodes the first value of a JSON stream as an object and ignores the rest. `null` decodes as an
 * empty object.
 *
 * @param type The name of the Go target type, for error messages.
 *
 * Source: Go 1.19, encoding/json/stream.go, Decode.
 */
export function decodeFirstJsonObject(text: string, type: string): JsonObjectResult {
  const found = nextJsonValue(text, 0)
  if (found.kind === 'end') return failed('EOF')
  if (found.kind === 'failed') return found
  const value: unknown = JSON.parse(text.slice(found.from, found.to))
  if (value === null) return { kind: 'object', fields: {} }
  if (isJsonObject(value) && !Array.isArray(value)) return { kind: 'object', fields: value }
  const kind = typeof value === 'boolean' ? 'bool' : Array.isArray(value) ? 'array' : typeof value
  return failed(`json: cannot unmarshal ${kind} into Go value of type ${type}`)
}

/** The offsets of the next value in a JSON stream, or Go's error message. */
export type JsonValueResult =
  | { readonly kind: 'value'; readonly from: number; readonly to: number }
  /** Only whitespace remains. */
  | { readonly kind: 'end' }
  | { readonly kind: 'failed'; readonly message: string }

/**
 * Finds the next value of a JSON stream at or after `offset`.
 *
 * Source: Go 1.19, encoding/json/stream.go.
 */
export function nextJsonValue(text: string, offset: number): JsonValueResult {
  const from = skipWhitespace(text, offset)
  if (from === text.length) return { kind: 'end' }
  const to = readValue(text, from)
  if (typeof to === 'number') return { kind: 'value', from, to }
  // If appending a character changes the error, the input is truncated.
  const isTruncated = to === UNEXPECTED_END || readValue(`${text}!`, from) !== to
  return failed(isTruncated ? 'unexpected EOF' : to)
}

const failed = (message: string) => ({ kind: 'failed', message }) as const

function skipWhitespace(text: string, from: number): number {
  let offset = from
  while (' \t\r\n'.includes(text.charAt(offset)) && offset < text.length) offset += 1
  return offset
}

/** Formats an error between tokens, where the end of the input is reported as such. */
function errorAt(text: string, offset: number, context: string): string {
  return offset < text.length ? errorInToken(text, offset, context) : UNEXPECTED_END
}

/** Formats an error within a token, where Go's scanner treats the end of the input as a space. */
function errorInToken(text: string, offset: number, context: string): string {
  const character = text.charAt(offset) || ' '
  return `invalid character ${quoteCharacter(character)} ${context}`
}

/** Returns the first byte of a character's UTF-8 encoding. */
function firstUtf8Byte(character: string): string {
  const code = character.charCodeAt(0)
  if (code < 0x800) return String.fromCharCode(0xc0 | (code >> 6))
  const isSurrogate = code >= 0xd800 && code < 0xe000
  return String.fromCharCode(isSurrogate ? 0xf0 : 0xe0 | (code >> 12))
}

function quoteCharacter(character: string): string {
  if (character === "'") return "'\\''"
  if (character === '"') return `'"'`
  // Go scans bytes, so it reports only the first byte of a multi-byte character.
  const byte = character > '\x7f' ? firstUtf8Byte(character) : character
  return `'${goQuote(byte).slice(1, -1)}'`
}

/** Iterative, because the nesting that Go allows would overflow the JavaScript stack. */
function readValue(text: string, start: number): ScanResult {
  // The closing bracket of each open object or array, innermost last.
  const closers: string[] = []
  let offset: ScanResult = start
  while (typeof offset === 'number') {
    const closer = CLOSERS.get(text.charAt(offset))
    if (closer === undefined) {
      const end = readScalar(text, offset)
      if (typeof end === 'string' || closers.length === 0) return end
      offset = skipWhitespace(text, end)
    } else {
      if (closers.length === MAX_DEPTH) return errorAt(text, offset, 'exceeded max depth')
      closers.push(closer)
      offset = skipWhitespace(text, offset + 1)
      if (text.charAt(offset) !== closer) {
        if (closer === '}') offset = readKey(text, offset)
        continue
      }
    }
    while (text.charAt(offset) === closers.at(-1)) {
      closers.pop()
      if (closers.length === 0) return offset + 1
      offset = skipWhitespace(text, offset + 1)
    }
    offset = readSeparator(text, offset, closers.at(-1) === '}')
  }
  return offset
}

const CLOSERS: ReadonlyMap<string, string> = new Map([
  ['{', '}'],
  ['[', ']'],
])

/** Reads a comma and, in an object, the next key. Returns the offset of the next value. */
function readSeparator(text: string, start: number, isInObject: boolean): ScanResult {
  if (text.charAt(start) !== ',') {
    return errorAt(text, start, isInObject ? 'after object key:value pair' : 'after array element')
  }
  const next = skipWhitespace(text, start + 1)
  return isInObject ? readKey(text, next) : next
}

/** Reads an object key and its colon. Returns the offset of the value. */
function readKey(text: string, start: number): ScanResult {
  if (text.charAt(start) !== '"') {
    return errorAt(text, start, 'looking for beginning of object key string')
  }
  const end = readString(text, start)
  if (typeof end === 'string') return end
  const colon = skipWhitespace(text, end)
  if (text.charAt(colon) !== ':') return errorAt(text, colon, 'after object key')
  return skipWhitespace(text, colon + 1)
}

function readScalar(text: string, offset: number): ScanResult {
  const first = text.charAt(offset)
  switch (first) {
    case '"':
      return readString(text, offset)
    case 't':
      return readLiteral(text, offset, 'true')
    case 'f':
      return readLiteral(text, offset, 'false')
    case 'n':
      return readLiteral(text, offset, 'null')
    default:
      if (first === '-' || isDigit(first)) return readNumber(text, offset)
      return errorAt(text, offset, 'looking for beginning of value')
  }
}

function readLiteral(text: string, start: number, literal: string): ScanResult {
  for (let offset = 1; offset < literal.length; offset += 1) {
    const expected = literal.charAt(offset)
    if (text.charAt(start + offset) === expected) continue
    return errorInToken(text, start + offset, `in literal ${literal} (expecting '${expected}')`)
  }
  return start + literal.length
}

function readString(text: string, start: number): ScanResult {
  let offset = start + 1
  while (offset < text.length) {
    const character = text.charAt(offset)
    if (character === '"') return offset + 1
    if (character < ' ') return errorAt(text, offset, 'in string literal')
    if (character === '\\') {
      const end = readEscape(text, offset + 1)
      if (typeof end === 'string') return end
      offset = end
    } else offset += 1
  }
  return UNEXPECTED_END
}

function readEscape(text: string, offset: number): ScanResult {
  const character = text.charAt(offset)
  if (character !== '' && '"\\/bfnrt'.includes(character)) return offset + 1
  if (character !== 'u') return errorInToken(text, offset, 'in string escape code')
  for (let digit = 1; digit <= 4; digit += 1) {
    if (/^[0-9a-fA-F]$/.test(text.charAt(offset + digit))) continue
    return errorInToken(text, offset + digit, 'in \\u hexadecimal character escape')
  }
  return offset + 5
}

function readNumber(text: string, start: number): ScanResult {
  let offset = text.charAt(start) === '-' ? start + 1 : start
  if (!isDigit(text.charAt(offset))) return errorInToken(text, offset, 'in numeric literal')
  // A leading zero ends the integer part.
  offset = text.charAt(offset) === '0' ? offset + 1 : skipDigits(text, offset)
  if (text.charAt(offset) === '.') {
    offset += 1
    if (!isDigit(text.charAt(offset))) {
      return errorInToken(text, offset, 'after decimal point in numeric literal')
    }
    offset = skipDigits(text, offset)
  }
  if (text.charAt(offset) !== 'e' && text.charAt(offset) !== 'E') return offset
  offset += 1
  if (text.charAt(offset) === '+' || text.charAt(offset) === '-') offset += 1
  if (isDigit(text.charAt(offset))) return skipDigits(text, offset)
  return errorInToken(text, offset, 'in exponent of numeric literal')
}

function skipDigits(text: string, from: number): number {
  let offset = from
  while (isDigit(text.charAt(offset))) offset += 1
  return offset
}

const isDigit = (character: string): boolean => character >= '0' && character <= '9'

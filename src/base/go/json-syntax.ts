import { type Fields, isFields } from '../json.ts'
import { goQuote } from './quote.ts'

/** Said of a text that ends too soon. */
const END = 'unexpected end of JSON input'

/** Deepest nesting that is read. Source: Go 1.19, encoding/json/scanner.go, maxNestingDepth. */
const MAX_DEPTH = 10_000

/** Where reading stands: a place in the text, or what is wrong there. */
type Reading = number | string

/**
 * Says what is wrong with a text that is no JSON, in Go's words; undefined when it is JSON.
 *
 * Source: Go 1.19, encoding/json/scanner.go, checkValid.
 */
export function jsonComplaint(text: string): string | undefined {
  const end = readValue(text, skipBlanks(text, 0))
  if (typeof end === 'string') return end
  const rest = skipBlanks(text, end)
  return rest < text.length ? wrongAt(text, rest, 'after top-level value') : undefined
}

/**
 * The position of the character that `jsonComplaint` is about: the end of a text that ends too soon.
 *
 * @param text A text that is no JSON.
 */
export function complaintPosition(text: string): number {
  // Up to that character the text is only unfinished.
  let fine = 0
  let wrong = text.length + 1
  while (wrong - fine > 1) {
    const middle = (fine + wrong) >> 1
    const complaint = jsonComplaint(text.slice(0, middle))
    if (complaint === undefined || complaint === END) fine = middle
    else wrong = middle
  }
  return fine
}

/** What the beginning of a stream says, or why Go's decoder refuses it. */
export type FirstObject =
  | { readonly kind: 'object'; readonly fields: Fields }
  | { readonly kind: 'refused'; readonly complaint: string }

/**
 * The object that a stream begins with; without members for `null`. What follows it does not count.
 *
 * @param type Go's name of what it is read into.
 *
 * Source: Go 1.19, encoding/json/stream.go, Decode.
 */
export function readFirstObject(text: string, type: string): FirstObject {
  const found = nextJsonValue(text, 0)
  if (found.kind === 'end') return refused('EOF')
  if (found.kind === 'refused') return found
  const value: unknown = JSON.parse(text.slice(found.from, found.to))
  if (value === null) return { kind: 'object', fields: {} }
  if (isFields(value) && !Array.isArray(value)) return { kind: 'object', fields: value }
  const kind = typeof value === 'boolean' ? 'bool' : Array.isArray(value) ? 'array' : typeof value
  return refused(`json: cannot unmarshal ${kind} into Go value of type ${type}`)
}

/** Where the next value of a stream stands, or why Go's decoder refuses it. */
export type NextValue =
  | { readonly kind: 'value'; readonly from: number; readonly to: number }
  /** Only blanks are left. */
  | { readonly kind: 'end' }
  | { readonly kind: 'refused'; readonly complaint: string }

/** Finds the next value of a stream from a place on. Source: Go 1.19, encoding/json/stream.go. */
export function nextJsonValue(text: string, place: number): NextValue {
  const from = skipBlanks(text, place)
  if (from === text.length) return { kind: 'end' }
  const to = readValue(text, from)
  if (typeof to === 'number') return { kind: 'value', from, to }
  // A complaint that another character would change is about the end of the text.
  const isOpen = to === END || readValue(`${text}!`, from) !== to
  return refused(isOpen ? 'unexpected EOF' : to)
}

const refused = (complaint: string) => ({ kind: 'refused', complaint }) as const

function skipBlanks(text: string, from: number): number {
  let place = from
  while (' \t\r\n'.includes(text.charAt(place)) && place < text.length) place += 1
  return place
}

/** Blanks may stand there, and so may the end: it is told as such. */
function wrongAt(text: string, place: number, where: string): string {
  return place < text.length ? wrongInside(text, place, where) : END
}

/** Inside a word or number the end of the text is taken for a blank, as Go's scanner does. */
function wrongInside(text: string, place: number, where: string): string {
  const character = text.charAt(place) || ' '
  return `invalid character ${quoteCharacter(character)} ${where}`
}

/** The first byte of a character in UTF-8, as a character. */
function firstByteOf(character: string): string {
  const code = character.charCodeAt(0)
  if (code < 0x800) return String.fromCharCode(0xc0 | (code >> 6))
  const isHalf = code >= 0xd800 && code < 0xe000
  return String.fromCharCode(isHalf ? 0xf0 : 0xe0 | (code >> 12))
}

function quoteCharacter(character: string): string {
  if (character === "'") return "'\\''"
  if (character === '"') return `'"'`
  // Go looks at single bytes, and takes the first one of a character for a character of its own.
  const byte = character > '\x7f' ? firstByteOf(character) : character
  return `'${goQuote(byte).slice(1, -1)}'`
}

/** Iterative, because the nesting that Go allows would overflow the JavaScript stack. */
function readValue(text: string, start: number): Reading {
  // The closing bracket of each open object or array, innermost last.
  const closers: string[] = []
  let offset: Reading = start
  while (typeof offset === 'number') {
    const closer = CLOSERS.get(text.charAt(offset))
    if (closer === undefined) {
      const end = readScalar(text, offset)
      if (typeof end === 'string' || closers.length === 0) return end
      offset = skipBlanks(text, end)
    } else {
      if (closers.length === MAX_DEPTH) return wrongAt(text, offset, 'exceeded max depth')
      closers.push(closer)
      offset = skipBlanks(text, offset + 1)
      if (text.charAt(offset) !== closer) {
        if (closer === '}') offset = readKey(text, offset)
        continue
      }
    }
    while (text.charAt(offset) === closers.at(-1)) {
      closers.pop()
      if (closers.length === 0) return offset + 1
      offset = skipBlanks(text, offset + 1)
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
function readSeparator(text: string, start: number, isInObject: boolean): Reading {
  if (text.charAt(start) !== ',') {
    return wrongAt(text, start, isInObject ? 'after object key:value pair' : 'after array element')
  }
  const next = skipBlanks(text, start + 1)
  return isInObject ? readKey(text, next) : next
}

/** Reads an object key and its colon. Returns the offset of the value. */
function readKey(text: string, start: number): Reading {
  if (text.charAt(start) !== '"') {
    return wrongAt(text, start, 'looking for beginning of object key string')
  }
  const end = readString(text, start)
  if (typeof end === 'string') return end
  const colon = skipBlanks(text, end)
  if (text.charAt(colon) !== ':') return wrongAt(text, colon, 'after object key')
  return skipBlanks(text, colon + 1)
}

function readScalar(text: string, place: number): Reading {
  const first = text.charAt(place)
  switch (first) {
    case '"':
      return readString(text, place)
    case 't':
      return readLiteral(text, place, 'true')
    case 'f':
      return readLiteral(text, place, 'false')
    case 'n':
      return readLiteral(text, place, 'null')
    default:
      if (first === '-' || isDigit(first)) return readNumber(text, place)
      return wrongAt(text, place, 'looking for beginning of value')
  }
}

function readLiteral(text: string, start: number, literal: string): Reading {
  for (let offset = 1; offset < literal.length; offset += 1) {
    const expected = literal.charAt(offset)
    if (text.charAt(start + offset) === expected) continue
    return wrongInside(text, start + offset, `in literal ${literal} (expecting '${expected}')`)
  }
  return start + literal.length
}

function readString(text: string, start: number): Reading {
  let place = start + 1
  while (place < text.length) {
    const character = text.charAt(place)
    if (character === '"') return place + 1
    if (character < ' ') return wrongAt(text, place, 'in string literal')
    if (character === '\\') {
      const end = readEscape(text, place + 1)
      if (typeof end === 'string') return end
      place = end
    } else place += 1
  }
  return END
}

function readEscape(text: string, place: number): Reading {
  const character = text.charAt(place)
  if (character !== '' && '"\\/bfnrt'.includes(character)) return place + 1
  if (character !== 'u') return wrongInside(text, place, 'in string escape code')
  for (let offset = 1; offset <= 4; offset += 1) {
    if (/^[0-9a-fA-F]$/.test(text.charAt(place + offset))) continue
    return wrongInside(text, place + offset, 'in \\u hexadecimal character escape')
  }
  return place + 5
}

function readNumber(text: string, start: number): Reading {
  let place = text.charAt(start) === '-' ? start + 1 : start
  if (!isDigit(text.charAt(place))) return wrongInside(text, place, 'in numeric literal')
  // A leading zero ends the whole part.
  place = text.charAt(place) === '0' ? place + 1 : skipDigits(text, place)
  if (text.charAt(place) === '.') {
    place += 1
    if (!isDigit(text.charAt(place))) {
      return wrongInside(text, place, 'after decimal point in numeric literal')
    }
    place = skipDigits(text, place)
  }
  if (text.charAt(place) !== 'e' && text.charAt(place) !== 'E') return place
  place += 1
  if (text.charAt(place) === '+' || text.charAt(place) === '-') place += 1
  if (isDigit(text.charAt(place))) return skipDigits(text, place)
  return wrongInside(text, place, 'in exponent of numeric literal')
}

function skipDigits(text: string, from: number): number {
  let place = from
  while (isDigit(text.charAt(place))) place += 1
  return place
}

const isDigit = (character: string): boolean => character >= '0' && character <= '9'

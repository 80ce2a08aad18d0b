import { loneByte } from '../text/utf8.ts'
import { LibyamlStop, type Mark } from './libyaml-error.ts'

const BREAKS = new Set(['\n', '\r', '\u0085', '\u2028', '\u2029'])
/** The library looks no further than this. */
const BEFORE_COMMENT = /[ \t\n\r\u0085\u2028\u2029]{1,511}#/y

/** Walks over a text character by character and counts lines as YAML 1.1 does. */
export class LibyamlReader {
  readonly text: string
  index = 0
  line = 0
  column = 0

  private readonly problem: string | undefined

  constructor(text: string) {
    const input = readableInput(text)
    this.text = input.text
    this.problem = input.problem
    // A byte order mark tells the encoding, and is no character of the first line.
    if (this.text.startsWith('\ufeff')) this.index = 1
  }

  mark(): Mark {
    return { index: this.index, line: this.line, column: this.column }
  }

  /** The character at a distance; empty at the end of the text. */
  at(distance = 0): string {
    const character = this.text.charAt(this.index + distance)
    if (character === '') this.reachEnd()
    return character
  }

  isEnd(distance = 0): boolean {
    if (this.index + distance < this.text.length) return false
    this.reachEnd()
    return true
  }

  /** What cannot be read is no end. Its failure carries no place. */
  private reachEnd(): void {
    if (this.problem !== undefined) throw new LibyamlStop(this.problem, undefined)
  }

  isBreak(distance = 0): boolean {
    return BREAKS.has(this.at(distance))
  }

  isBlank(distance = 0): boolean {
    const character = this.at(distance)
    return character === ' ' || character === '\t'
  }

  isBreakOrEnd(distance = 0): boolean {
    return this.isEnd(distance) || this.isBreak(distance)
  }

  isSpace(distance = 0): boolean {
    return this.isBlank(distance) || this.isBreakOrEnd(distance)
  }

  /** True at `---` or `...` at the begin of a line. */
  isDocumentMark(): boolean {
    if (this.column !== 0 || !this.isSpace(3)) return false
    const three = this.text.slice(this.index, this.index + 3)
    return three === '---' || three === '...'
  }

  /** True when nothing but white space stands before the next comment. */
  isBeforeComment(): boolean {
    BEFORE_COMMENT.lastIndex = this.index
    return BEFORE_COMMENT.test(this.text)
  }

  /** Takes characters that are no line ends. */
  take(count = 1): string {
    const taken = this.text.slice(this.index, this.index + count)
    this.index += taken.length
    this.column += taken.length
    // The second half of a character that takes two.
    if (count === 1 && taken >= '\udc00' && taken < '\ue000') this.column -= 1
    return taken
  }

  /** Takes a line end and gives it as a value has it: a line feed, or one of Unicode's own two. */
  takeBreak(): string {
    const first = this.at()
    if (!BREAKS.has(first)) return ''
    this.index += first === '\r' && this.at(1) === '\n' ? 2 : 1
    this.line += 1
    this.column = 0
    return first === '\u2028' || first === '\u2029' ? first : '\n'
  }

  fail(problem: string, context?: Mark): never {
    throw new LibyamlStop(problem, this.mark(), context)
  }
}

/** What the library can read of a text, and why it stops there. */
interface LibyamlInput {
  /** The text, as far as it is read without complaint. */
  readonly text: string
  /** What is wrong with the character that ends it; undefined when all of the text can be read. */
  readonly problem: string | undefined
}

/** The library reads and checks this many bytes at a time, before it looks at any of them. */
const CHUNK_BYTES = 512
const REFUSED = /[^\t\n\r -~\u0085\u00a0-\ud7ff\ue000-\ufffc\u{10000}-\u{10ffff}]/u

/**
 * Finds the first character that no document may hold. All of its chunk goes unread, so that a mistake
 * before it is told only when it stands in an earlier one.
 *
 * Source: libyaml 0.1.4, reader.c, yaml_parser_update_buffer.
 */
function readableInput(text: string): LibyamlInput {
  const refused = text.search(REFUSED)
  if (refused === -1) return { text, problem: undefined }
  return { text: text.slice(0, chunkStart(text, refused)), problem: problemAt(text, refused) }
}

function chunkStart(text: string, end: number): number {
  let start = 0
  let size = 0
  for (let at = 0; at <= end; ) {
    const code = text.codePointAt(at) ?? 0
    const width = widthOf(code)
    if (size + width > CHUNK_BYTES) {
      start = at
      size = 0
    }
    size += width
    at += code > 0xffff ? 2 : 1
  }
  return start
}

function widthOf(code: number): number {
  if (code < 0x80 || (code >= 0xdc80 && code <= 0xdcff)) return 1
  if (code < 0x800) return 2
  return code < 0x10000 ? 3 : 4
}

/** An accented letter in Latin-1: what a replacement character most likely was. */
const LIKELY_BYTE = 0xe9

function problemAt(text: string, at: number): string {
  const lead = text.charAt(at) === '\ufffd' ? LIKELY_BYTE : loneByte(text, at)
  if (lead === undefined) return 'control characters are not allowed'
  if (lead < 0xc0 || lead >= 0xf8) return 'invalid leading UTF-8 octet'
  const trailing = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3
  if (bytesAfter(text, at) < trailing) return 'incomplete UTF-8 octet sequence'
  for (let next = at + 1; next <= at + trailing; next += 1) {
    if ((loneByte(text, next) ?? 0xff) >= 0xc0) return 'invalid trailing UTF-8 octet'
  }
  const isTooLong = lead < 0xc2 || lead === 0xe0 || lead === 0xf0
  return isTooLong ? 'invalid length of a UTF-8 sequence' : 'invalid Unicode character'
}

/** How many bytes follow a character, as far as that matters. */
function bytesAfter(text: string, at: number): number {
  return [...text.slice(at + 1, at + 4)].reduce(
    (sum, one) => sum + widthOf(one.codePointAt(0) ?? 0),
    0,
  )
}

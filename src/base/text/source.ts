// Source locations and code frames for errors in user input.
//
// `base/text` handles text that users write or read. yaml.ts parses scenario files into a tree with
// locations, and the other `yaml-*` files turn parser errors into an `Issue` with a hint.
// suggest.ts provides "Did you mean" candidates; the remaining files format durations, times and
// names. YAML that simulated programs read is parsed in `base/go` instead.

import type { Issue, Severity } from '../errors.ts'
import { memoizeLast } from '../memoize.ts'
import { partitionPoint } from '../sorted.ts'
import { escapedByteAt } from './utf8.ts'

/** The contents of a user's file, indexed by line. */
export interface SourceText {
  /** The file name as the user gave it, such as "stale.yaml". */
  readonly file: string
  readonly text: string
  /** Offset of the first character of each line, ascending; never empty. */
  readonly lineStarts: readonly number[]
}

/** A line and column, as shown by editors. */
export interface SourceLocation {
  /** Counted from 1. */
  readonly line: number
  /** Counted from 1, in UTF-16 units. */
  readonly column: number
}

export interface CodeFrameOptions extends SourceLocation {
  /** Maximum width of the code frame in columns; at least 40. Default: 80. */
  readonly width?: number
  /** Printed after the caret. */
  readonly note?: string
}

/** An issue without its location. */
export interface IssueText extends Pick<Issue, 'code' | 'data' | 'message' | 'hint'> {
  /** Default: `error`. */
  readonly severity?: Severity
  /** Printed after the caret of the code frame. */
  readonly note?: string
}

const LINE_FEED = 10
const DEFAULT_WIDTH = 80
const MIN_WIDTH = 40
const ELLIPSIS = '...'

/** Indexes the lines of a text. An empty text has one empty line. */
export function createSourceText(file: string, text: string): SourceText {
  const lineStarts = [0]
  for (let offset = 0; offset < text.length; offset += 1) {
    if (text.charCodeAt(offset) === LINE_FEED) lineStarts.push(offset + 1)
  }
  return { file, text, lineStarts }
}

/** Converts an offset, clamped to the text, to a line and column. */
export function locationAt(source: SourceText, offset: number): SourceLocation {
  const clamped = Math.max(0, Math.min(offset, source.text.length))
  const line = partitionPoint(source.lineStarts, (start) => start <= clamped)
  return { line, column: clamped - (source.lineStarts[line - 1] ?? 0) + 1 }
}

/** Returns a line without its LF or CRLF; empty past the last line. */
export function lineText(source: SourceText, line: number): string {
  const start = source.lineStarts[line - 1]
  if (start === undefined) return ''
  const next = source.lineStarts[line]
  const text = source.text.slice(start, next === undefined ? source.text.length : next - 1)
  return text.endsWith('\r') ? text.slice(0, -1) : text
}

/** Counts lines. A trailing newline does not start another line. */
export function lineCount(source: SourceText): number {
  const last = source.lineStarts[source.lineStarts.length - 1] ?? 0
  return last === source.text.length && last > 0
    ? source.lineStarts.length - 1
    : source.lineStarts.length
}

/**
 * Formats a plain-text code frame: the previous line, the line itself and a caret under the column.
 * Tabs, control characters and invisible characters are escaped (`\t`, `\x00`, `\u00a0`), and long
 * lines are truncated around the column. The result has no trailing newline.
 */
export function formatCodeFrame(source: SourceText, options: CodeFrameOptions): string {
  const { line, column, note } = options
  const width = Math.max(MIN_WIDTH, options.width ?? DEFAULT_WIDTH)
  const gutter = Math.max(4, String(line).length + 1)
  const room = width - gutter - 3
  const { text, starts } = escapeLine(lineText(source, line))
  const cut = truncateAroundCaret({ text, caret: starts[column - 1] ?? text.length }, room)
  const rows: string[] = []
  if (line > 1)
    rows.push(row(String(line - 1), gutter, truncatePreviousLine(source, line - 1, cut.from, room)))
  rows.push(row(String(line), gutter, cut.text))
  const caret = `${' '.repeat(cut.caret)}^${note === undefined ? '' : ` ${note}`}`
  rows.push(row('', gutter, caret))
  return rows.join('\n')
}

/**
 * Creates an issue at a location, filling in its file, line, column and code frame. If the line has a
 * character that only looks like a space, an error is a symptom, and names that character instead.
 */
export function issueAt(source: SourceText, location: SourceLocation, text: IssueText): Issue {
  const { note, ...issue } = text
  const { line, column } = location
  const excerpt = formatCodeFrame(source, { line, column, ...(note === undefined ? {} : { note }) })
  const cause = issue.severity !== 'warning' && describeFalseSpace(lineText(source, line))
  return { severity: 'error', ...issue, ...cause, file: source.file, line, column, excerpt }
}

/** Matches in the indentation, or after the punctuation of YAML or JSON. Comments and strings are skipped. */
const FALSE_SPACE =
  /#.*|"[^"]*"?|'[^']*'?|(?:^[ -]*|[:,[{] *)([\u00a0\u2000-\u200b\u202f\u205f\u3000])/g

const describeFalseSpace = memoizeLast((line: string) => {
  const space = [...line.matchAll(FALSE_SPACE)].find((match) => match[1])?.[1]
  if (space === undefined) return undefined
  const name = space === '\u00a0' ? 'a no-break space' : 'a Unicode space'
  return {
    message: `This line has ${name} (${escapeText(space).text}), which does not count as a space.`,
    hint: 'Replace it with an ordinary space. Text that is copied from a web page often has such characters.',
  }
})

/** Quotes and escapes user input for a message, truncating it to 60 characters. */
export function quoteShort(text: string): string {
  const shown = escapeText(text.length > 200 ? text.slice(0, 200) : text).text
  return `"${shown.length > 60 ? `${shown.slice(0, 57)}...` : shown}"`
}

interface CaretLine {
  readonly text: string
  /** Offset of the caret in `text`. */
  readonly caret: number
}

interface TruncatedLine extends CaretLine {
  /** Offset in the untruncated line at which `text` starts. */
  readonly from: number
}

/** An escaped string. `starts` maps each offset in the original to its offset in `text`. */
interface EscapedText {
  readonly text: string
  readonly starts: Uint32Array
}

function escapeText(text: string): EscapedText {
  const starts = new Uint32Array(text.length)
  let shown = ''
  for (let position = 0; position < text.length; position += 1) {
    starts[position] = shown.length
    shown += escapeCodeUnit(text, position)
  }
  return { text: shown, starts }
}

/** Memoized because one line may have thousands of issues, each with its own code frame. */
const escapeLine = memoizeLast(escapeText)
const escapePreviousLine = memoizeLast(escapeText)

const INVISIBLE = /[\p{C}\p{Z}]/u

function escapeCodeUnit(text: string, position: number): string {
  const unit = text.charCodeAt(position)
  if (unit >= 32 && unit < 127) return text.charAt(position)
  if (unit === 9) return '\\t'
  if (unit < 256 && (unit < 161 || unit === 173)) {
    return unit < 160 ? `\\x${hex(unit, 2)}` : `\\u${hex(unit, 4)}`
  }
  if (isInSurrogatePair(text, position)) return text.charAt(position)
  const byte = escapedByteAt(text, position)
  if (byte !== undefined) return `\\x${hex(byte, 2)}`
  return INVISIBLE.test(text.charAt(position)) ? `\\u${hex(unit, 4)}` : text.charAt(position)
}

function isInSurrogatePair(text: string, position: number): boolean {
  const unit = text.charCodeAt(position)
  if (unit >= 0xd800 && unit < 0xdc00) {
    const next = text.charCodeAt(position + 1)
    return next >= 0xdc00 && next < 0xe000
  }
  if (unit < 0xdc00 || unit >= 0xe000 || position === 0) return false
  const before = text.charCodeAt(position - 1)
  return before >= 0xd800 && before < 0xdc00
}

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0')

function truncateAroundCaret(shown: CaretLine, room: number): TruncatedLine {
  const { text, caret } = shown
  if (text.length <= room) return { text, caret, from: 0 }
  const from = caret < room - 10 ? 0 : caret - Math.floor(room / 2)
  const left = from > 0 ? ELLIPSIS : ''
  const visible = text.slice(from + left.length, from + room)
  const reachesEnd = from + room >= text.length
  const body = reachesEnd ? visible : `${visible.slice(0, -ELLIPSIS.length)}${ELLIPSIS}`
  return { text: left + body, caret: Math.max(0, caret - from), from }
}

function truncatePreviousLine(
  source: SourceText,
  line: number,
  from: number,
  room: number,
): string {
  const { text } = escapePreviousLine(lineText(source, line))
  const visible = text.slice(from, from + room)
  if (from + room >= text.length) return visible
  return `${visible.slice(0, -ELLIPSIS.length)}${ELLIPSIS}`
}

function row(label: string, gutter: number, text: string): string {
  return `${label.padStart(gutter)} | ${text}`.trimEnd()
}

import { goQuote } from '../../base/go/quote.ts'

/** What Ignition sees in the text of a unit or drop-in. */
export type UnitText =
  /** Names of the sections that have an option, in order, once for each option. */
  | { readonly kind: 'sections'; readonly sections: readonly string[] }
  | { readonly kind: 'failed'; readonly problem: string }

const MAX_LINE = 2048

/**
 * Looks through a unit's text as Ignition does, which is not as systemd does: all before the first `[` is
 * passed over, and a line without `=` is an error.
 *
 * Source: go-systemd v22.5.0, unit/deserialize.go, lexer.
 */
export function readUnitText(text: string): UnitText {
  const sections: string[] = []
  let section: string | undefined
  let position = 0
  while (position < text.length) {
    if (position > 0 && isTooLong(text, position)) return failed(LINE_TOO_LONG)
    const character = text.charAt(position)
    if (character === '[') {
      const header = readHeader(text, position)
      if (typeof header === 'string') return failed(header)
      section = header.name
      position = header.end
    } else if (character === '#' || character === ';') {
      position = endOfComment(text, position)
    } else if (section === undefined || /\s/.test(character)) {
      position += 1
    } else {
      const option = readOption(text, position)
      if (typeof option === 'string') return failed(option)
      sections.push(section)
      position = option.end
    }
  }
  return { kind: 'sections', sections }
}

const LINE_TOO_LONG = `line too long (max ${MAX_LINE} bytes)`

const failed = (problem: string): UnitText => ({ kind: 'failed', problem })

function isTooLong(text: string, position: number): boolean {
  if (text.length - position < MAX_LINE) return false
  return !/[\r\n]/.test(text.slice(position, position + MAX_LINE))
}

/** Position behind the line that a position stands in. */
function endOfLine(text: string, position: number): number {
  const end = text.indexOf('\n', position)
  return end === -1 ? text.length : end + 1
}

function readHeader(text: string, position: number): { name: string; end: number } | string {
  const close = text.indexOf(']', position)
  if (close === -1) return 'unable to find end of section'
  const end = endOfLine(text, close)
  const garbage = text.slice(close + 1, end).trim()
  // The program means to name the section here, and never does.
  if (garbage !== '') return `found garbage after section name : ${goQuote(garbage)}`
  return { name: text.slice(position + 1, close), end }
}

/** A comment whose line ends in a backslash goes on. */
function endOfComment(text: string, position: number): number {
  let end = endOfLine(text, position)
  let begin = position
  while (end < text.length && /\\ ?\n$/.test(text.slice(begin, end))) {
    begin = end
    end = endOfLine(text, begin)
  }
  return end
}

function readOption(text: string, position: number): { end: number } | string {
  const [name = ''] = /^[^=\r\n]*/.exec(text.slice(position)) ?? []
  const behind = text.charAt(position + name.length)
  if (behind === '') return 'EOF'
  if (behind !== '=') return 'unexpected newline encountered while parsing option name'
  let begin = position + name.length + 1
  let end = endOfLine(text, begin)
  while (end < text.length && text.slice(begin, end).endsWith('\\\n')) {
    if (isTooLong(text, end)) return LINE_TOO_LONG
    begin = end
    end = endOfLine(text, begin)
  }
  return { end }
}

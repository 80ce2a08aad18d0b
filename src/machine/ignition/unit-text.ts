import { goQuote } from '../../base/go/quote.ts'

export type UnitSectionsResult =
  /** The section name of each option, in order. */
  | { readonly kind: 'sections'; readonly sections: readonly string[] }
  | { readonly kind: 'failed'; readonly problem: string }

const MAX_LINE = 2048

/**
 * Parses a unit or drop-in as Ignition does. Unlike systemd, it skips everything before the first
 * `[` and rejects a line without `=`.
 *
 * Source: go-systemd v22.5.0, unit/deserialize.go, lexer.
 */
export function parseUnitSections(text: string): UnitSectionsResult {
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

const failed = (problem: string): UnitSectionsResult => ({ kind: 'failed', problem })

function isTooLong(text: string, position: number): boolean {
  if (text.length - position < MAX_LINE) return false
  return !/[\r\n]/.test(text.slice(position, position + MAX_LINE))
}

/** Returns the offset just past the end of the line that contains `position`. */
function endOfLine(text: string, position: number): number {
  const end = text.indexOf('\n', position)
  return end === -1 ? text.length : end + 1
}

function readHeader(text: string, position: number): { name: string; end: number } | string {
  const close = text.indexOf(']', position)
  if (close === -1) return 'unable to find end of section'
  const end = endOfLine(text, close)
  const garbage = text.slice(close + 1, end).trim()
  // Upstream intends to print the section name here, but it is always empty.
  if (garbage !== '') return `found garbage after section name : ${goQuote(garbage)}`
  return { name: text.slice(position + 1, close), end }
}

/** A comment continues on the next line if it ends with a backslash. */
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
  const delimiter = text.charAt(position + name.length)
  if (delimiter === '') return 'EOF'
  if (delimiter !== '=') return 'unexpected newline encountered while parsing option name'
  let begin = position + name.length + 1
  let end = endOfLine(text, begin)
  while (end < text.length && text.slice(begin, end).endsWith('\\\n')) {
    if (isTooLong(text, end)) return LINE_TOO_LONG
    begin = end
    end = endOfLine(text, begin)
  }
  return { end }
}

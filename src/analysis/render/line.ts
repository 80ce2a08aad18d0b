import { paint, type Style } from './ansi.ts'
import { displayWidth, splitGraphemes } from './display-width.ts'

/** Terminal settings for rendering. */
export interface LineLayout {
  /** Maximum line width in columns. */
  readonly width: number
  readonly ascii: boolean
  readonly color: boolean
}

interface Cell {
  /** Empty for the right half of a double-width character. */
  readonly text: string
  readonly style: Style
}

const BLANK: Cell = { text: ' ', style: 'plain' }

/** A fixed-width line buffer. Text is written at zero-based columns. */
export class Line {
  private readonly layout: LineLayout
  private readonly cells: Cell[]

  constructor(layout: LineLayout) {
    this.layout = layout
    this.cells = Array.from({ length: layout.width }, () => BLANK)
  }

  get ascii(): boolean {
    return this.layout.ascii
  }

  /**
   * Writes text at `column` and returns the column after it. Text that would reach `end`
   * (exclusive, at most the line width) is truncated with an ellipsis.
   */
  put(column: number, text: string, style: Style = 'plain', end = this.layout.width): number {
    const room = Math.min(end, this.layout.width) - column
    if (room <= 0 || column < 0) return column
    let next = column
    for (const cluster of splitGraphemes(
      truncateToWidth(text, room, this.layout.ascii),
      this.layout.ascii,
    )) {
      this.set(next, { text: cluster.text, style })
      for (let extra = 1; extra < cluster.width; extra += 1)
        this.set(next + extra, { text: '', style })
      next += cluster.width
    }
    return next
  }

  /** Fills columns `from` to `to` (exclusive) with a single-width character. */
  fill(from: number, to: number, sign: string, style: Style = 'plain'): void {
    for (let column = Math.max(0, from); column < to; column += 1) this.put(column, sign, style)
  }

  /** Returns the line as a string, without trailing spaces. */
  finish(): string {
    let end = this.cells.length
    while (end > 0 && this.cells[end - 1]?.text === ' ') end -= 1
    let text = ''
    let run = ''
    let style: Style = 'plain'
    for (const cell of this.cells.slice(0, end)) {
      if (cell.style !== style) {
        text += paint(run, style, this.layout.color)
        run = ''
        style = cell.style
      }
      run += cell.text
    }
    return text + paint(run, style, this.layout.color)
  }

  private set(column: number, cell: Cell): void {
    // Overwriting half of a double-width character blanks the other half.
    const isRightHalf = this.cells[column]?.text === '' && cell.text !== ''
    if (isRightHalf && column > 0) this.cells[column - 1] = BLANK
    if (this.cells[column + 1]?.text === '') this.cells[column + 1] = BLANK
    this.cells[column] = cell
  }
}

/**
 * Truncates text to `width` columns with an ellipsis. A truncated result is at least one column
 * wide.
 */
export function truncateToWidth(text: string, width: number, ascii: boolean): string {
  if (displayWidth(text, ascii) <= width) return text
  let kept = ''
  let used = 1
  for (const cluster of splitGraphemes(text, ascii)) {
    used += cluster.width
    if (used > width) break
    kept += cluster.text
  }
  return `${kept}…`
}

/** Word-wraps text with a hanging indent. */
export function wrapText(
  layout: LineLayout,
  { first = '', indent = 0, text, style = 'plain' }: WrapOptions,
): readonly string[] {
  const begin = Math.min(indent, Math.max(0, layout.width - 10))
  const width = layout.width - begin
  const words = text.split(/\s+/).flatMap((word) => splitLongWord(word, width, layout))
  const rows = breakWords(words, width, layout)
  return (rows.length === 0 ? [''] : rows).map((row, position) => {
    const line = new Line(layout)
    if (position === 0) line.put(0, first, 'plain', begin)
    line.put(begin, row, style)
    return line.finish()
  })
}

export interface WrapOptions {
  /** Printed in the indent of the first line, e.g. a step number. */
  readonly first?: string
  readonly indent?: number
  readonly text: string
  readonly style?: Style
}

/** Splits a word into chunks of at most `width` columns. Returns no chunks for an empty word. */
function splitLongWord(word: string, width: number, layout: LineLayout): readonly string[] {
  const parts: string[] = []
  let part = ''
  let used = 0
  for (const cluster of splitGraphemes(word, layout.ascii)) {
    if (used + cluster.width > width) {
      parts.push(part)
      part = ''
      used = 0
    }
    part += cluster.text
    used += cluster.width
  }
  return part === '' ? parts : [...parts, part]
}

function breakWords(
  words: readonly string[],
  width: number,
  layout: LineLayout,
): readonly string[] {
  const rows: string[] = []
  let row = ''
  for (const word of words) {
    const longer = row === '' ? word : `${row} ${word}`
    if (displayWidth(longer, layout.ascii) <= width) {
      row = longer
      continue
    }
    if (row !== '') rows.push(row)
    row = word
  }
  if (row !== '') rows.push(row)
  return rows
}

/**
 * Lays out items left to right, `gap` spaces apart, starting a new line when the next item does not
 * fit.
 */
export function packItems(
  layout: LineLayout,
  { first = '', indent = 0, items, gap = 3 }: PackOptions,
): readonly string[] {
  const lines: Line[] = []
  let line: Line | undefined
  let column = indent
  for (const { text, style = 'plain' } of items) {
    const end = column + displayWidth(text, layout.ascii)
    if (line === undefined || end > layout.width) {
      line = new Line(layout)
      if (lines.length === 0) line.put(0, first)
      lines.push(line)
      column = indent
    }
    column = line.put(column, text, style) + gap
  }
  return lines.map((finished) => finished.finish())
}

export interface PackOptions {
  readonly first?: string
  readonly indent?: number
  readonly items: readonly { readonly text: string; readonly style?: Style }[]
  readonly gap?: number
}

import { formatTime, timeColumnWidth } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import { fitLabel, type Label } from '../label.ts'
import { Line, type LineLayout, wrapText } from '../line.ts'
import type { ArrowRow, MarkerRow, NoteRow } from './row.ts'

/** Renders a row without lanes, e.g. `1.917s m2 -> discovery PUT 10.10.10.2`. */
export function renderTextRow(
  layout: LineLayout,
  row: MarkerRow | ArrowRow,
  maxTime: SimTime,
): string {
  const line = new Line(layout)
  const time = formatTime(row.t, maxTime)
  const column = line.put(1 + timeColumnWidth(maxTime) - time.length, time) + 1
  line.put(column, fitLabel(toTextLabel(row), layout.width - column, layout.ascii), row.style)
  return line.finish()
}

/** Renders a full-width note, wrapped as needed. */
export function renderNoteRow(
  layout: LineLayout,
  row: NoteRow,
  maxTime: SimTime,
): readonly string[] {
  const { text, style } = row
  const first = ` ${formatTime(row.t, maxTime).padStart(timeColumnWidth(maxTime))}`
  return wrapText(layout, { first, indent: first.length + 2, text, style })
}

function toTextLabel(row: MarkerRow | ArrowRow): Label {
  const prefix =
    row.kind === 'marker'
      ? `${row.actor} ${row.sign} `
      : `${row.from} -> ${row.to} ${row.isFailed ? '✗ ' : ''}`
  const [first, ...others] = row.label
  return [prefix + first, ...others.map((text) => prefix + text)]
}

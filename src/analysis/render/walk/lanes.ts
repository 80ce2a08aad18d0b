import { formatTime, timeColumnWidth } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import { displayWidth } from '../display-width.ts'
import { findFittingLabel, fitLabel, type Label } from '../label.ts'
import { Line, type LineLayout } from '../line.ts'
import type { WalkMachine } from './options.ts'
import { type ArrowRow, DISCOVERY, type MarkerRow } from './row.ts'

/** Lanes do not spread beyond this column. */
const MAX_WIDTH = 100
/** Narrower terminals get one line of text per event instead of lanes. */
const MIN_WIDTH = 60
const MAX_MACHINES = 6
/** Minimum distance between lanes that leaves room for a label. */
const MIN_SPACING = 10

/** The layout of a lane diagram. */
export interface Lanes {
  readonly layout: LineLayout
  /** The column of each lane by name, left to right. */
  readonly columns: ReadonlyMap<string, number>
  readonly labels: ReadonlyMap<string, string>
  /** Exclusive right edge of the diagram. */
  readonly end: number
  readonly maxTime: SimTime
  /** Hosts whose lane is currently solid rather than dotted. */
  readonly powered: Set<string>
}

/**
 * Lays out the lanes. Returns undefined if they do not fit; the caller then prints one line per
 * event.
 */
export function planLanes(
  layout: LineLayout,
  { machines, discovery, maxTime }: LanePlan,
): Lanes | undefined {
  if (layout.width < MIN_WIDTH || machines.length > MAX_MACHINES) return undefined
  const names = [...(discovery ? [DISCOVERY] : []), ...machines.map(({ name }) => name)]
  if (names.length === 0) return undefined
  const left = timeColumnWidth(maxTime) + 5
  const end = Math.min(layout.width, MAX_WIDTH)
  const spacing = Math.floor((end - left) / names.length)
  if (spacing < MIN_SPACING) return undefined
  return {
    layout,
    columns: new Map(names.map((name, position) => [name, left + position * spacing])),
    labels: new Map([
      ...(discovery ? [[DISCOVERY, DISCOVERY] as const] : []),
      ...machines.map(
        ({ name, ip }) =>
          [
            name,
            ip === '' ? name.replace(/^.*-/, '-') : `${name} ${ip.slice(ip.lastIndexOf('.'))}`,
          ] as const,
      ),
    ]),
    end,
    maxTime,
    powered: new Set(names.filter((name) => name.startsWith(DISCOVERY))),
  }
}

export interface LanePlan {
  readonly machines: readonly WalkMachine[]
  readonly discovery: boolean
  readonly maxTime: SimTime
}

export function renderLaneHeader(lanes: Lanes): string {
  const line = new Line(lanes.layout)
  let free = 0
  for (const [name, column] of lanes.columns) {
    const label = lanes.labels.get(name) ?? name
    const begin = Math.max(free, column - Math.floor(displayWidth(label, lanes.layout.ascii) / 2))
    free = line.put(begin, label, 'plain', lanes.end) + 1
  }
  return line.finish()
}

export function renderLaneRow(lanes: Lanes, row: MarkerRow | ArrowRow): string {
  const line = new Line(lanes.layout)
  const time = formatTime(row.t, lanes.maxTime)
  line.put(1 + timeColumnWidth(lanes.maxTime) - time.length, time)
  updateLanePower(lanes, row)
  for (const [name, column] of lanes.columns) {
    const isPowered = lanes.powered.has(name)
    line.put(column, isPowered ? '│' : '┊', isPowered ? 'plain' : 'not-yet')
  }
  if (row.kind === 'marker') putMarker(lanes, line, row)
  else putArrow(lanes, line, row)
  return line.finish()
}

/** Switches the machine's lane to solid or dotted if the row's marker requests it. */
export function updateLanePower({ powered }: Lanes, row: MarkerRow | ArrowRow): void {
  if (row.kind === 'marker' && row.lane === 'start') powered.add(row.actor)
  if (row.kind === 'marker' && row.lane === 'end') powered.delete(row.actor)
}

function putMarker(lanes: Lanes, line: Line, { actor, sign, label, style }: MarkerRow): void {
  const column = lanes.columns.get(actor)
  if (column === undefined) {
    line.put(timeColumnWidth(lanes.maxTime) + 3, `${actor}: ${sign} ${label[0]}`, style)
    return
  }
  line.put(column, sign, style)
  const own = findFittingLabel(label, endOfRoom(lanes, column) - column - 2, line.ascii)
  if (own !== undefined) {
    line.put(column + 2, own, style)
    return
  }
  // A label that does not fit overlaps other lanes: to the right if there is room, otherwise on the
  // wider side.
  const right = lanes.layout.width - column - 2
  const left = column - timeColumnWidth(lanes.maxTime) - 4
  const before =
    findFittingLabel(label, right, line.ascii) === undefined && left > right
      ? fitLabel(label, left, line.ascii)
      : undefined
  if (before !== undefined)
    line.put(column - 2 - displayWidth(before, line.ascii), ` ${before} `, style)
  else line.put(column + 2, `${fitLabel(label, right, line.ascii)} `, style)
}

/** Returns the column just before the next lane, or the line width for the last lane. */
function endOfRoom(lanes: Lanes, column: number): number {
  for (const next of lanes.columns.values()) if (next > column) return next - 1
  return lanes.layout.width
}

function putArrow(lanes: Lanes, line: Line, row: ArrowRow): void {
  const from = lanes.columns.get(row.from)
  const to = lanes.columns.get(row.to)
  if (from !== undefined && to !== undefined) {
    putBetween(line, { from, to, row })
    return
  }
  // One endpoint has no lane, so draw a marker on the other.
  const sign = row.isFailed ? '✗' : from === undefined ? '◀' : '▶'
  const other = from === undefined ? row.from : row.to
  const actor = from === undefined ? row.to : row.from
  const label: Label = [`${row.label[0]} ${other}`]
  putMarker(lanes, line, { kind: 'marker', t: row.t, actor, sign, label, style: row.style })
}

interface ArrowPlacement {
  readonly from: number
  readonly to: number
  readonly row: ArrowRow
}

function putBetween(line: Line, { from, to, row }: ArrowPlacement): void {
  const left = Math.min(from, to)
  const right = Math.max(from, to)
  line.fill(left + 1, right, '─', row.style)
  const head = row.isFailed ? '✗' : from < to ? '▶' : '◀'
  line.put(from < to ? right - 1 : left + 1, head, row.style)
  // Prefer a wording that leaves a dash on each side, so that the arrow stays visible.
  const room = right - left - 4
  if (room < 1) return
  const { label } = row
  const text = findFittingLabel(label, room - 2, line.ascii) ?? fitLabel(label, room, line.ascii)
  const slack = room - displayWidth(text, line.ascii)
  const begin = left + 1 + (from < to ? 0 : 1) + Math.ceil(slack / 2)
  line.put(begin, ` ${text} `, row.style)
}

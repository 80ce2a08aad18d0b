import { timeColumnWidth } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../../world/host-roles.ts'
import type { Style } from '../ansi.ts'
import { displayWidth } from '../display-width.ts'
import { abbreviateHost } from '../format-http.ts'
import { findFittingLabel, type Label } from '../label.ts'
import { Line, type LineLayout, wrapText } from '../line.ts'
import type { WalkMachine } from './options.ts'
import { type ArrowRow, type MarkerRow, OPERATOR, type WalkRow } from './row.ts'
import { formatTimeColumn } from './text-rows.ts'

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
  { machines, discovery, hasClient, maxTime }: LanePlan,
): Lanes | undefined {
  if (layout.width < MIN_WIDTH || machines.length > MAX_MACHINES) return undefined
  const names = [
    ...(hasClient ? [OPERATOR] : []),
    ...(discovery ? [DISCOVERY_HOST] : []),
    ...machines.map(({ name }) => name),
  ]
  if (names.length === 0) return undefined
  const left = timeColumnWidth(maxTime) + 5
  const end = Math.min(layout.width, MAX_WIDTH)
  const spacing = Math.floor((end - left) / names.length)
  if (spacing < MIN_SPACING) return undefined
  // Hosts in different subnets can have the same last octet, which would then identify neither.
  const octets = machines.flatMap(({ ip, isAppHost }) => (isAppHost ? [] : abbreviateHost(ip)))
  const labelOf = ({ name, ip, isAppHost }: WalkMachine): string => {
    if (isAppHost) return name
    if (ip === '') return name.replace(/^.*-/, '-')
    const octet = abbreviateHost(ip)
    return octets.indexOf(octet) === octets.lastIndexOf(octet) ? `${name} ${octet}` : name
  }
  return {
    layout,
    columns: new Map(names.map((name, position) => [name, left + position * spacing])),
    labels: new Map([
      [OPERATOR, 'client'],
      ...machines.map((machine) => [machine.name, labelOf(machine)] as const),
    ]),
    end,
    maxTime,
    powered: new Set([
      ...names.filter((name) => name === OPERATOR || isDiscoveryHost(name)),
      ...machines.flatMap(({ name, isAppHost }) => (isAppHost ? name : [])),
    ]),
  }
}

export interface LanePlan {
  readonly machines: readonly WalkMachine[]
  readonly discovery: boolean
  /** Whether to draw a lane for the client outside the scenario's machines. */
  readonly hasClient: boolean
  readonly maxTime: SimTime
}

const IPV4_ADDRESS = /\d+(?:\.\d+){3}/g

/**
 * Abbreviates the addresses in all arrows as the lane headers do, however much room an arrow has.
 * Changes nothing if the machines and arrows have addresses that differ before the last octet.
 */
export function abbreviateAddresses(
  rows: readonly WalkRow[],
  machines: readonly WalkMachine[],
): readonly WalkRow[] {
  const labels = rows.flatMap((row) => (row.kind === 'arrow' ? row.label : []))
  const addresses =
    [...machines.flatMap(({ ip, isAppHost }) => (isAppHost ? [] : ip)), ...labels]
      .join()
      .match(IPV4_ADDRESS) ?? []
  if (new Set(addresses.map((ip) => ip.slice(0, ip.lastIndexOf('.')))).size > 1) return rows
  const abbreviate = (text: string): string => text.replace(IPV4_ADDRESS, abbreviateHost)
  return rows.map((row) => {
    if (row.kind !== 'arrow') return row
    const [first, ...others] = row.label
    return { ...row, label: [abbreviate(first), ...others.map(abbreviate)] }
  })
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

/** Renders a row. A label that does not fit continues on further lines. */
export function renderLaneRow(lanes: Lanes, row: MarkerRow | ArrowRow): readonly string[] {
  updateLanePower(lanes, row)
  const line = drawLanes(lanes)
  line.put(0, formatTimeColumn(row.t, lanes.maxTime))
  const rest = row.kind === 'marker' ? putMarker(lanes, line, row) : putArrow(lanes, line, row)
  return [line, ...rest].map((one) => one.finish())
}

function drawLanes(lanes: Lanes): Line {
  const line = new Line(lanes.layout)
  for (const [name, column] of lanes.columns) {
    const isPowered = lanes.powered.has(name)
    line.put(column, isPowered ? '│' : '┊', isPowered ? 'plain' : 'not-yet')
  }
  return line
}

/** Switches the machine's lane to solid or dotted if the row's marker requests it. */
export function updateLanePower({ powered }: Lanes, row: MarkerRow | ArrowRow): void {
  if (row.kind === 'marker' && row.lane === 'start') powered.add(row.actor)
  if (row.kind === 'marker' && row.lane === 'end') powered.delete(row.actor)
}

/** Draws a marker and returns the continuation lines of its label. */
function putMarker(lanes: Lanes, line: Line, row: MarkerRow): readonly Line[] {
  const { actor, sign, label, style } = row
  const column = lanes.columns.get(actor)
  if (column === undefined) {
    const start = timeColumnWidth(lanes.maxTime) + 1
    return putBeside(lanes, line, {
      left: start,
      right: start,
      label: [`${actor}: ${sign} ${label[0]}`],
      style,
    })
  }
  line.put(column, sign, style)
  const own = findFittingLabel(label, endOfRoom(lanes, column) - column - 2, line.ascii)
  if (own === undefined)
    return putBeside(lanes, line, { left: column, right: column, label, style })
  line.put(column + 2, own, style)
  return []
}

/** A label for the marker or arrow that occupies the columns from `left` to `right`. */
interface SideLabel {
  readonly left: number
  readonly right: number
  readonly label: Label
  readonly style: Style
}

/**
 * Writes a label over the neighbouring lanes: to the right if it fits there, otherwise on the wider
 * side, wrapped as needed. Returns the continuation lines.
 */
function putBeside(
  lanes: Lanes,
  line: Line,
  { left, right, label, style }: SideLabel,
): readonly Line[] {
  const { layout } = lanes
  const roomRight = layout.width - right - 2
  const roomLeft = left - timeColumnWidth(lanes.maxTime) - 4
  const isLeft =
    roomLeft > roomRight && findFittingLabel(label, roomRight, layout.ascii) === undefined
  const width = isLeft ? roomLeft : roomRight
  const text = findFittingLabel(label, width, layout.ascii) ?? label[0]
  const parts = wrapText({ ...layout, width, color: false }, { text })
  const widest = Math.max(...parts.map((part) => displayWidth(part, layout.ascii)))
  const begin = isLeft ? left - 1 - widest : right + 2
  return parts.flatMap((part, position) => {
    const target = position === 0 ? line : drawLanes(lanes)
    target.fill(begin - 1, begin + widest + 1, ' ')
    target.put(begin, part, style)
    return position === 0 ? [] : [target]
  })
}

/** Returns the column just before the next lane, or the line width for the last lane. */
function endOfRoom(lanes: Lanes, column: number): number {
  for (const next of lanes.columns.values()) if (next > column) return next - 1
  return lanes.layout.width
}

/** Draws an arrow and returns the continuation lines of its label. */
function putArrow(lanes: Lanes, line: Line, row: ArrowRow): readonly Line[] {
  const { label, style } = row
  const from = lanes.columns.get(row.from)
  const to = lanes.columns.get(row.to)
  if (from === undefined || to === undefined) {
    // One endpoint has no lane, so draw a marker on the other.
    const sign = row.isFailed ? '✗' : from === undefined ? '◀' : '▶'
    const [actor, other] = from === undefined ? [row.to, row.from] : [row.from, row.to]
    const text = `${label[0]} ${other}`
    return putMarker(lanes, line, { kind: 'marker', t: row.t, actor, sign, label: [text], style })
  }
  const left = Math.min(from, to)
  const right = Math.max(from, to)
  line.fill(left + 1, right, '─', style)
  line.put(from < to ? right - 1 : left + 1, row.isFailed ? '✗' : from < to ? '▶' : '◀', style)
  // Prefer a wording that leaves a dash on each side, so that the arrow stays visible.
  const room = right - left - 4
  const text =
    findFittingLabel(label, room - 2, line.ascii) ?? findFittingLabel(label, room, line.ascii)
  if (text === undefined) return putBeside(lanes, line, { left, right, label, style })
  const slack = room - displayWidth(text, line.ascii)
  line.put(left + 1 + (from < to ? 0 : 1) + Math.ceil(slack / 2), ` ${text} `, style)
  return []
}

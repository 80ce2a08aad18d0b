import type { PlaybackMessage } from '../../../analysis/render/playback/messages.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'

/** A position in pixels from the top left corner of the stage. */
export interface Point {
  readonly x: number
  readonly y: number
}

/** Positions of everything on the stage. They stay fixed during playback. */
export interface StageLayout {
  readonly width: number
  readonly height: number
  /** Side length of a machine's box. */
  readonly box: number
  /** Horizontal distance between the centres of adjacent machines. */
  readonly cell: number
  /** Whether status labels fit below the machines. If not, only names are shown. */
  readonly hasLabels: boolean
  /** Centre of each machine's box, by name. */
  readonly at: ReadonlyMap<string, Point>
  /** Null if the scenario has no discovery registry. */
  readonly card: RegistryLayout | null
  /** Distance from the centre of a box to the bottom of its labels. */
  readonly foot: number
}

/** Layout of the card that shows the discovery registry. */
export interface RegistryLayout {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
  /** Number of entry columns. 0 means that only the number of entries is shown. */
  readonly columns: number
  /** Vertical distance between rows. */
  readonly pitch: number
}

export interface StageInput {
  readonly width: number
  readonly height: number
  readonly machines: readonly string[]
  /** Number of distinct registry entries in the run, or null if there is no registry. */
  readonly rows: number | null
}

/** Minimum `cell` width at which a machine gets a second label line. */
export const MIN_CELL_FOR_NOTE = 100
/** Stages narrower than this use the phone layout. */
export const PHONE_WIDTH = 700
const REGISTRY_WIDTH = 400
/** Registry rows shrink towards the minimum height when space is short. */
const [MIN_ROW_HEIGHT, ROW_HEIGHT] = [18, 26]
/** Minimum gap between the registry and the machines, reserved for messages and violations. */
const MIN_GAP = 68
/** Above this count, machines are packed tightly and registry entries are only counted. */
const DENSE_THRESHOLD = 40

/**
 * Places the registry at the top and the machines below it, with space for messages around them.
 */
export function layoutStage({ width, height, machines, rows }: StageInput): StageLayout {
  const isPhone = width < PHONE_WIDTH
  const isCrowded = machines.length * (isPhone ? 112 : 120) > width
  const perRow = isCrowded ? (isPhone ? Math.min(5, machines.length) : 10) : machines.length
  const isDense = machines.length > DENSE_THRESHOLD
  const columnCount = isDense ? (isPhone ? 10 : 20) : isPhone && machines.length > 10 ? 8 : perRow
  const lines = Math.ceil(machines.length / columnCount)
  const hasLabels = lines === 1
  const cell = Math.min(320, (width - (isPhone ? 24 : 64)) / columnCount)
  const usual = hasLabels && !isCrowded ? (isPhone ? 72 : 88) : columnCount > 5 && isPhone ? 36 : 56
  const box = isDense ? Math.min(36, cell - 5) : usual
  const between = isDense && isPhone ? 5 : 24
  const foot = box / 2 + (!hasLabels ? between / 6 : cell < MIN_CELL_FOR_NOTE ? 42 : 56)
  const pitch = box + between
  const tall = box / 2 + foot + (lines - 1) * pitch
  const room = height - tall - BOTTOM_MARGIN - MIN_GAP
  const card = rows === null ? null : layoutRegistry(width, room, rows)
  const top = card === null ? 0 : card.y + card.height
  const free = height - top - tall - BOTTOM_MARGIN
  const gap = card === null ? Math.max(24, free / 2 + 12) : Math.max(40, Math.min(132, free))
  const at = new Map(
    machines.map((name, position) => {
      const [line, column] = [Math.floor(position / columnCount), position % columnCount]
      const inLine = Math.min(columnCount, machines.length - line * columnCount)
      const middle = lines === 1 ? (inLine - 1) / 2 : (columnCount - 1) / 2
      return [
        name,
        { x: width / 2 + (column - middle) * cell, y: top + gap + box / 2 + line * pitch },
      ]
    }),
  )
  return { width, height, box, cell, hasLabels, at, card, foot }
}

/** Space below the machines, reserved for peer messages. */
const BOTTOM_MARGIN = 62

/** @param room - Available height. */
function layoutRegistry(width: number, room: number, rows: number): RegistryLayout {
  if (rows > DENSE_THRESHOLD) {
    const wide = Math.min(560, width - 48)
    return { x: (width - wide) / 2, y: 16, width: wide, height: 44, columns: 0, pitch: 0 }
  }
  const isLong = rows > 6
  const columns = isLong ? (width < PHONE_WIDTH ? 8 : 10) : 1
  const wide = Math.min(isLong ? 560 : REGISTRY_WIDTH, width - 48)
  const lines = Math.max(1, Math.ceil((isLong ? rows - 1 : rows) / columns))
  const pitch = Math.max(MIN_ROW_HEIGHT, Math.min(ROW_HEIGHT, Math.floor((room - 80) / lines)))
  const height = 64 + lines * pitch
  return { x: (width - wide) / 2, y: 16, width: wide, height, columns, pitch }
}

/** The route along which a message arrow is drawn. */
export interface MessageRoute {
  /** Corner points, from sender to receiver. */
  readonly points: readonly Point[]
  /** Centre of the label. */
  readonly label: Point
  /** Side of the label that has space for the request's label: -1 is left, 1 is right. */
  readonly side: -1 | 1
}

/**
 * Routes a message so that it crosses no machine. Discovery traffic runs above the machines and
 * peer traffic below them. Returns undefined if neither endpoint is a machine on the stage.
 *
 * @param isRequest - Requests and responses are offset so that their arrows do not overlap.
 */
export function routeMessage(
  layout: StageLayout,
  { from, to }: Pick<PlaybackMessage, 'from' | 'to'>,
  isRequest: boolean,
): MessageRoute | undefined {
  const [a, b] = [layout.at.get(from), layout.at.get(to)]
  if (a !== undefined && b !== undefined) return routeBetweenMachines(layout, a, b, isRequest)
  const machine = a ?? b
  if (machine === undefined) return undefined
  const isService = isDiscoveryHost(a === undefined ? from : to)
  const route =
    isService && layout.card !== null
      ? routeFromRegistry(layout, layout.card, machine, isRequest)
      : routeFromOutside(layout, machine)
  return a === undefined ? route : { ...route, points: [...route.points].reverse() }
}

/** Routes from the registry down to a machine. */
function routeFromRegistry(
  layout: StageLayout,
  card: RegistryLayout,
  machine: Point,
  isRequest: boolean,
): MessageRoute {
  const top = machine.y - layout.box / 2 - 8
  const bottom = card.y + card.height + 8
  const first = Math.min(...[...layout.at.values()].map(({ y }) => y))
  if (machine.y > first) return routeFromRegistryToLowerRow(layout, machine, { top, bottom, first })
  const reach = card.width / 2 - 40
  const middle = layout.width / 2
  if (Math.abs(machine.x - middle) < reach || card.width > layout.width - 200) {
    const apart = layout.width < PHONE_WIDTH ? 0 : layout.box === 88 ? 32 : layout.box / 5
    const x = machine.x + (isRequest ? -apart : apart)
    const points = [
      { x, y: bottom },
      { x, y: top },
    ]
    return { points, label: { x, y: (top + bottom) / 2 }, side: isRequest ? -1 : 1 }
  }
  const side = machine.x < middle ? -1 : 1
  // The request runs outside the response, so the two never cross.
  const off = isRequest ? 7 : -7
  const x = machine.x + side * off
  const y = card.y + 84 - off
  const points = [
    { x: middle + side * (card.width / 2 + 8), y },
    { x, y },
    { x, y: top },
  ]
  return { points, label: { x, y: (y + top) / 2 + 16 }, side }
}

/** Routes between the columns to reach a machine below the first row. */
function routeFromRegistryToLowerRow(
  layout: StageLayout,
  machine: Point,
  { top, bottom, first }: { top: number; bottom: number; first: number },
): MessageRoute {
  const x = machine.x - layout.cell / 2
  const points = [
    { x, y: bottom },
    { x, y: top - 4 },
    { x: machine.x, y: top - 4 },
    { x: machine.x, y: top + 8 },
  ]
  return { points, label: { x, y: (bottom + first - layout.box / 2) / 2 }, side: 1 }
}

/** Routes between two machines: down, across and back up. */
function routeBetweenMachines(
  layout: StageLayout,
  a: Point,
  b: Point,
  isRequest: boolean,
): MessageRoute {
  const side = a.x < b.x ? 1 : -1
  const off = isRequest ? -7 : 7
  const depth = !layout.hasLabels
    ? (layout.foot - layout.box / 2) * 2.5
    : layout.card === null
      ? 56
      : 24
  const low = ({ y }: Point): number => y + layout.foot + depth + (layout.hasLabels ? off : off / 3)
  const [from, to] = [a.x - side * off, b.x + side * off]
  const start = { x: from, y: a.y + layout.foot + 2 }
  const end = { x: to, y: b.y + layout.foot + 2 }
  const label = { x: (from + to) / 2, y: low(a) }
  if (a.y === b.y) {
    return { points: [start, { x: from, y: low(a) }, { x: to, y: low(a) }, end], label, side: 1 }
  }
  const gap = b.x - (side * layout.cell) / 2
  const between = [
    { x: from, y: low(a) },
    { x: gap, y: low(a) },
    { x: gap, y: low(b) },
    { x: to, y: low(b) },
  ]
  return { points: [start, ...between, end], label: { x: (from + gap) / 2, y: low(a) }, side: 1 }
}

/** Routes straight up to a machine from a client or from an address that has no machine. */
function routeFromOutside(layout: StageLayout, machine: Point): MessageRoute {
  const top = machine.y + layout.foot + 4
  const low = top + (!layout.hasLabels ? 10 : layout.card === null ? 56 : 40)
  const points = [
    { x: machine.x, y: layout.hasLabels ? low - 16 : low },
    { x: machine.x, y: top },
  ]
  return { points, label: { x: machine.x, y: low }, side: machine.x > layout.width * 0.7 ? -1 : 1 }
}

/** Returns the centre of a label: on its arrow, or beside it if it would hide most of the arrow. */
export function placeLabel(layout: StageLayout, route: MessageRoute, width: number): Point {
  const { points, label, side } = route
  const [start = label, end = label] = [points[0], points.at(-1)]
  const clamp = (x: number): number =>
    Math.max(width / 2 + 8, Math.min(layout.width - width / 2 - 8, x))
  if (layout.hasLabels && start.y === end.y && distance(start, end) < width + 32)
    return { x: clamp(label.x), y: Math.min(label.y + 24, layout.height - 17) }
  if (label.y >= Math.max(start.y, end.y) || distance(start, end) >= 60)
    return { x: clamp(label.x), y: label.y }
  const beside = [side, -side].map((sign) => label.x + sign * (width / 2 + 12))
  return { x: beside.find((x) => x === clamp(x)) ?? clamp(label.x), y: label.y }
}

/** Returns SVG path data through `points` with rounded corners, ending `short` pixels early. */
export function roundedPath(points: readonly Point[], radius: number, short = 0): string {
  const parts: string[] = []
  for (const [position, point] of points.entries()) {
    const [before, after] = [points[position - 1], points[position + 1]]
    if (before === undefined) parts.push(`M${formatPoint(point)}`)
    else if (after === undefined) parts.push(`L${formatPoint(towards(point, before, short))}`)
    else {
      const room = Math.min(radius, distance(before, point) / 2, distance(point, after) / 2)
      const turn =
        (point.x - before.x) * (after.y - point.y) - (point.y - before.y) * (after.x - point.x)
      const end = formatPoint(towards(point, after, room))
      parts.push(
        `L${formatPoint(towards(point, before, room))}A${room} ${room} 0 0 ${turn > 0 ? 1 : 0} ${end}`,
      )
    }
  }
  return parts.join('')
}

/** Returns SVG path data for an arrowhead at the last point. */
export function arrowheadPath(points: readonly Point[]): string {
  const [end, before] = [points.at(-1), points.at(-2)]
  if (end === undefined || before === undefined) return ''
  const foot = towards(end, before, 12)
  const [dx, dy] = [(foot.y - end.y) / 2, (end.x - foot.x) / 2]
  return `M${formatPoint(end)}L${formatPoint({ x: foot.x + dx, y: foot.y + dy })}L${formatPoint({ x: foot.x - dx, y: foot.y - dy })}Z`
}

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y)

const formatPoint = ({ x, y }: Point): string =>
  `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`

function towards(from: Point, to: Point, by: number): Point {
  const length = distance(from, to)
  const part = length === 0 ? 0 : by / length
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part }
}

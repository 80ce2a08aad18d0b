import type { Talk } from '../../analysis/render/playback/messages.ts'

/** A point of the stage, in pixels from its upper left corner. */
export interface Point {
  readonly x: number
  readonly y: number
}

/** Where everything stands; nothing of it moves while a film is played. */
export interface StagePlan {
  readonly width: number
  readonly height: number
  /** Side of a machine's mark. */
  readonly box: number
  /** Room for a machine's words, from one to the next. */
  readonly cell: number
  /** False: there are so many machines that only their names are written. */
  readonly hasWords: boolean
  /** Middles of the marks. */
  readonly at: ReadonlyMap<string, Point>
  /** The list; null without one. */
  readonly sheet: Sheet | null
  /** How far below the middle of a mark its words end. */
  readonly foot: number
}

/** The sheet with the list. */
export interface Sheet {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
  /** Rows side by side: one, or many short ones; 0 when they are only counted. */
  readonly columns: number
  /** From one row to the next below it. */
  readonly pitch: number
}

/** What a plan depends on. */
export interface StageNeeds {
  readonly width: number
  readonly height: number
  readonly machines: readonly string[]
  /** The most rows that the list ever has; null without a list. */
  readonly rows: number | null
}

/** Machines that are closer have no room for a second line of words. */
export const NOTE_CELL = 100
/** A narrower stage is that of a phone. */
export const PHONE = 700
const WIDE_SHEET = 344
/** Rows of the list stand closer where there is little room. */
const [LEAST_ROW, ROW] = [18, 26]
/** Room between the list and the machines, for messages and what is broken. */
const LEAST_GAP = 68
/** More machines than these stand closer, and more rows of the list are only counted. */
const CROWD = 40

/** Plans the stage: the list above, the machines below it, and room for what they say on both sides. */
export function planStage({ width, height, machines, rows }: StageNeeds): StagePlan {
  const isPhone = width < PHONE
  const isCrowded = machines.length * (isPhone ? 112 : 120) > width
  const perRow = isCrowded ? (isPhone ? Math.min(5, machines.length) : 10) : machines.length
  const isCrowd = machines.length > CROWD
  const many = isCrowd ? (isPhone ? 10 : 20) : isPhone && machines.length > 10 ? 8 : perRow
  const lines = Math.ceil(machines.length / many)
  const hasWords = lines === 1
  const cell = Math.min(320, (width - (isPhone ? 24 : 64)) / many)
  const usual = hasWords && !isCrowded ? (isPhone ? 72 : 88) : many > 5 && isPhone ? 36 : 56
  const box = isCrowd ? Math.min(36, cell - 5) : usual
  const between = isCrowd && isPhone ? 5 : 24
  const foot = box / 2 + (!hasWords ? between / 6 : cell < NOTE_CELL ? 36 : 56)
  const pitch = box + between
  const tall = box / 2 + foot + (lines - 1) * pitch
  const room = height - tall - BELOW - LEAST_GAP
  const sheet = rows === null ? null : planSheet(width, room, rows)
  const top = sheet === null ? 0 : sheet.y + sheet.height
  const free = height - top - tall - BELOW
  const gap = sheet === null ? Math.max(24, free / 2 + 12) : Math.max(40, Math.min(132, free))
  const at = new Map(
    machines.map((name, position) => {
      const [line, column] = [Math.floor(position / many), position % many]
      const inLine = Math.min(many, machines.length - line * many)
      const middle = lines === 1 ? (inLine - 1) / 2 : (many - 1) / 2
      return [
        name,
        { x: width / 2 + (column - middle) * cell, y: top + gap + box / 2 + line * pitch },
      ]
    }),
  )
  return { width, height, box, cell, hasWords, at, sheet, foot }
}

/** Room below the machines, for what they say to each other. */
const BELOW = 62

/** @param room How far down it may reach. */
function planSheet(width: number, room: number, rows: number): Sheet {
  if (rows > CROWD) {
    const wide = Math.min(560, width - 48)
    return { x: (width - wide) / 2, y: 16, width: wide, height: 44, columns: 0, pitch: 0 }
  }
  const isLong = rows > 6
  const columns = isLong ? (width < PHONE ? 8 : 10) : 1
  const wide = Math.min(isLong ? 560 : WIDE_SHEET, width - 48)
  const lines = Math.max(1, Math.ceil((isLong ? rows - 1 : rows) / columns))
  const pitch = Math.max(LEAST_ROW, Math.min(ROW, Math.floor((room - 80) / lines)))
  const height = 64 + lines * pitch
  return { x: (width - wide) / 2, y: 16, width: wide, height, columns, pitch }
}

/** The way of a message. */
export interface Way {
  /** Corners, from the sender to the receiver. */
  readonly points: readonly Point[]
  /** Middle of the label. */
  readonly label: Point
  /** On which side of the label there is room for the question. */
  readonly side: -1 | 1
}

/**
 * The way of a message, or undefined when it has none on this stage. What machines ask the discovery service goes
 * above them, what they say to each other below, and neither crosses a mark.
 *
 * @param isQuestion The way back keeps a distance to the way there.
 */
export function wayOf(
  plan: StagePlan,
  { from, to }: Pick<Talk, 'from' | 'to'>,
  isQuestion: boolean,
): Way | undefined {
  const [a, b] = [plan.at.get(from), plan.at.get(to)]
  if (a !== undefined && b !== undefined) return below(plan, a, b, isQuestion)
  const machine = a ?? b
  if (machine === undefined) return undefined
  const isService = (a === undefined ? from : to).startsWith('discovery')
  const way =
    isService && plan.sheet !== null
      ? above(plan, plan.sheet, machine, isQuestion)
      : outside(plan, machine)
  return a === undefined ? way : { ...way, points: [...way.points].reverse() }
}

/** From the list down to a machine. */
function above(plan: StagePlan, sheet: Sheet, machine: Point, isQuestion: boolean): Way {
  const top = machine.y - plan.box / 2 - 8
  const bottom = sheet.y + sheet.height + 8
  const first = Math.min(...[...plan.at.values()].map(({ y }) => y))
  if (machine.y > first) return aboveLater(plan, machine, { top, bottom, first })
  const reach = sheet.width / 2 - 40
  const middle = plan.width / 2
  if (Math.abs(machine.x - middle) < reach || sheet.width > plan.width - 200) {
    const apart = plan.width < PHONE ? 0 : plan.box === 88 ? 32 : plan.box / 5
    const x = machine.x + (isQuestion ? -apart : apart)
    const points = [
      { x, y: bottom },
      { x, y: top },
    ]
    return { points, label: { x, y: (top + bottom) / 2 }, side: isQuestion ? -1 : 1 }
  }
  const side = machine.x < middle ? -1 : 1
  // The question runs outside of the answer, so that the two never cross.
  const off = isQuestion ? 7 : -7
  const x = machine.x + side * off
  const y = sheet.y + 84 - off
  const points = [
    { x: middle + side * (sheet.width / 2 + 8), y },
    { x, y },
    { x, y: top },
  ]
  return { points, label: { x, y: (y + top) / 2 + 16 }, side }
}

/** Machines of later lines are reached between the columns. */
function aboveLater(
  plan: StagePlan,
  machine: Point,
  { top, bottom, first }: { top: number; bottom: number; first: number },
): Way {
  const x = machine.x - plan.cell / 2
  const points = [
    { x, y: bottom },
    { x, y: top - 4 },
    { x: machine.x, y: top - 4 },
    { x: machine.x, y: top + 8 },
  ]
  return { points, label: { x, y: (bottom + first - plan.box / 2) / 2 }, side: 1 }
}

/** Between machines: down, along, up again. */
function below(plan: StagePlan, a: Point, b: Point, isQuestion: boolean): Way {
  const side = a.x < b.x ? 1 : -1
  const off = isQuestion ? -7 : 7
  const depth = !plan.hasWords ? (plan.foot - plan.box / 2) * 2.5 : plan.sheet === null ? 56 : 24
  const low = ({ y }: Point): number => y + plan.foot + depth + (plan.hasWords ? off : off / 3)
  const [from, to] = [a.x - side * off, b.x + side * off]
  const start = { x: from, y: a.y + plan.foot + 2 }
  const end = { x: to, y: b.y + plan.foot + 2 }
  const label = { x: (from + to) / 2, y: low(a) }
  if (a.y === b.y) {
    return { points: [start, { x: from, y: low(a) }, { x: to, y: low(a) }, end], label, side: 1 }
  }
  const gap = b.x - (side * plan.cell) / 2
  const between = [
    { x: from, y: low(a) },
    { x: gap, y: low(a) },
    { x: gap, y: low(b) },
    { x: to, y: low(b) },
  ]
  return { points: [start, ...between, end], label: { x: (from + gap) / 2, y: low(a) }, side: 1 }
}

/** From a client, or an address where there is no machine: from below, by the shortest way. */
function outside(plan: StagePlan, machine: Point): Way {
  const top = machine.y + plan.foot + 4
  const low = top + (!plan.hasWords ? 10 : plan.sheet === null ? 56 : 40)
  const points = [
    { x: machine.x, y: low },
    { x: machine.x, y: top },
  ]
  return { points, label: { x: machine.x, y: low }, side: machine.x > plan.width * 0.7 ? -1 : 1 }
}

/** A path with round corners through points, which ends this much before the last one. */
export function roundPath(points: readonly Point[], radius: number, short = 0): string {
  const parts: string[] = []
  for (const [position, point] of points.entries()) {
    const [before, after] = [points[position - 1], points[position + 1]]
    if (before === undefined) parts.push(`M${say(point)}`)
    else if (after === undefined) parts.push(`L${say(towards(point, before, short))}`)
    else {
      const room = Math.min(radius, distance(before, point) / 2, distance(point, after) / 2)
      const turn =
        (point.x - before.x) * (after.y - point.y) - (point.y - before.y) * (after.x - point.x)
      const end = say(towards(point, after, room))
      parts.push(
        `L${say(towards(point, before, room))}A${room} ${room} 0 0 ${turn > 0 ? 1 : 0} ${end}`,
      )
    }
  }
  return parts.join('')
}

/** The head of an arrow that ends at the last point. */
export function tipPath(points: readonly Point[]): string {
  const [end, before] = [points.at(-1), points.at(-2)]
  if (end === undefined || before === undefined) return ''
  const foot = towards(end, before, 12)
  const [dx, dy] = [(foot.y - end.y) / 2, (end.x - foot.x) / 2]
  return `M${say(end)}L${say({ x: foot.x + dx, y: foot.y + dy })}L${say({ x: foot.x - dx, y: foot.y - dy })}Z`
}

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y)

const say = ({ x, y }: Point): string => `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`

function towards(from: Point, to: Point, by: number): Point {
  const length = distance(from, to)
  const part = length === 0 ? 0 : by / length
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part }
}

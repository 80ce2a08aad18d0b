import type { ObservedMember } from '../../../world/runtime/raft-history.ts'
import { PHONE_WIDTH, type Point } from '../layout.ts'

/**
 * Positions in the Raft view, which has one row per machine. From left to right, a row holds
 * messages, the machine, its status and its log. On a phone the status is above the log.
 */
export interface RaftLayout {
  readonly width: number
  /** The height of the drawing. It exceeds the height of the stage if the rows do not fit. */
  readonly height: number
  readonly isPhone: boolean
  readonly margin: number
  /** Side length and horizontal centre of a machine's box. */
  readonly box: number
  readonly nodeX: number
  /** Left edges of the status and of the log. */
  readonly statusX: number
  readonly logX: number
  /** The number of log entries that fit in a row, and the size of each. */
  readonly columns: number
  readonly cell: { readonly width: number; readonly height: number }
  /** Vertical centres of the client lane (null if there is none) and of each machine's row. */
  readonly clientY: number | null
  readonly rows: ReadonlyMap<string, number>
  /** Vertical distance between rows. */
  readonly pitch: number
  /** Baselines of the log indexes and of the legend. */
  readonly headerY: number
  readonly footerY: number
}

export interface RaftStageInput {
  readonly width: number
  readonly height: number
  readonly machines: readonly string[]
  readonly hasClients: boolean
}

const [CLIENT_LANE, HEADER, FOOTER] = [60, 22, 56]

export function layoutRaft({ width, height, machines, hasClients }: RaftStageInput): RaftLayout {
  const isPhone = width < PHONE_WIDTH
  const margin = isPhone ? 12 : 32
  const box = isPhone ? 40 : 48
  const nodeX = margin + (isPhone ? 90 : width < 960 ? 178 : 210)
  const statusX = nodeX + box / 2 + (isPhone ? 14 : 22)
  const logX = isPhone ? statusX : statusX + 136
  const room = width - margin - logX
  const columns = Math.max(2, Math.min(10, Math.floor(room / (isPhone ? 56 : 68))))
  const fixed = (hasClients ? CLIENT_LANE : 0) + HEADER + FOOTER
  const fitting = Math.floor((height - fixed) / machines.length)
  const pitch = Math.max(isPhone ? 86 : 72, Math.min(112, fitting))
  const used = fixed + pitch * machines.length
  const top = Math.max(0, Math.floor((height - used) / 2))
  const rowsTop = top + fixed - FOOTER
  return {
    width,
    height: Math.max(height, used),
    isPhone,
    margin,
    box,
    nodeX,
    statusX,
    logX,
    columns,
    cell: { width: Math.floor(room / columns), height: pitch < 92 ? 36 : 44 },
    clientY: hasClients ? top + CLIENT_LANE / 2 - 4 : null,
    rows: new Map(machines.map((name, row) => [name, rowsTop + pitch * (row + 0.5)])),
    pitch,
    headerY: rowsTop - (isPhone ? 4 : 0) + Math.max(-6, (pitch - 96) / 2),
    footerY: top + used - 28,
  }
}

/**
 * Chooses the log indexes to show, in ascending order. The members take turns contributing their
 * newest entries, so that a lagging member is represented too. Periodic entries are omitted.
 */
export function chooseColumns(
  members: readonly ObservedMember[],
  count: number,
): readonly number[] {
  const candidates = members.map(({ log, overwritten }) =>
    [...log.filter(({ kind }) => kind !== 'periodic'), ...overwritten]
      .map(({ index }) => index)
      .sort((a, b) => b - a),
  )
  const depth = Math.max(0, ...candidates.map(({ length }) => length))
  const inTurn = Array.from({ length: depth }, (_, rank) =>
    candidates.flatMap((indexes) => indexes[rank] ?? []),
  )
  return [...new Set(inTurn.flat())].slice(0, count).sort((a, b) => a - b)
}

/**
 * Routes a message between two rows, to the left of the machines. Requests run above the centre of
 * a row and responses below it. The label is at the receiver of a request and at the sender of a
 * response, so that the labels of a broadcast do not overlap.
 */
export function routeBetweenRows(
  { margin, nodeX, box, isPhone }: RaftLayout,
  [fromY, toY]: readonly [number, number],
  isResponse: boolean,
): { readonly points: readonly Point[]; readonly label: Point } {
  const offset = isResponse ? 15 : -15
  const lane = margin + (isResponse ? (isPhone ? 2 : 12) : isPhone ? -4 : 0)
  const edge = nodeX - box / 2 - 9
  const [start, end] = [fromY + offset, toY + offset]
  return {
    points: [
      { x: edge, y: start },
      { x: lane, y: start },
      { x: lane, y: end },
      { x: edge, y: end },
    ],
    label: { x: (margin + edge) / 2 + (isPhone ? -3 : 2), y: isResponse ? start : end },
  }
}

/** Shortens a text to about `width` pixels, at `charWidth` pixels per character. */
export function truncate(text: string, width: number, charWidth: number): string {
  const characters = [...text]
  const fitting = Math.max(2, Math.floor(width / charWidth))
  return characters.length <= fitting ? text : `${characters.slice(0, fitting - 1).join('')}…`
}

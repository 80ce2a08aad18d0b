import type { MachineGroup } from '../../../../analysis/render/playback/raft-logs.ts'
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
  /** Whether the rows have less height, so that more of them fit on a phone. */
  readonly isCompact: boolean
  /** Whether there is room below each row for its quorum, clear of the outline of its cluster. */
  readonly hasSummaries: boolean
  readonly margin: number
  /** The average width of a character of a label. */
  readonly charWidth: number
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
  /** Vertical distance between the rows of a group. */
  readonly pitch: number
  readonly groups: readonly GroupLayout[]
  readonly bannerY: number
}

export interface GroupLayout extends MachineGroup {
  readonly top: number
  readonly bottom: number
  /** Baseline of the label and the log indexes. */
  readonly headerY: number
}

export interface RaftStageInput {
  readonly width: number
  readonly height: number
  readonly groups: readonly MachineGroup[]
  readonly hasClients: boolean
  readonly hasBanner: boolean
}

const [BANNER, CLIENT_LANE, HEADER] = [32, 56, 24]
/** The space between the outlines of two groups. */
export const GROUP_GAP = 8

export function layoutRaft(input: RaftStageInput): RaftLayout {
  const { width, height, groups, hasClients, hasBanner } = input
  const isPhone = width < PHONE_WIDTH
  const gap = groups.length > 1 ? GROUP_GAP : 0
  const aboveGroups = (hasBanner ? BANNER : 0) + (hasClients ? CLIENT_LANE : 0)
  const fixed = aboveGroups + groups.length * (HEADER + gap)
  const rowCount = groups.flatMap(({ machines }) => machines).length
  const fitting = Math.floor((height - fixed) / rowCount)
  const pitch = Math.max(isPhone ? 54 : 52, Math.min(128, fitting))
  const isCompact = isPhone && pitch < 82
  const isLow = !isPhone && pitch < 68
  const used = fixed + pitch * rowCount
  const top = Math.max(0, Math.floor((height - used) / 2))

  // Shift the rows so that their text stays inside the outline. The text is above the log on a
  // phone, and below it otherwise.
  const shift = isCompact ? 3 : gap > 0 && !isPhone && !isLow ? -6 : 0
  const rows = new Map<string, number>()
  let y = top + aboveGroups
  const placed = groups.map((group): GroupLayout => {
    const [groupTop, rowsTop] = [y, y + HEADER]
    for (const [row, name] of group.machines.entries())
      rows.set(name, rowsTop + pitch * (row + 0.5) + shift)
    const bottom = rowsTop + pitch * group.machines.length
    y = bottom + gap
    return {
      ...group,
      top: groupTop,
      bottom,
      headerY: rowsTop + Math.max(-7, (pitch - 116) / 2),
    }
  })

  const margin = isPhone ? 12 : 32
  const isLarge = !isPhone && pitch >= 92
  const box = isCompact || isLow ? 32 : isPhone ? 40 : isLarge ? 60 : 48
  const nodeX = margin + (isPhone ? 104 : width < 960 ? 200 : 236)
  const statusX = nodeX + (isPhone ? 32 : 50)
  const logX = isPhone ? statusX : statusX + 140
  const room = width - margin - logX
  const columns = Math.max(2, Math.min(10, Math.floor(room / (isPhone ? 66 : 96))))
  return {
    width,
    height: Math.max(height, used),
    isPhone,
    isCompact,
    hasSummaries: !(isCompact || isLow) || (pitch >= 60 && groups.length === 1),
    margin,
    charWidth: isPhone ? 6.4 : 7.6,
    box,
    nodeX,
    statusX,
    logX,
    columns,
    cell: {
      width: Math.floor(room / columns),
      height: isCompact ? 32 : isLarge ? 56 : isPhone ? 36 : 40,
    },
    clientY: hasClients ? top + aboveGroups - CLIENT_LANE / 2 - 4 : null,
    rows,
    pitch,
    groups: placed,
    bannerY: top + 20,
  }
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
  const lane = margin + (isResponse ? (isPhone ? -1 : 12) : isPhone ? -6 : 0)
  const edge = nodeX - box / 2 - 9
  const [start, end] = [fromY + offset, toY + offset]
  return {
    points: [
      { x: edge, y: start },
      { x: lane, y: start },
      { x: lane, y: end },
      { x: edge, y: end },
    ],
    label: { x: (margin + edge) / 2 + (isPhone ? -9 : 2), y: isResponse ? start : end },
  }
}

/** Shortens a text to about `width` pixels, at `charWidth` pixels per character. */
export function truncate(text: string, width: number, charWidth: number): string {
  const characters = [...text]
  const fitting = Math.max(2, Math.floor(width / charWidth))
  return characters.length <= fitting ? text : `${characters.slice(0, fitting - 1).join('')}…`
}

// Places the parts of a picture in bands from top to bottom, and scales them to fill the stage. All
// lengths but those of `Size` are in the picture's own units. The scale and the row of machines are the
// same for all pictures of a lesson.

import type { PictureArrow } from '../../../../analysis/render/playback/arrows.ts'
import type { Size } from '../../size.ts'

/** The bands, from top to bottom. Those after `machines` have a column for each machine. */
const BANDS = [
  'banner',
  'config',
  'registry',
  'requests',
  'arrows',
  'machines',
  'status',
  'timers',
  'terms',
  'votes',
  'exits',
  'members',
  'leases',
  'logs',
  'last-entries',
  'value',
  'outlines',
  'partitions',
] as const

export type Band = (typeof BANDS)[number]

/** The height of each band. An absent band takes no space. */
export type BandHeights = { readonly [B in Band]?: number | false }

export interface PictureLayout {
  readonly width: number
  readonly height: number
  /** The horizontal distance between two machines. */
  readonly cell: number
  /** True if a long label needs two lines. */
  readonly isNarrow: boolean
  /** Returns the horizontal centre of a machine. */
  readonly xOf: (machine: string) => number
  /** The top of each band. */
  readonly top: Readonly<Record<Band, number>>
  /** The bottom of the last band. */
  readonly bottom: number
}

/** The side of a machine's box, and the heights of a level of arrows, a log entry and a lease. */
export const [BOX, LEVEL, ENTRY, LEASE] = [88, 40, 54, 68]

const MAX_SCALE = 1.5
const [MARGIN, MIN_WIDTH, MAX_CELL] = [10, 560, 400]

const sum = (bands: readonly Band[], heights: BandHeights): number =>
  bands.reduce((total, band) => total + (heights[band] || 0), 0)

const ABOVE = BANDS.slice(0, BANDS.indexOf('machines'))
const BELOW = BANDS.slice(ABOVE.length)

/**
 * @param minCell The width that the widest label of a machine needs.
 * @param all The bands of each picture of the lesson.
 */
export function layoutPicture(
  size: Size,
  machines: readonly string[],
  minCell: number,
  all: readonly BandHeights[],
  current: BandHeights,
): Omit<PictureLayout, 'isNarrow'> {
  const above = Math.max(...all.map((heights) => sum(ABOVE, heights)))
  const needed = above + Math.max(...all.map((heights) => sum(BELOW, heights)))
  // A card stays at the top, and everything else close to the machines.
  const spare = current.config || current.registry ? 'arrows' : 'banner'
  const heightOf = (band: Band) =>
    (current[band] || 0) + (band === spare ? above - sum(ABOVE, current) : 0)
  const scale = Math.min(
    MAX_SCALE,
    size.height / (needed + 2 * MARGIN),
    size.width / Math.max(MIN_WIDTH, machines.length * minCell + 2 * MARGIN),
  )
  const [width, height] = [size.width / scale, size.height / scale]
  const cell = Math.min(MAX_CELL, (width - 2 * MARGIN) / machines.length)
  let y = (height - needed) / 2
  const tops = BANDS.map((band) => {
    y += heightOf(band)
    return [band, y - heightOf(band)]
  })
  return {
    width,
    height,
    cell,
    xOf: (machine) => width / 2 + (machines.indexOf(machine) - (machines.length - 1) / 2) * cell,
    top: Object.fromEntries(tops),
    bottom: y,
  }
}

/** Gives each arrow the lowest level, from 0, at which it shares its stretch with no other. */
export function stackArrows(arrows: readonly PictureArrow[], machines: readonly string[]) {
  const spans = arrows.map((arrow) => {
    const ends = [arrow.from, arrow.to].map((name) => machines.indexOf(name))
    return { ...arrow, left: Math.min(...ends), right: Math.max(...ends), level: 0 }
  })
  spans.sort((a, b) => a.right - a.left - (b.right - b.left))
  for (const [position, span] of spans.entries()) {
    const below = spans
      .slice(0, position)
      .filter(({ left, right }) => left < span.right && span.left < right)
    span.level = Math.max(-1, ...below.map(({ level }) => level)) + 1
  }
  return spans
}

/** Splits a group into the runs of machines that stand side by side. */
export function listAdjacent(group: readonly string[], machines: readonly string[]): string[][] {
  const runs: string[][] = []
  for (const [position, name] of machines.entries()) {
    if (!group.includes(name)) continue
    if (group.includes(machines[position - 1] ?? '')) runs.at(-1)?.push(name)
    else runs.push([name])
  }
  return runs
}

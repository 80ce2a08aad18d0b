// The picture of a paragraph that says what it shows: a row of machines, and only those parts.
//
// `content.ts` reads the parts from the frame, and `layout.ts` places them. `exhibits.tsx` draws what is
// above the machines, and `columns.tsx` each machine with what is below it.

import { computed } from '@preact/signals'
import { hasPart } from '../../../../analysis/render/picture-parts.ts'
import type { PlaybackStep } from '../../../../analysis/render/playback/steps.ts'
import type { Size } from '../../size.ts'
import { baselineRun, currentFrame, currentRun, cursor, isPlaying, sandbox } from '../../state.ts'
import { describeFrame, HatchPattern, isolatedGroupsWithPreview } from '../stage-parts.tsx'
import { Column, Comparison, Values } from './columns.tsx'
import { type Content, MAX_ENTRIES, readContent } from './content.ts'
import { Arrows, Backing, Config, LINE, Lines, Registry, Requests, wrapLabel } from './exhibits.tsx'
import {
  type BandHeights,
  BOX,
  ENTRY,
  LEASE,
  LEVEL,
  layoutPicture,
  listAdjacent,
  type PictureLayout,
} from './layout.ts'
import { named, useMark } from './mark.ts'

/** Below this distance between two machines, a long label needs two lines. */
const NARROW_CELL = 220

/**
 * The bands of a sandbox, which keep room for what its user may do. Above the machines are the
 * registry, or else more levels of arrows.
 */
function reserveRoom(content: Content, isNarrow: boolean): BandHeights {
  const { registry, ...heights } = measure(content, isNarrow)
  return {
    ...heights,
    registry: registry ?? false,
    arrows: 32 + countFreeLevels(content) * LEVEL,
    votes: !registry && (heights.votes ?? false),
    logs: MAX_ENTRIES * ENTRY,
    outlines: registry ? measureOutlines(isNarrow) : false,
    partitions: 34,
  }
}

/** Returns the number of levels of arrows that fit into the picture of a sandbox. */
const countFreeLevels = ({ show, requests }: Content): number =>
  (hasPart(show, 'registry') ? 2 : 6) - (requests.length > 0 ? REQUEST / LEVEL : 0)

/** Keeps the arrows that fit. At rest, only those remain that explain why something has not happened. */
const withFewerArrows = (content: Content, isAtRest: boolean): Content => ({
  ...content,
  arrows: content.arrows.filter(
    ({ level, isLost }) => level < countFreeLevels(content) && (isLost || !isAtRest),
  ),
})

/** The height of a client's request. */
const REQUEST = 2 * LEVEL

const measureOutlines = (isNarrow: boolean): number => (isNarrow ? 62 : 40)

/** The picture's content at each stop and at the end. A changed run also has room for the original. */
const allContents = computed(() =>
  [baselineRun.value ?? [], currentRun.value].flat().flatMap((run) => {
    const { stops, frames } = run.playback
    const end = stops.slice(-1).map((step) => ({ ...step, last: frames.length - 1 }))
    return [...stops, ...end].flatMap((step) => {
      const frame = frames[step.last]
      return step.show && frame ? readContent(run, step, step.last, frame) : []
    })
  }),
)

export function Picture({ step, ...size }: Size & { readonly step: PlaybackStep }) {
  const run = currentRun.value
  const whole = readContent(run, step, cursor.value, currentFrame.value)
  const content = sandbox.value ? withFewerArrows(whole, cursor.value === step.last) : whole
  const { show, machines, banner, frame } = content
  const all = allContents.value
  const isDetailed = all.some((one) => hasPart(one.show, 'logs', 'last-entries', 'votes'))
  const minCell = isDetailed && !sandbox.value ? (machines.length > 3 ? 168 : 196) : 128
  const place = (isNarrow: boolean) => {
    const measureBands = (one: Content) => (sandbox.value ? reserveRoom : measure)(one, isNarrow)
    const [heights, current] = [all.map(measureBands), measureBands(content)]
    return { ...layoutPicture(size, machines, minCell, heights, current), isNarrow }
  }
  const layout = place(place(false).cell < NARROW_CELL)
  const picture = useMark()
  const props = { layout, content }
  return (
    <svg
      ref={picture}
      class={isPlaying.value ? 'picture plays' : 'picture'}
      {...size}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      role="group"
      aria-label={describeFrame(frame)}
    >
      <HatchPattern />
      {banner && (
        <g class={banner.look} {...(banner.look === 'bug' && named('bug'))}>
          <Backing
            x={layout.width / 2}
            y={layout.top.banner + 16}
            width={banner.text.length * 14 + 48}
          />
          <text class="fault" x={layout.width / 2} y={layout.top.banner + 24}>
            {banner.text}
          </text>
        </g>
      )}
      <Outlines {...props} />
      {content.config.lines.length > 0 && <Config {...props} />}
      {hasPart(show, 'registry') && <Registry {...props} />}
      <Requests {...props} />
      {machines.map((name) => (
        <Column key={name} name={name} {...props} />
      ))}
      <Arrows {...props} />
      <Comparison {...props} />
      <Values {...props} />
    </svg>
  )
}

function measure(content: Content, isNarrow: boolean): BandHeights {
  const { show, arrows, config, logs, outlines, cut } = content
  const levels = Math.max(0, ...arrows.map(({ level }) => level + 1))
  const hasCard = config.lines.length > 0 || hasPart(show, 'registry')
  return {
    banner: content.banner !== undefined && 44,
    config: config.lines.length > 0 && 52 + 30 * config.lines.length,
    registry: hasPart(show, 'registry') && (hasPart(show, 'ttls') ? 124 : 102),
    requests: content.requests.length > 0 && REQUEST,
    arrows:
      Math.max(hasCard && content.requests.length === 0 ? 2 : 0, levels) * LEVEL +
      (hasPart(show, 'exits') && !hasCard ? 64 : 32),
    machines: BOX + 6,
    status: isNarrow ? 62 : 38,
    timers: hasPart(show, 'timers') && 28,
    terms: hasPart(show, 'terms') && 28,
    votes: hasPart(show, 'votes') && !hasPart(show, 'last-entries') && 54,
    exits: hasPart(show, 'exits') && 30,
    members: hasPart(show, 'members') && 48,
    leases: Math.max(
      0,
      ...[...content.leases.values()].map(
        ({ shown, omitted }) => shown.length * LEASE + (omitted > 0 ? 28 : 0),
      ),
    ),
    logs: Math.max(0, ...logs.map(({ columns }) => columns.length)) * ENTRY,
    'last-entries': hasPart(show, 'last-entries') && (content.comparison ? 96 : 54),
    value: content.key !== undefined && 84,
    outlines: outlines.length > 0 && measureOutlines(isNarrow),
    partitions: cut.isolatedGroups.length > 0 && 34,
  }
}

/** Draws the partitions, and the outlines of clusters and majorities. */
function Outlines({ layout, content }: { layout: PictureLayout; content: Content }) {
  const { xOf, cell, top, bottom } = layout
  const partitions = isolatedGroupsWithPreview(content.cut).map(
    (machines) =>
      ({
        machines,
        label: 'partitioned',
        name: 'partitioned',
        layer: 1,
        look: 'partition',
      }) as const,
  )
  return (
    <>
      {[...partitions, ...content.outlines].flatMap(({ machines, label, name = '', layer, look }) =>
        listAdjacent(machines, content.machines).map((run, position) => {
          const reach = Math.min(cell / 2 - 9, 180) + 6 * layer
          const [left, right] = [xOf(run[0] ?? '') - reach, xOf(run.at(-1) ?? '') + reach]
          const y = top.machines - 14 - 6 * layer
          // A majority has its label under the machine that it does not share.
          const x = look === 'majority' ? xOf(run.at(-layer) ?? '') : (left + right) / 2
          const end = look === 'partition' ? bottom : top.partitions
          const text = position === 0 ? label : name
          const lines = wrapLabel(layout, text, look === 'majority' ? cell : right - left)
          // The label of a lone cluster interrupts its outline at a corner, where it belongs to no machine.
          const isLegend = look === 'cluster'
          const baseline = end - (look === 'partition' ? 12 : 18) - LINE * (lines.length - 1)
          const height = (isLegend ? baseline : end + 6 * layer) - y - 6
          const box = { x: left, y, width: right - left, height, rx: 22 }
          const subjects =
            look === 'partition' ? [look] : run.map((one) => `cluster:${one}` as const)
          return (
            <g
              key={`${label} ${run}`}
              class={`outline layer-${layer}`}
              {...(look !== 'majority' && named(...subjects))}
            >
              <rect class="halo" {...box} />
              <rect class={look} {...box} />
              {text !== '' && (
                <text
                  class={isLegend ? 'start quiet aside' : look === 'split' ? 'fault' : 'role'}
                  y={baseline}
                >
                  <Lines lines={lines} x={isLegend ? left + 24 : x} />
                </text>
              )}
            </g>
          )
        }),
      )}
    </>
  )
}

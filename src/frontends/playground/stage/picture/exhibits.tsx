// The parts of a picture above the machines: the user-data, the registry, requests and messages.

import { hasPart } from '../../../../analysis/render/picture-parts.ts'
import { OPERATION_MARKS } from '../../../../analysis/render/playback/client-operations.ts'
import { isDiscoveryHost } from '../../../../world/host-roles.ts'
import { addressOf, formatTtl } from '../../dock/registry-card.tsx'
import { currentRun } from '../../state.ts'
import type { Point } from '../layout.ts'
import { truncate } from '../raft/layout.ts'
import { ArrowLine } from '../stage-parts.tsx'
import type { Content } from './content.ts'
import { LEVEL, type PictureLayout } from './layout.ts'

export interface PartProps {
  readonly layout: PictureLayout
  readonly content: Content
}

/** The average width of a character. */
export const CHAR = 11

/** The distance between two lines of a label. */
export const LINE = 22

/** Breaks a bold label after its first word if the picture is narrow and the label is wider than `room`. */
export const wrapLabel = ({ isNarrow }: PictureLayout, text: string, room: number): string[] =>
  isNarrow && text.length * (CHAR + 2) > room - 16 ? text.split(/ (.*)/, 2) : [text]

export const Lines = ({ lines, x }: { lines: readonly string[]; x: number }) => (
  <>
    {lines.map((line, position) => (
      <tspan key={line} x={x} dy={position * LINE}>
        {line}
      </tspan>
    ))}
  </>
)

/** Returns the left edge and the width of a card that spans the machines. */
function spanMachines({ layout, content: { machines } }: PartProps) {
  const width = Math.min(layout.width - 16, Math.max(760, machines.length * layout.cell - 16))
  return { x: (layout.width - width) / 2, width }
}

/** Draws the selected lines of the user-data, with an arrow to each machine that boots with it. */
export function Config(props: PartProps) {
  const { top, xOf } = props.layout
  const { lines, users = [] } = props.content.config
  const { x, width } = spanMachines(props)
  return (
    <g>
      <rect
        class="registry-card"
        x={x}
        y={top.config}
        width={width}
        height={top.registry - top.config}
        rx="12"
      />
      <text class="start role" x={x + 20} y={top.config + 30}>
        {users.length > 1 ? 'The same config for every machine' : 'Config'}
      </text>
      {lines.map((line, position) => (
        <text key={line} class="start code" x={x + 20} y={top.config + 62 + 30 * position}>
          {truncate(line, width - 40, CHAR)}
        </text>
      ))}
      {users.map((name) => (
        <Arrow key={name} points={drop(xOf(name), top.registry, top.machines)} />
      ))}
    </g>
  )
}

const drop = (x: number, from: number, to: number): readonly Point[] => [
  { x, y: from + 4 },
  { x, y: to - 6 },
]

/** Draws the registry with its entries side by side, and the step's latest exchange with it. */
export function Registry(props: PartProps) {
  const { layout, content } = props
  const { top, xOf, isNarrow } = layout
  const { frame, before, show, machines } = content
  const { x, width } = spanMachines(props)
  const { clusterSize } = currentRun.value
  const rows = Object.entries(frame.registry)
  const pitch = Math.min(250, (width - 28) / Math.max(rows.length, machines.length))
  const height = top.requests - top.registry
  const { message } = frame
  const ends = message && message.seq > (before?.seq ?? 0) ? [message.from, message.to] : []
  const machine = ends.some(isDiscoveryHost) ? ends.find((name) => name in frame.actors) : undefined
  const route = drop(xOf(machine ?? ''), top.requests, top.machines)
  return (
    <g>
      <rect class="registry-card" x={x} y={top.registry} width={width} height={height} rx="12" />
      <text class="start role" x={x + 20} y={top.registry + 30}>
        Discovery registry{clusterSize === null ? '' : `, size ${clusterSize}`}
      </text>
      {rows.map(([key, { value, until, isExpired }], position) => {
        const old = before?.registry[key]
        const isNew = before !== undefined && (old === undefined || old.isExpired !== isExpired)
        const host = addressOf(value).replace(/:\d+$/, '')
        const state = pitch < 200 ? '_state' : '_state: started'
        const ttl = isExpired ? 'expired' : until === null ? 'no TTL' : formatTtl(until - frame.t)
        return (
          <g
            key={key}
            class={isNew ? 'row new' : 'row'}
            transform={`translate(${x + 18 + pitch * position} ${top.registry + 44})`}
          >
            <rect width={pitch - 8} height={height - 54} rx="8" />
            <text class={isExpired ? 'code expired' : 'code'} x={pitch / 2 - 4} y="28">
              {key === '_state'
                ? state
                : pitch < 130
                  ? host.replace(/^[\d.]*(?=\.\d+$)/, '')
                  : host}
            </text>
            {hasPart(show, 'ttls') && (
              <text class="small" x={pitch / 2 - 4} y="52">
                {isNarrow ? ttl.replace('TTL ', '') : ttl}
              </text>
            )}
          </g>
        )
      })}
      {message && machine !== undefined && (
        <Arrow
          key={message.seq}
          points={message.to === machine ? route : route.toReversed()}
          isLost={message.isLost}
          label={{ text: message.label[0], x: xOf(machine), y: top.arrows + LEVEL + 4, layout }}
        />
      )}
    </g>
  )
}

/** Draws each request of a client above the machine that it asks. */
export function Requests({ layout, content: { requests } }: PartProps) {
  const { top, xOf, width: room } = layout
  return (
    <>
      {requests.map(({ request, via, state }) => {
        const lines = [
          `a client ${request.replace(/^((?:etcdctl|curl) .*?)(?: --.*)?$/, 'runs $1')}`,
          `${OPERATION_MARKS[state.kind]} ${state.text}`,
        ]
        const longest = Math.max(...lines.map(({ length }) => length))
        const width = Math.min(room / requests.length - 16, longest * CHAR + 32)
        const x = clamp(layout, via === '' ? room / 2 : xOf(via), width)
        return (
          <g key={via} class={`operation new ${state.kind}`}>
            <rect x={x - width / 2} y={top.requests + 8} width={width} height="68" rx="12" />
            {lines.map((line, position) => (
              <text
                key={line}
                class={position === 0 ? '' : 'role'}
                x={x}
                y={top.requests + 36 + 27 * position}
              >
                {truncate(
                  line.length * CHAR > width ? line.replace('a client ', '') : line,
                  width,
                  CHAR - 1,
                )}
              </text>
            ))}
            {via !== '' && <Arrow points={drop(xOf(via), top.requests + 74, top.machines)} />}
          </g>
        )
      })}
    </>
  )
}

/** Draws the messages between machines above them. A longer arrow runs outside a shorter one. */
export function Arrows({ layout, content: { arrows } }: PartProps) {
  const { top, xOf } = layout
  return (
    <>
      {arrows.map(({ from, to, label: text, isLost, level }) => {
        const inward = Math.sign(xOf(to) - xOf(from)) * (30 - 11 * level)
        const [start, end] = [xOf(from) + inward, xOf(to) - inward]
        const [low, y] = [top.machines - 6, top.machines - 48 - level * LEVEL]
        const points = [
          { x: start, y: low },
          { x: start, y },
          { x: end, y },
          { x: end, y: low },
        ]
        const label = { text, x: (start + end) / 2, y, layout }
        return <Arrow key={`${from} ${to} ${text}`} points={points} isLost={isLost} label={label} />
      })}
    </>
  )
}

const clamp = ({ width: room }: PictureLayout, x: number, width: number): number =>
  Math.max(width / 2 + 6, Math.min(room - width / 2 - 6, x))

interface PillProps extends Point {
  readonly layout: PictureLayout
  readonly text: string
}

/** Draws a highlighted text around a point, or as close to it as the picture allows. */
export function Pill({ layout, text, x: wanted, y }: PillProps) {
  const width = Math.min(layout.width - 12, text.length * (CHAR - 0.5) + 28)
  const x = clamp(layout, wanted, width)
  return (
    <>
      <rect class="pill" x={x - width / 2} y={y - 17} width={width} height="34" rx="17" />
      <text class="on-now" x={x} y={y + 6}>
        {text}
      </text>
    </>
  )
}

interface ArrowProps {
  readonly points: readonly Point[]
  readonly isLost?: boolean
  readonly label?: PillProps
}

export function Arrow({ points, isLost = false, label }: ArrowProps) {
  return (
    <g class="message" data-testid={label && 'message'}>
      <ArrowLine points={points} isLost={isLost} />
      {label && <Pill {...label} />}
    </g>
  )
}

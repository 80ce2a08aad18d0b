// The parts of a picture above the machines: the user-data, the registry, requests and messages.

import { hasPart } from '../../../../analysis/render/picture-parts.ts'
import { OPERATION_MARKS } from '../../../../analysis/render/playback/client-operations.ts'
import { isDiscoveryHost } from '../../../../world/host-roles.ts'
import { addressOf, CardFace, formatTtl, OUTAGE_NOTES } from '../../dock/registry-card.tsx'
import { currentRun } from '../../state.ts'
import type { Point } from '../layout.ts'
import { truncate } from '../raft/layout.ts'
import { ArrowLine, RegistryButton } from '../stage-parts.tsx'
import type { Content } from './content.ts'
import { LEVEL, type PictureLayout } from './layout.ts'
import { named } from './mark.ts'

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

/** Draws the background that appears around a point when its group is marked. */
export const Backing = ({
  x,
  y,
  width,
  height = 36,
}: Point & { width: number; height?: number }) => (
  <rect
    class="backing"
    x={x - width / 2}
    y={y - height / 2}
    width={width}
    height={height}
    rx={height / 4}
  />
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
    <g {...named('config')}>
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

/** Draws the registry: `_state` beside its title, and each address above its machine. */
export function Registry(props: PartProps) {
  const { top, xOf, cell, isNarrow } = props.layout
  const { frame, show } = props.content
  const { x, width } = spanMachines(props)
  const { clusterSize, machines } = currentRun.value
  const { _state: state, ...addresses } = frame.registry
  const rows = Object.entries(addresses).map(([key, row]) => {
    const host = addressOf(row.value).replace(/:\d+$/, '')
    return { ...row, key, host, owner: machines.find(({ ip }) => ip === host)?.name }
  })
  // Unless each address belongs to a different machine, the addresses stand in the order of registration.
  const isAligned = new Set(rows.flatMap(({ owner }) => owner ?? [])).size === rows.length
  const pitch = isAligned ? cell : width / rows.length
  const [room, height] = [Math.min(220, pitch - 28), top.requests - top.registry]
  const note = OUTAGE_NOTES[frame.service] ?? (clusterSize === null ? '' : `, size ${clusterSize}`)
  const title = `${isNarrow ? 'Registry' : 'Discovery registry'}${note}`
  const indent = 44 + title.length * CHAR
  return (
    <RegistryButton>
      <CardFace x={x} y={top.registry} width={width} height={height} state={frame.service} />
      <text class="start role" x={x + 16} y={top.registry + 32}>
        {title}
      </text>
      {state && (
        <g class="row" {...named('key:_state')}>
          <rect x={x + indent} y={top.registry + 8} width={width - indent - 8} height="34" rx="8" />
          <text class="code" x={x + (width + indent) / 2} y={top.registry + 31}>
            _state: started{hasPart(show, 'ttls') && ', no TTL'}
          </text>
        </g>
      )}
      {rows.map(({ key, host, owner = '', until, isExpired }, position) => {
        const centre = isAligned ? xOf(owner) : x + pitch * (position + 0.5)
        const ttl = isExpired ? 'expired' : until === null ? 'no TTL' : formatTtl(until - frame.t)
        return (
          <g
            key={key}
            class="row"
            transform={`translate(${centre} ${top.registry + 52})`}
            {...named(`key:${key}`, `address:${owner}`)}
          >
            <rect x={-room / 2} width={room} height={height - 60} rx="8" />
            <text class={isExpired ? 'code expired' : 'code'} y="28">
              {room < host.length * CHAR ? host.replace(/^[\d.]*(?=\.\d+$)/, '…') : host}
            </text>
            {hasPart(show, 'ttls') && (
              <text class="small" y="52">
                {isNarrow ? ttl.replace('TTL ', '') : ttl}
              </text>
            )}
          </g>
        )
      })}
      <RegistryRequest {...props} />
    </RegistryButton>
  )
}

/** Draws the step's latest request to the registry, with its result. One for `_state` passes between the addresses. */
function RegistryRequest({ layout, content }: PartProps) {
  const { frame, message, before, arrows, requests } = content
  const { top, xOf, cell, width } = layout
  if (!message || arrows.length + requests.length > 0) return null
  const { seq, from, to, label, request, isLost } = message
  const machine = isDiscoveryHost(from) ? to : isDiscoveryHost(to) ? from : ''
  if (seq <= (before?.seq ?? 0) || !(machine in frame.actors)) return null
  const short = label.find(({ length }) => length * CHAR < 300) ?? label.at(-1) ?? ''
  const text = request ? `${request[0]} → ${short}` : short
  const [x, y] = [xOf(machine), top.requests + 18]
  const gap = x + (x < width / 2 ? cell : -cell) / 2
  const toState = [
    { x: gap, y: top.registry + 44 },
    { x: gap, y },
    { x, y },
    { x, y: top.machines - 6 },
  ]
  const route = text.includes('_state') ? toState : drop(x, top.requests, top.machines)
  return (
    <Arrow
      key={seq}
      points={route.toReversed()}
      isLost={isLost}
      label={{ text, x, y: top.machines - 52, layout }}
    />
  )
}

/** Draws each request of a client above the machine that it asks. */
export function Requests({ layout, content: { requests } }: PartProps) {
  const { top, xOf, width: room } = layout
  const targetOf = (via: string) => (via === '' ? room / 2 : xOf(via))
  const ordered = requests.toSorted((a, b) => targetOf(a.via) - targetOf(b.via))
  // Each request stays in its own share of the width.
  const share = room / requests.length
  return (
    <>
      {ordered.map(({ id, request, sender, hasOwnName, via, state }, place) => {
        const action = request.replace(/^((?:etcdctl|curl) .*?)(?: --.*)?$/, 'runs $1')
        const title = `${sender} ${action}`
        const result = `${OPERATION_MARKS[state.kind]} ${state.text}`
        const width = Math.min(share - 16, Math.max(title.length, result.length) * CHAR + 32)
        const lines = [title.length * CHAR > width && !hasOwnName ? action : title, result]
        const x = place * share + clamp({ width: share }, targetOf(via) - place * share, width)
        const tail = Math.max(x - width / 2 + 12, Math.min(x + width / 2 - 12, targetOf(via)))
        return (
          <g key={via} class={`operation ${state.kind}`} {...named(`request:${id}`)}>
            <rect x={x - width / 2} y={top.requests + 8} width={width} height="68" rx="12" />
            {lines.map((line, position) => (
              <text
                key={line}
                class={position === 0 ? '' : 'role'}
                x={x}
                y={top.requests + 36 + 27 * position}
                {...(position > 0 && squeeze(line, width - 16, CHAR + 1))}
              >
                {truncate(line, width, CHAR - 1)}
              </text>
            ))}
            {via !== '' && (
              <Arrow
                points={drop(xOf(via), top.requests + 74, top.machines).map((point, at) =>
                  at === 0 ? { ...point, x: tail } : point,
                )}
              />
            )}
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
      {arrows.toReversed().map(({ from, to, label: text, isLost, level }) => {
        const inward = Math.sign(xOf(to) - xOf(from)) * (36 - 12 * level)
        const [start, end] = [xOf(from) + inward, xOf(to) - inward]
        const [low, y] = [top.machines - 6, top.machines - 48 - level * LEVEL]
        const points = [
          { x: start, y: low },
          { x: start, y },
          { x: end, y },
          { x: end, y: low },
        ]
        const label = { text, x: (start + end) / 2, y, layout }
        return (
          <g
            key={`${from} ${to} ${text}`}
            {...named(`arrow:${from}:${to}`, `from:${from}`, `to:${to}`)}
          >
            <Arrow points={points} isLost={isLost} label={label} />
          </g>
        )
      })}
    </>
  )
}

/** Returns the attributes that condense a text which would be wider than `width`. */
export const squeeze = (text: string, width: number, charWidth = CHAR) =>
  text.length * charWidth > width && { textLength: width, lengthAdjust: 'spacingAndGlyphs' }

const clamp = ({ width: room }: Pick<PictureLayout, 'width'>, x: number, width: number): number =>
  Math.max(width / 2 + 6, Math.min(room - width / 2 - 6, x))

interface PillProps extends Point {
  readonly layout: PictureLayout
  readonly text: string
}

/** Draws a label around a point, or as close to it as the picture allows. */
export function Pill({ layout, text, x: wanted, y }: PillProps) {
  const width = Math.min(layout.width - 12, text.length * (CHAR - 0.5) + 28)
  const x = clamp(layout, wanted, width)
  return (
    <>
      <rect class="pill" x={x - width / 2} y={y - 17} width={width} height="34" rx="17" />
      <text class="label" x={x} y={y + 6}>
        {text}
      </text>
    </>
  )
}

interface ArrowProps {
  readonly points: readonly Point[]
  readonly isLost?: boolean | undefined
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

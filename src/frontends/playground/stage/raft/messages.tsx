import { labelMessage } from '../../../../analysis/render/playback/arrows.ts'
import { isPeriodic } from '../../../../analysis/render/playback/raft-state.ts'
import type { ObservedMessage } from '../../../../world/raft-history.ts'
import { cursor, isPlaying, playback } from '../../state.ts'
import type { Point } from '../layout.ts'
import { ArrowLine, clickByKey } from '../stage-parts.tsx'
import { describeMessage, inspect } from './inspector.tsx'
import { type RaftLayout, routeBetweenRows, truncate } from './layout.ts'
import { arrivedMessages, messagesInFlight } from './state.ts'

/** A message to draw. */
interface Arrow {
  readonly ends: readonly [fromY: number, toY: number]
  readonly isResponse: boolean
  readonly isLost: boolean
  /** Alternative labels, longest first. */
  readonly labels: readonly string[]
  /**
   * The Raft message. Undefined for a message that cannot be inspected: one that has arrived, or is
   * from a client or a joining member.
   */
  readonly raft?: ObservedMessage | undefined
}

/**
 * Draws the messages in flight, and at the end of a step those that brought it about. A row has
 * room for the labels of one request and one response, so additional messages are only counted. The
 * inspector lists all that are in flight.
 */
export function Messages({ layout }: { layout: RaftLayout }) {
  const raft = [...messagesInFlight.value, ...arrivedMessages.value]
    .toSorted((a, b) => Number(isPeriodic(a)) - Number(isPeriodic(b)))
    .map((message): Arrow => {
      const { from, to, response, fate } = message
      const arrived = arrivedMessages.value.find((one) => one === message)
      return {
        ends: [layout.rows.get(from) ?? 0, layout.rows.get(to) ?? 0],
        isResponse: response !== null,
        isLost: fate !== 'delivered',
        labels: labelMessage(message),
        raft: arrived ? undefined : message,
      }
    })
  const slots = new Map<number, readonly Arrow[]>()
  for (const arrow of [...raft, ...findOtherMessage(layout)]) {
    const { y } = routeBetweenRows(layout, arrow.ends, arrow.isResponse).label
    slots.set(y, [...(slots.get(y) ?? []), arrow])
  }
  const shown = [...slots.values()].flatMap(([arrow, ...more]) => {
    if (arrow === undefined) return []
    const route = routeBetweenRows(layout, arrow.ends, arrow.isResponse)
    const count = more.filter(({ raft }) => raft !== undefined).length
    return [{ arrow, more: count, ...route, key: `${route.label.y} ${arrow.raft?.sentAt}` }]
  })
  return (
    <g class={isPlaying.value ? 'plays' : ''}>
      {shown.map(({ key, arrow, points }) => (
        <ArrowLine key={key} points={points} isLost={arrow.isLost} />
      ))}
      {shown.map(({ key, arrow, more, label }) => (
        <Pill key={`label ${key}`} layout={layout} arrow={arrow} more={more} centre={label} />
      ))}
    </g>
  )
}

/**
 * Returns an arrow for the frame's non-Raft message, such as a join request, if the message is new
 * in this frame.
 */
function findOtherMessage({ rows, clientY, isPhone, groups }: RaftLayout): readonly Arrow[] {
  const { frames } = playback.value
  const message = frames[cursor.value]?.message
  if (!message || message.isInferred || message.seq <= (frames[cursor.value - 1]?.seq ?? 0))
    return []
  const { from, to, label, request, isLost } = message
  // A client's arrow would cross the labels of clusters, or on a phone the client lane itself.
  const laneY = isPhone || groups.length > 1 ? null : clientY
  const [fromY, toY] = [from, to].map(
    (host) => rows.get(host) ?? (/^(client|operator)$/.test(host) ? laneY : null),
  )
  if (typeof fromY !== 'number' || typeof toY !== 'number') return []
  return [{ ends: [fromY, toY], isResponse: request !== null, isLost, labels: label }]
}

interface PillProps {
  readonly layout: RaftLayout
  readonly arrow: Arrow
  /** The number of further messages at this position, which share this label. */
  readonly more: number
  readonly centre: Point
}

function Pill({
  layout: { isPhone, nodeX, charWidth },
  arrow: { labels, raft },
  more,
  centre,
}: PillProps) {
  const room = isPhone ? 60 : nodeX - 112
  const fitting = labels.find((label) => label.length * charWidth <= room) ?? labels.at(-1) ?? ''
  const text = truncate(fitting, room, charWidth)
  const width = Math.max(36, text.length * charWidth + (isPhone ? 6 : 24))
  const look = raft !== undefined && isPeriodic(raft) ? 'raft-message periodic' : 'raft-message'
  const content = (
    <>
      {isPhone && <rect x="-22" y="-22" width="44" height="44" fill="transparent" />}
      {more > 0 && (
        <rect class="pill" x={3 - width / 2} y="-15" width={width} height="24" rx="12" />
      )}
      <rect class="pill box" x={-width / 2} y="-12" width={width} height="24" rx="12" />
      <text class="on-now tiny" y="5">
        {text}
      </text>
    </>
  )
  const transform = `translate(${centre.x} ${centre.y})`
  if (raft === undefined) {
    return (
      <g class={look} transform={transform} data-testid="message">
        {content}
      </g>
    )
  }
  return (
    <g
      class={look}
      transform={transform}
      role="button"
      tabindex={0}
      aria-haspopup="dialog"
      aria-label={`${text}: inspect ${describeMessage(raft)}${more > 0 ? ` and ${more} more` : ''}`}
      onClick={() => inspect(raft)}
      onKeyDown={clickByKey}
    >
      {content}
    </g>
  )
}

import type { PlaybackMessage } from '../../../analysis/render/playback/messages.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isPlaying } from '../state.ts'
import {
  arrowheadPath,
  type MessageRoute,
  placeLabel,
  roundedPath,
  routeMessage,
  type StageLayout,
} from './layout.ts'

interface MessageProps {
  readonly layout: StageLayout
  readonly message: PlaybackMessage
}

/** Draws the current message. A response is drawn with its request beside it, dimmed. */
export function Message({ layout, message }: MessageProps) {
  const route = routeMessage(layout, message, message.request === null)
  if (route === undefined) return null
  const hasRoom = layout.width >= 700
  const back = { from: message.to, to: message.from }
  const requestRoute =
    message.request === null || !hasRoom ? undefined : routeMessage(layout, back, true)
  const label = pickMessageLabel(layout, message)
  const width = label.length * 7.6 + 32
  const { x, y } = placeLabel(layout, route, width)
  // A cross replaces the arrowhead. A client's arrow is too short, so its cross follows the label.
  const cross = hasSeparateRoutes(layout, message)
    ? route.points.at(-1)
    : { x: x + width / 2 + 11, y }
  return (
    <g class={isPlaying.value ? 'message plays' : 'message'} data-testid="message">
      {requestRoute !== undefined && hasSeparateRoutes(layout, message) && (
        <Arrow route={requestRoute} isNow={false} isLost={false} />
      )}
      <Arrow route={route} isNow isLost={message.isLost && hasSeparateRoutes(layout, message)} />
      {requestRoute !== undefined && message.request !== null && (
        <RequestLabel route={requestRoute} label={message.request} responseLabel={{ x, width }} />
      )}
      <rect class="pill" x={x - width / 2} y={y - 16} width={width} height="32" rx="16" />
      <text class="on-now" x={x} y={y + 5}>
        {label}
      </text>
      {message.isLost && cross !== undefined && (
        <path class="lost" d={`M${cross.x - 5} ${cross.y - 5}l10 10m0 -10l-10 10`} />
      )}
    </g>
  )
}

/** Whether request and response have separate routes. Client messages share one. */
const hasSeparateRoutes = (layout: StageLayout, { from, to }: PlaybackMessage): boolean =>
  [from, to].every((host) => layout.at.has(host) || isDiscoveryHost(host))

/**
 * Picks the longest label that fits, prefixed with the host's name if that host is not on the
 * stage.
 */
function pickMessageLabel(layout: StageLayout, { from, to, label }: PlaybackMessage): string {
  const [a, b] = [layout.at.get(from), layout.at.get(to)]
  // Between adjacent machines, leave part of the arrow visible beside the label.
  const room = a === undefined || b === undefined ? layout.width : Math.abs(a.x - b.x) - 72
  const maxLength = Math.min(layout.width < 700 ? 20 : 24, room / 7.6)
  const text = label.find((candidate) => candidate.length <= maxLength) ?? label.at(-1) ?? ''
  const offStageHost = [from, to].find(
    (host) => !layout.at.has(host) && !host.startsWith('discovery'),
  )
  if (offStageHost === undefined) return text
  return `${offStageHost === 'operator' ? 'client' : offStageHost}: ${text}`
}

function Arrow({ route, isNow, isLost }: { route: MessageRoute; isNow: boolean; isLost: boolean }) {
  const now = isNow ? ' now' : ''
  return (
    <g>
      <path class={`path${now}`} d={roundedPath(route.points, 20, 10)} pathLength="1" />
      {!isLost && <path class={`tip${now}`} d={arrowheadPath(route.points)} />}
    </g>
  )
}

interface RequestLabelProps {
  readonly route: MessageRoute
  readonly label: readonly string[]
  /** Bounds of the response's label, which the request's label must not overlap. */
  readonly responseLabel: { readonly x: number; readonly width: number }
}

function RequestLabel({ route, label, responseLabel }: RequestLabelProps) {
  const text = label.find((candidate) => candidate.length <= 14) ?? label.at(-1) ?? ''
  const edge = responseLabel.width / 2 + 10
  const beside = Math.max(edge, (route.label.x - responseLabel.x) * route.side + 14)
  return (
    <text
      class={`quiet small aside ${route.side < 0 ? 'end' : 'start'}`}
      x={responseLabel.x + route.side * beside}
      y={route.label.y + 5}
    >
      {text}
    </text>
  )
}

import type { Talk } from '../../analysis/render/playback/messages.ts'
import { roundPath, type StagePlan, tipPath, type Way, wayOf } from './layout.ts'
import { isPlaying } from './state.ts'

interface MessageProps {
  readonly plan: StagePlan
  readonly talk: Talk
}

/** The message of now, half-way; what it answers stays beside it, pale. */
export function Message({ plan, talk }: MessageProps) {
  const way = wayOf(plan, talk, talk.question === null)
  if (way === undefined) return null
  const hasRoom = plan.width >= 700
  const back = { from: talk.to, to: talk.from }
  const asked = talk.question === null || !hasRoom ? undefined : wayOf(plan, back, true)
  const label = sayTalk(plan, talk)
  const wide = label.length * 7.6 + 32
  const x = Math.max(wide / 2 + 8, Math.min(plan.width - wide / 2 - 8, way.label.x))
  const { y } = way.label
  return (
    <g class={isPlaying.value ? 'message plays' : 'message'} data-testid="message">
      {asked !== undefined && hasTwoWays(plan, talk) && (
        <Arrow way={asked} isNow={false} isLost={false} />
      )}
      <Arrow way={way} isNow isLost={talk.isLost} />
      {asked !== undefined && talk.question !== null && (
        <Question way={asked} label={talk.question} reach={{ x, wide }} />
      )}
      <rect class="pill" x={x - wide / 2} y={y - 16} width={wide} height="32" rx="16" />
      <text class="on-now" x={x} y={y + 5}>
        {label}
      </text>
      {talk.isLost && (
        <path class="lost" d={`M${beyond(way, { x, wide })} ${y - 5}l10 10m0 -10l-10 10`} />
      )}
    </g>
  )
}

/** Where a lost message ends: on the far side of its label. */
function beyond({ points }: Way, { x, wide }: { x: number; wide: number }): number {
  const isLeftwards = (points.at(-1)?.x ?? 0) < (points[0]?.x ?? 0)
  return isLeftwards ? x - wide / 2 - 16 : x + wide / 2 + 6
}

/** Whether there is a way there and another one back: not from a client. */
const hasTwoWays = (plan: StagePlan, { from, to }: Talk): boolean =>
  [from, to].every((host) => plan.at.has(host) || host.startsWith('discovery'))

/** The longest wording that has room; a host that is nowhere to be seen is named. */
function sayTalk(plan: StagePlan, { from, to, label }: Talk): string {
  const [a, b] = [plan.at.get(from), plan.at.get(to)]
  // Between neighbours the arrow must still be seen beside the label.
  const room = a === undefined || b === undefined ? plan.width : Math.abs(a.x - b.x) - 72
  const most = Math.min(plan.width < 700 ? 20 : 24, room / 7.6)
  const text = label.find((words) => words.length <= most) ?? label.at(-1) ?? ''
  const stranger = [from, to].find(
    (host) => !plan.at.has(host) && !/^(discovery|client)/.test(host),
  )
  return stranger === undefined || stranger === 'operator' ? text : `${stranger}: ${text}`
}

function Arrow({ way, isNow, isLost }: { way: Way; isNow: boolean; isLost: boolean }) {
  const now = isNow ? ' now' : ''
  return (
    <g>
      <path
        class={`path${now}${isLost ? ' half' : ''}`}
        d={roundPath(way.points, 20, 10)}
        pathLength="1"
      />
      {!isLost && <path class={`tip${now}`} d={tipPath(way.points)} />}
    </g>
  )
}

interface QuestionProps {
  readonly way: Way
  readonly label: readonly string[]
  /** The pill of the answer, which it must not touch. */
  readonly reach: { readonly x: number; readonly wide: number }
}

function Question({ way, label, reach }: QuestionProps) {
  const text = label.find((words) => words.length <= 14) ?? label.at(-1) ?? ''
  const edge = reach.wide / 2 + 10
  const beside = Math.max(edge, (way.label.x - reach.x) * way.side + 14)
  return (
    <text
      class={`quiet small aside ${way.side < 0 ? 'end' : 'start'}`}
      x={reach.x + way.side * beside}
      y={way.label.y + 5}
    >
      {text}
    </text>
  )
}

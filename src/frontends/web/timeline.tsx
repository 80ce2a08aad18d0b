import type { Span } from '../../analysis/render/playback/frames.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { seek } from './player.ts'
import { guess } from './quiz.ts'
import { useSize } from './size.ts'
import {
  violations,
  cursor,
  playback,
  here,
  picture,
  preview,
  reel,
  formatTime,
  sayTime,
} from './state.ts'

/** Where the line of time begins and ends, in pixels from both sides. */
interface Line {
  readonly left: number
  readonly right: number
}

const lineOf = (width: number): Line =>
  width < 700 ? { left: 28, right: width - 28 } : { left: 72, right: width - 32 }

/** Every step is equally wide, its pictures equally spaced within it. */
function xOf({ stops }: Playback, at: number, { left, right }: Line): number {
  const wide = (right - left) / Math.max(1, stops.length)
  const position = stops.findLastIndex(({ first }) => first <= at)
  const stop = stops[position]
  if (stop === undefined) return left
  const part = (at - stop.first) / (stop.last - stop.first + 1)
  return left + wide * (position + Math.min(1, part))
}

/** Steps, and what each machine was when. */
export function Time() {
  const [element, size] = useSize<HTMLDivElement>()
  const width = size.value?.width ?? 0
  const line = lineOf(width)
  const { pictures, stops } = playback.value
  const isNarrow = width < 700
  const wide = (line.right - line.left) / Math.max(1, stops.length - (isNarrow ? 1 : 0))
  const { t } = picture.value
  const pick = ({ clientX, currentTarget, buttons }: PointerEvent): void => {
    if (buttons !== 1 || !(currentTarget instanceof Element)) return
    const wanted = clientX - currentTarget.getBoundingClientRect().left
    seek(pictures.findLastIndex((_, at) => xOf(playback.value, at, line) <= wanted + 1))
  }
  return (
    <div class="time" ref={element}>
      <ol class="stops" aria-label="Steps">
        {stops.map(({ step, say, last, first }, position) => (
          <li key={step} style={{ left: `${line.left + wide * position}px` }}>
            <button
              type="button"
              title={say}
              aria-label={`Step ${step}: ${say}`}
              aria-current={position === here.value ? 'step' : undefined}
              onClick={() => seek(position === 0 ? first : last)}
            >
              {step}
            </button>
          </li>
        ))}
      </ol>
      <div class="lanes" onPointerDown={pick} onPointerMove={pick}>
        {width > 0 && <Lanes width={width} line={line} />}
        <input
          type="range"
          aria-label="Moment"
          min="0"
          max={pictures.length - 1}
          value={cursor.value}
          aria-valuetext={`${sayTime(t)} seconds, step ${here.value + 1}`}
          onInput={({ currentTarget }) => seek(Number(currentTarget.value))}
        />
      </div>
    </div>
  )
}

function Lanes({ width, line }: { width: number; line: Line }) {
  const shown = playback.value
  const names = reel.value.machines.map(({ name }) => name)
  const pitch = Math.min(24, 72 / names.length)
  const now = xOf(shown, cursor.value, line)
  const isBreaking = preview.value !== undefined
  const time = formatTime(picture.value.t)
  const half = time.length * 3.4 + 10
  const middle = Math.min(now, width - half - 4)
  return (
    <svg width={width} height="124" aria-hidden="true">
      {names.map((name, position) => {
        const y = 20 + position * pitch
        return (
          <g key={name}>
            {pitch >= 12 && (
              <text x="32" y={y + 4}>
                {name}
              </text>
            )}
            {shown.lanes[name]?.map((span) => (
              <Bar
                key={span.from}
                span={span}
                ends={[xOf(shown, span.from, line), xOf(shown, span.to, line)]}
                place={{ y, high: Math.max(1, Math.min(16, pitch - 1)) }}
                now={now}
              />
            ))}
          </g>
        )
      })}
      {isBreaking && now < width - 240 && (
        <text x={now + 20} y="48">
          From here on all is played anew.
        </text>
      )}
      <path class="cursor" d={`M${now} 0V88`} />
      {violations.value.length > 0 && <Alarm x={now} names={names} pitch={pitch} />}
      <rect class="pill" x={middle - half} y="84" width={half * 2} height="24" rx="12" />
      <text class="on-now" x={middle} y="100">
        {time}
      </text>
    </svg>
  )
}

function Alarm({ x, names, pitch }: { x: number; names: readonly string[]; pitch: number }) {
  const violation = violations.value.at(-1)
  if (violation === undefined || violation.seq !== picture.value.seq) return null
  const y = 20 + Math.max(0, names.indexOf(violation.machines.at(-1) ?? '')) * pitch
  return (
    <g>
      <circle class="alarm" cx={x} cy={y} r="9" />
      <text class="alarm" x={x} y={y + 4}>
        !
      </text>
    </g>
  )
}

interface BarProps {
  readonly span: Span
  readonly ends: readonly [number, number]
  readonly place: { readonly y: number; readonly high: number }
  readonly now: number
}

const KINDS = { off: 'boots', runs: 'runs', asks: 'asks', follower: 'follows', leader: 'leads' }

function Bar({ span, ends: [a, b], place: { y, high }, now }: BarProps) {
  // What is to come is hidden from whoever changes it, or guesses.
  const isLater = preview.value === undefined && guess.value === null && now < b
  if (b <= a || (span.word === 'off' && span.mark === 'off')) return null
  if (span.mark === 'leader') return <Leads {...{ span, a, b, y, high, now, isLater }} />
  const kind = KINDS[span.mark]
  return (
    <g class={high < 8 ? 'thin' : ''}>
      {now > a && <path class={kind} d={`M${a} ${y}H${Math.min(b, now)}`} />}
      {isLater && <path class={`${kind} later`} d={`M${Math.max(a, now)} ${y}H${b}`} />}
    </g>
  )
}

interface LeadsProps {
  readonly span: Span
  readonly a: number
  readonly b: number
  readonly y: number
  readonly high: number
  readonly now: number
  readonly isLater: boolean
}

function Leads({ span, a, b, y, high, now, isLater }: LeadsProps) {
  const done = Math.min(b, now) - a
  // The words stand in what has been or in what is to come, never across both.
  const begin = done > 48 ? a : Math.max(a, now)
  const top = y - high / 2
  const radius = Math.min(3, high / 2)
  const words = playback.value.hasTerms ? `term ${span.term}` : 'leader'
  return (
    <g>
      {isLater && (
        <rect
          class="leads later"
          x={a + 0.5}
          y={top + 0.5}
          width={Math.max(1, b - a - 1)}
          height={Math.max(1, high - 1)}
          rx={radius}
        />
      )}
      {done > 0 && <rect class="leads" x={a} y={top} width={done} height={high} rx={radius} />}
      {high >= 14 && (done > 48 || (isLater && b - begin > 48)) && (
        <text class={done > 48 ? 'term' : ''} x={begin + 8} y={y + 4}>
          {words}
        </text>
      )}
    </g>
  )
}

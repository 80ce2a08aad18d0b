import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { lens } from '../machine-view.ts'
import { seeAs, seek } from '../player.ts'
import {
  chosen,
  cursor,
  playback,
  focus,
  picture,
  pointed,
  positionOf,
  reel,
  sayTime,
} from '../state.ts'
import { JournalText } from './journal-text.tsx'
import { Prompt } from './prompt.tsx'
import { addressOf } from './registry-card.tsx'

/** A line with a moment to go to. */
interface Line {
  readonly key: number
  readonly t: number
  readonly text: JSX.Element | string
  /** Position of its picture. */
  readonly at: number
}

/** Lines that are drawn before and behind the current one. */
const AROUND = 120

interface LinesProps {
  readonly lines: readonly Line[]
  /** Position of the current one; -1 for none. */
  readonly now: number
  readonly label: string
  readonly press: (line: Line) => void
}

/** Lines of a machine, the current one marked; later ones are quiet. */
function Lines({ lines, now, label, press }: LinesProps) {
  const current = useRef<HTMLLIElement>(null)
  useLayoutEffect(() => {
    // Only when it is out of sight: a dock that always moves cannot be read.
    if (now >= 0) current.current?.scrollIntoView({ block: 'nearest' })
  }, [now])
  const first = Math.max(0, now - AROUND)
  return (
    <ol class="journal" aria-label={label}>
      {lines.slice(first, Math.max(0, now) + AROUND).map((line, position) => {
        const { key, t, text } = line
        const isNow = first + position === now
        return (
          <li
            key={key}
            ref={isNow ? current : null}
            class={first + position > now ? 'later' : ''}
            aria-current={isNow ? 'step' : undefined}
          >
            <button type="button" data-event={key} onClick={() => press(line)}>
              <time>{sayTime(t)}</time>
              <span>{text}</span>
            </button>
          </li>
        )
      })}
    </ol>
  )
}

/** What `journalctl -u etcd` shows on the machine that the picture is about. */
export function Journal() {
  const { pictures, journal, unit } = playback.value
  const { seq } = picture.value
  const name = focus.value
  const own = journal.filter(({ machine }) => machine === name)
  const lines = own.map((line) => ({
    key: line.seq,
    t: line.t,
    text: <JournalText text={line.text} />,
    at: positionOf(pictures, line.seq),
  }))
  const now = own.findLastIndex((line) => line.seq <= (pointed.value ?? seq))
  const press = ({ key, at }: Line): void => {
    seek(at)
    chosen.value = name
    pointed.value = key
  }
  return (
    <>
      <p class="command">
        {name} $ journalctl -u {unit}
        <button
          type="button"
          class="link"
          aria-pressed={lens.value?.name === name}
          onClick={() => void seeAs(name)}
        >
          see as {name}
        </button>
      </p>
      {lines.length === 0 && <p class="quiet">No lines yet.</p>}
      <Lines key={name} lines={lines} now={now} label={`Journal of ${name}`} press={press} />
      <Prompt />
    </>
  )
}

/** Who said what to whom. */
export function Messages() {
  const { pictures } = playback.value
  const lines = pictures.flatMap(({ talk, t, seq }, at) => {
    if (talk === null || talk.seq === pictures[at - 1]?.talk?.seq) return []
    const { from, to, label, isLost } = talk
    const text = (
      <>
        {nameOf(from)} → {nameOf(to)}
        <br />
        {isLost ? `✕ ${label[0]}` : label[0]}
      </>
    )
    return [{ key: seq, t, text, at }]
  })
  const now = lines.findLastIndex(({ at }) => at <= cursor.value)
  return <Lines lines={lines} now={now} label="Messages" press={({ at }) => seek(at)} />
}

const nameOf = (host: string): string =>
  host === 'discovery' && reel.value.service !== null ? 'the list' : addressOf(host)

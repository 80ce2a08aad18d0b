import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { DISCOVERY_HOST } from '../../../world/runtime/host-roles.ts'
import { currentFailure } from '../failures.ts'
import { viewpoint } from '../machine-view.ts'
import { seek, toggleViewpoint } from '../player.ts'
import {
  currentFrame,
  currentRun,
  cursor,
  focusedMachine,
  formatTimestamp,
  frameIndexAt,
  frameIndexOf,
  playback,
  selectedMachine,
  selectedSeq,
} from '../state.ts'
import { JournalText } from './journal-text.tsx'
import { CommandPrompt } from './prompt.tsx'
import { addressOf } from './registry-card.tsx'

/** A journal line or message that links to a frame. */
interface Line {
  readonly key: number
  readonly t: number
  readonly text: JSX.Element | string
  /** Frame index. */
  readonly at: number
}

/** Number of lines rendered before and after the current line. */
const CONTEXT_LINES = 120

interface LinesProps {
  readonly lines: readonly Line[]
  /** Index of the current line, or -1. */
  readonly now: number
  readonly label: string
  readonly press: (line: Line) => void
}

/** Renders lines with the current one highlighted and later ones dimmed. */
function Lines({ lines, now, label, press }: LinesProps) {
  const current = useRef<HTMLLIElement>(null)
  useLayoutEffect(() => {
    // Scroll only when the line is out of view. Constant scrolling would be hard to read.
    if (now >= 0) current.current?.scrollIntoView({ block: 'nearest' })
  }, [now])
  const first = Math.max(0, now - CONTEXT_LINES)
  return (
    <ol class="journal" aria-label={label}>
      {lines.slice(first, Math.max(0, now) + CONTEXT_LINES).map((line, position) => {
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
              <time>{formatTimestamp(t)}</time>
              <span>{text}</span>
            </button>
          </li>
        )
      })}
    </ol>
  )
}

/** Shows the output of `journalctl -u etcd` on the focused machine. */
export function JournalPanel() {
  const { frames, journal, unit } = playback.value
  const { seq } = currentFrame.value
  const name = focusedMachine.value
  const machineLines = journal.filter(({ machine }) => machine === name)
  const lines = machineLines.map((line) => ({
    key: line.seq,
    t: line.t,
    text: <JournalText text={line.text} />,
    at: frameIndexOf(frames, line.seq),
  }))
  const now = machineLines.findLastIndex((line) => line.seq <= (selectedSeq.value ?? seq))
  const press = ({ key, at }: Line): void => {
    seek(at)
    selectedMachine.value = name
    selectedSeq.value = key
  }
  return (
    <>
      <p class="command">
        {name} $ journalctl -u {unit}
        <button
          type="button"
          class="link"
          hidden={!currentRun.value.canRerun}
          aria-pressed={viewpoint.value?.name === name}
          onClick={() => void toggleViewpoint(name)}
        >
          view as {name}
        </button>
      </p>
      {lines.length === 0 && <p class="quiet">No lines yet.</p>}
      <Lines key={name} lines={lines} now={now} label={`Journal of ${name}`} press={press} />
      <CommandPrompt />
    </>
  )
}

/** Shows the log lines of a test's applications, interleaved with their calls and the faults. */
export function ApplicationPanel() {
  const { frames } = playback.value
  const lines = currentRun.value.applicationLog.map(({ at: t, host, kind, text }, key) => ({
    key,
    t,
    text: (
      <>
        <span class={kind === 'fault' || kind === 'failed' ? 'bad' : 'quiet'}>
          {`${host} ${kind}`.trim()}
        </span>{' '}
        {text}
      </>
    ),
    at: Math.max(0, frameIndexAt(frames, t)),
  }))
  // A test can fail some time after the cluster's last event.
  const failedAt = currentFailure.value?.at ?? -1
  const now = lines.findLastIndex(({ at, t }) => at <= cursor.value || t <= failedAt)
  return <Lines lines={lines} now={now} label="Application log" press={({ at }) => seek(at)} />
}

/** Lists all messages of the playback, with sender and receiver. */
export function MessagesPanel() {
  const { frames } = playback.value
  const lines = frames.flatMap(({ message, t, seq }, at) => {
    if (message === null || message.seq <= (frames[at - 1]?.seq ?? 0)) return []
    const { from, to, label, isLost } = message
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
  host === DISCOVERY_HOST && currentRun.value.service !== null
    ? 'discovery service'
    : addressOf(host)

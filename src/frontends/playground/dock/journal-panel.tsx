import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import { seek } from '../player/player.ts'
import { viewpoint } from '../stage/machine-view.ts'
import {
  currentRun,
  cursor,
  focusedMachine,
  formatTimestamp,
  frameIndexAt,
  frameIndexOf,
  journalSoFar,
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
  /** The text without its numbers. Consecutive lines that agree in it are folded. */
  readonly template?: string
}

/** Only the latest lines are rendered. */
const MAX_LINES = 240

const MIN_FOLDED_LINES = 4

/**
 * Replaces the lines between the first and the last of a series of similar ones with a line that
 * counts them. That line has the key of the first one that it hides.
 */
function foldLines(lines: readonly Line[], isOpen: (key: number) => boolean) {
  const series: Line[][] = []
  for (const line of lines) {
    const last = series.at(-1)
    if (line.template !== undefined && last?.[0]?.template === line.template) last.push(line)
    else series.push([line])
  }
  return series.flatMap((all): readonly (Line & { readonly isFold?: true })[] => {
    const [first, second] = all
    const hidden = all.slice(1, -1)
    if (!first || !second || hidden.length < MIN_FOLDED_LINES) return all
    if (hidden.some(({ key }) => isOpen(key))) return all
    const text = <span class="link quiet">Show {hidden.length} similar lines</span>
    return [first, { ...second, text, isFold: true }, ...all.slice(-1)]
  })
}

interface LinesProps {
  readonly lines: readonly Line[]
  /** The key of the line to highlight. Default: the latest line. */
  readonly selectedKey?: number | null
  readonly label: string
  /** Default: seeks to the line. */
  readonly press?: (line: Line) => void
}

/** Renders the lines up to the current frame. */
function Lines({ lines, selectedKey, label, press = ({ at }) => seek(at) }: LinesProps) {
  const opened = useSignal<readonly number[]>([])
  const shown = foldLines(
    lines.filter(({ at }) => at <= cursor.value),
    (key) => key === selectedKey || opened.value.includes(key),
  ).slice(-MAX_LINES)
  const open = ({ key }: Line) => (opened.value = [...opened.value, key])
  const currentKey = (shown.find(({ key }) => key === selectedKey) ?? shown.at(-1))?.key
  const current = useRef<HTMLLIElement>(null)
  useLayoutEffect(() => {
    // Scroll only when the line is out of view. Constant scrolling would be hard to read.
    current.current?.scrollIntoView({ block: 'nearest' })
  }, [currentKey])
  if (shown.length === 0) return <p class="quiet">Lines appear here as the run plays.</p>
  return (
    <ol class="journal" aria-label={label}>
      {shown.map((line) => (
        <li
          key={line.key}
          ref={line.key === currentKey ? current : null}
          aria-current={line.key === currentKey ? 'step' : undefined}
        >
          <button
            type="button"
            data-event={line.key}
            onClick={() => (line.isFold ? open : press)(line)}
          >
            <time>{formatTimestamp(line.t)}</time>
            <span>{line.text}</span>
          </button>
        </li>
      ))}
    </ol>
  )
}

/** Shows the output of `journalctl -u etcd` on the focused machine. */
export function JournalPanel() {
  const { frames, unit } = playback.value
  const name = focusedMachine.value
  const observer = viewpoint.value?.name ?? name
  if (observer !== name)
    return <p class="quiet">{`${observer} cannot read the journal of another machine.`}</p>
  const lines = journalSoFar.value.map((line) => ({
    key: line.seq,
    t: line.t,
    text: <JournalText text={line.text} />,
    at: frameIndexOf(frames, line.seq),
    template: line.text.replace(/\b\d+/g, ''),
  }))
  const press = ({ key, at }: Line): void => {
    seek(at)
    selectedMachine.value = name
    selectedSeq.value = key
  }
  return (
    <>
      <p class="command">
        {name} $ journalctl -u {unit}
      </p>
      <Lines
        key={name}
        lines={lines}
        selectedKey={selectedSeq.value}
        label={`Journal of ${name}`}
        press={press}
      />
      <CommandPrompt />
    </>
  )
}

/** Shows the log lines of a test's applications, interleaved with their calls and the faults. */
export function ApplicationPanel() {
  const { frames } = playback.value
  const firstFrameFrom = (t: number): number =>
    Math.min(frameIndexAt(frames, t - 1) + 1, frames.length - 1)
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
    at: firstFrameFrom(t),
  }))
  return <Lines lines={lines} label="Application log" />
}

/** Lists the messages so far, with sender and receiver. */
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
  return <Lines lines={lines} label="Messages" />
}

const nameOf = (host: string): string =>
  host === DISCOVERY_HOST && currentRun.value.service !== null
    ? 'discovery service'
    : addressOf(host)

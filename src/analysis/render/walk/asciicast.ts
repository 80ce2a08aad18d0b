import { stripAnsi } from '../ansi.ts'
import type { WalkSections } from './walk.ts'

export interface AsciicastOptions {
  readonly title: string
  /** The command that prints the same walkthrough. */
  readonly command: string
  /** Terminal width in columns. */
  readonly width: number
}

/** Terminal height in rows. */
const HEIGHT = 30

/** Longer pauses between two lines are shortened to this. */
const MAX_IDLE_SECONDS = 2
/** Time allowed for reading a step heading. */
const READING_SECONDS = 1

/**
 * Renders a walkthrough as an asciicast v2 recording: a header, then one event per line. Timestamps
 * follow virtual time with pauses capped at two seconds, so the output is deterministic. Each
 * narration step becomes a marker, so a player that pauses at markers stops after a question.
 *
 * Source: docs.asciinema.org, "asciicast v2".
 */
export function* renderAsciicast(
  sections: WalkSections,
  { title, command, width }: AsciicastOptions,
): Generator<string> {
  const header = {
    version: 2,
    width,
    height: HEIGHT,
    idle_time_limit: MAX_IDLE_SECONDS,
    command,
    title,
  }
  yield JSON.stringify({ ...header, env: { TERM: 'xterm-256color' } })
  const formatEvent = (at: number, kind: 'o' | 'm', text: string): string =>
    JSON.stringify([Math.round(at * 1_000_000) / 1_000_000, kind, text])
  const formatOutput = (at: number, lines: readonly string[]): string =>
    formatEvent(at, 'o', lines.map((line) => `${line}\r\n`).join(''))
  yield formatOutput(0, [...sections.title, ...sections.description, ...sections.names])
  let at = 0
  let before = 0
  for (const { kind, t, lines } of sections.body) {
    // Time may go backwards slightly, because steps and violations are placed next to their events.
    at += Math.min(MAX_IDLE_SECONDS, Math.max(0, t - before) / 1_000_000)
    before = Math.max(before, t)
    if (kind !== 'row') at += READING_SECONDS
    if (kind === 'step') yield formatEvent(at, 'm', toMarkerText(lines))
    yield formatOutput(at, lines)
    if (kind === 'question') at += READING_SECONDS
  }
  yield formatOutput(at + READING_SECONDS, sections.footer)
}

/** Reduces a heading to one line of plain text. */
const toMarkerText = (lines: readonly string[]): string =>
  stripAnsi(lines.join(' ')).replace(/\s+/g, ' ').trim()

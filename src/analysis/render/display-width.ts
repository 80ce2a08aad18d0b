import stringWidth from 'string-width'
import { UNSAFE_CHARACTERS } from '../../base/text/escape.ts'

/** A grapheme cluster: a character with its combining marks, or an emoji sequence. */
export interface Grapheme {
  readonly text: string
  /** Width in columns; at least 1. */
  readonly width: number
}

/**
 * ASCII fallbacks for the glyphs used in walkthroughs. Any other non-ASCII character becomes `?`.
 */
const ASCII: ReadonlyMap<string, string> = new Map([
  ['│', '|'],
  ['┊', ':'],
  ['─', '-'],
  ['◀', '<'],
  ['▶', '>'],
  ['▷', '>'],
  ['●', 'o'],
  ['○', 'o'],
  ['◇', '?'],
  ['◆', '*'],
  ['✓', '+'],
  ['✗', 'x'],
  ['…', '~'],
  ['·', '-'],
  ['→', '>'],
  ['←', '<'],
  ['–', '-'],
  ['—', '-'],
  ['“', '"'],
  ['”', '"'],
  ['‘', "'"],
  ['’', "'"],
])

const WHITESPACE = /[\t\n\r]/g

/**
 * A flag or a single character, followed by what attaches to it: a character after a zero-width
 * joiner, marks, format characters, skin tones, and Hangul vowels and finals.
 */
const CLUSTER = /(?:\p{RI}{2}|.)(?:\u200d.|[\p{M}\p{Cf}\p{Emoji_Modifier}\u1160-\u11ff])*/gu

/**
 * Splits a line into clusters, dropping invisible ones. Tabs and newlines become spaces and other
 * control characters become `?`, so that untrusted text cannot control the terminal.
 */
export function splitGraphemes(text: string, ascii: boolean): readonly Grapheme[] {
  const safe = text.replace(WHITESPACE, ' ').replace(UNSAFE_CHARACTERS, '?')
  if (ascii) return Array.from(safe, (char) => ({ text: toAscii(char), width: 1 }))
  return (safe.match(CLUSTER) ?? [])
    .map((cluster) => ({ text: cluster, width: clusterWidth(cluster) }))
    .filter(({ width }) => width > 0)
}

/** Returns the number of columns that `text` occupies. */
export function displayWidth(text: string, ascii = false): number {
  return splitGraphemes(text, ascii).reduce((sum, cluster) => sum + cluster.width, 0)
}

/** Nearly all output is ASCII and our own glyphs, which skip the library's slow Unicode lookup. */
function clusterWidth(cluster: string): number {
  const isNarrow = (cluster.length === 1 && cluster <= '~') || ASCII.has(cluster)
  return isNarrow ? 1 : stringWidth(cluster)
}

function toAscii(char: string): string {
  return char <= '~' ? char : (ASCII.get(char) ?? '?')
}

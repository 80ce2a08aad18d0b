// What a request has printed, or received as its body, within the window of one assertion. It is
// collected apart from the request's outcome, whose text stops at a limit that a long watch or
// keep-alive can reach before the window begins.

import { decodeOutput, MAX_OUTPUT_LENGTH } from '../../../analysis/requests/outcome.ts'
import { once } from '../../../base/memoize.ts'
import type { RequestAction } from '../../../world/actions/action-properties.ts'
import type { TextMatcher } from '../../scenario/scenario.ts'
import { listSubstrings, matchesOutput } from './text.ts'

/** The texts are encoded like `RequestOutcome.text`. */
export interface WindowOutput {
  /** The output up to the limit, for messages. */
  readonly head: string
  /** The latest addition beyond the limit, after a line of dots if earlier ones are left out. */
  readonly overflow: string
  /** The part of the output that the matcher can still need. */
  readonly kept: string
  /**
   * Returns true if the assertion's matcher accepts the output, or if it has none. A regular
   * expression has to read all output, so it is only applied when the result is needed.
   */
  readonly isMatch: () => boolean
}

export const NO_OUTPUT: WindowOutput = { head: '', overflow: '', kept: '', isMatch: () => false }

/** Returns the output after an addition, which may be empty. */
export function appendOutput(
  output: WindowOutput,
  more: string,
  kind: RequestAction['kind'],
  matcher: TextMatcher | null,
): WindowOutput {
  const shown = appendShown(output, more)
  if (matcher === null) return { ...shown, kept: '', isMatch: () => true }
  const text = output.kept + more
  const matches = (kept: string) => matchesOutput(matcher, decodeOutput(kind, kept))
  if (typeof matcher === 'string') {
    const kept = text.slice(0, roomFor(matcher) + 1)
    return { ...shown, kept, isMatch: once(() => matches(kept)) }
  }
  const substrings = listSubstrings(matcher)
  if (substrings === undefined) return { ...shown, kept: text, isMatch: once(() => matches(text)) }
  // A match of a substring lasts, and one that is not complete yet begins near the end.
  const isMatch = output.isMatch() || matches(text)
  return {
    ...shown,
    kept: text.slice(-Math.max(...substrings.map(roomFor))),
    isMatch: () => isMatch,
  }
}

/** Returns the most bytes that a text can take in UTF-8, with a final newline. */
const roomFor = (text: string): number => 3 * text.length + 1

function appendShown({ head, overflow }: WindowOutput, more: string) {
  if (head.length < MAX_OUTPUT_LENGTH || more === '') return { head: head + more, overflow }
  return { head, overflow: overflow === '' ? more : `...\n${more}` }
}

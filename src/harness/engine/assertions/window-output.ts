// What a request has printed, or received as its body, within the window of one assertion. It is
// collected apart from the request's outcome, whose text stops at a limit that a long watch or
// keep-alive can reach before the window begins.

import { decodeOutput, MAX_OUTPUT_LENGTH } from '../../../analysis/requests/outcome.ts'
import type { RequestAction } from '../../../world/actions/action-properties.ts'
import type { TextMatcher } from '../../scenario/scenario.ts'
import { matchesOutput } from './text.ts'

/** The texts are encoded like `RequestOutcome.text`. */
export interface WindowOutput {
  /** The beginning of the output, up to the limit. */
  readonly head: string
  /** The latest addition, if `head` had no room for it. */
  readonly overflow: string
  /** The end of the output, in which a match of `contains` that is not complete yet could begin. */
  readonly tail: string
  /** True if the assertion's matcher accepts the output, or if it has none. */
  readonly isMatch: boolean
}

export const NO_OUTPUT: WindowOutput = { head: '', overflow: '', tail: '', isMatch: false }

/** In UTF-8, a code unit of a JavaScript string takes at most this many bytes. */
const MAX_BYTES_PER_UNIT = 3

export const readWindowOutput = (
  kind: RequestAction['kind'],
  { head, overflow }: WindowOutput,
): string => decodeOutput(kind, head + overflow)

/** Returns the output after an addition, which may be empty. */
export function appendOutput(
  output: WindowOutput,
  more: string,
  kind: RequestAction['kind'],
  matcher: TextMatcher | null,
): WindowOutput {
  const isFull = output.head.length >= MAX_OUTPUT_LENGTH
  const next = isFull
    ? { ...output, overflow: more || output.overflow }
    : { ...output, head: output.head + more }
  if (matcher === null) return { ...next, isMatch: true }
  if (typeof matcher !== 'string' && 'contains' in matcher) {
    // Only the end is searched, so that the whole output counts, in linear time.
    const text = output.tail + more
    const isMatch = output.isMatch || matchesOutput(matcher, decodeOutput(kind, text))
    return { ...next, tail: text.slice(-MAX_BYTES_PER_UNIT * matcher.contains.length - 1), isMatch }
  }
  if (isFull && next.overflow === output.overflow) return output
  return { ...next, isMatch: matchesOutput(matcher, readWindowOutput(kind, next)) }
}

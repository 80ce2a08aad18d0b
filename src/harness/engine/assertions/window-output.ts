// What a request has printed, or received as its body, within the window of one assertion. It is
// collected apart from the request's outcome, whose text stops at a limit that a long watch or
// keep-alive can reach before the window begins.

import { decodeOutput, MAX_OUTPUT_LENGTH } from '../../../analysis/requests/outcome.ts'
import type { RequestAction } from '../../../world/actions/action-properties.ts'
import type { TextMatcher } from '../../scenario/scenario.ts'
import { matchesOutput } from './text.ts'

/** The texts are encoded like `RequestOutcome.text`. */
export interface WindowOutput {
  /** The output. It stops at the limit, unless an exact text or a regular expression needs it all. */
  readonly head: string
  /** The end of the output, in which a match of `contains` that is not complete yet could begin. */
  readonly tail: string
  /** True if the assertion's matcher accepts the output, or if it has none. */
  readonly isMatch: boolean
}

export const NO_OUTPUT: WindowOutput = { head: '', tail: '', isMatch: false }

/** In UTF-8, a code unit of a JavaScript string takes at most this many bytes. */
const MAX_BYTES_PER_UNIT = 3

/** Returns the output after an addition, which may be empty. */
export function appendOutput(
  output: WindowOutput,
  more: string,
  kind: RequestAction['kind'],
  matcher: TextMatcher | null,
): WindowOutput {
  const whole = output.head + more
  const head = output.head.length < MAX_OUTPUT_LENGTH ? whole : output.head
  if (matcher === null) return { ...output, head, isMatch: true }
  if (typeof matcher !== 'string' && 'contains' in matcher) {
    // Only the end is searched, so that the whole output counts, in linear time.
    const text = output.tail + more
    const isMatch = output.isMatch || matchesOutput(matcher, decodeOutput(kind, text))
    return { head, tail: text.slice(-MAX_BYTES_PER_UNIT * matcher.contains.length - 1), isMatch }
  }
  return { ...output, head: whole, isMatch: matchesOutput(matcher, decodeOutput(kind, whole)) }
}

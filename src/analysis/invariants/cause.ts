import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'

/**
 * The earlier step or event on which an exemption rests. It is never the symptom, and never enough
 * by itself: the rule that names it has also shown that the failure follows from it. Plain JSON data.
 */
export interface Cause {
  /** When it happened, in microseconds of virtual time. */
  readonly at: SimTime
  /** What happened, and on which machine, as a clause: "m1 was paused while it led term 2". */
  readonly text: string
}

/** Returns a full sentence, with the time in whole milliseconds. */
export const describeCause = ({ at, text }: Cause): string =>
  `Cause, at ${formatDuration(at - (at % 1000))}: ${text}.`

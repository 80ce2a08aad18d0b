import { parseRfc3339 } from '../../../base/date.ts'
import { throwIssue } from '../../../base/errors.ts'
import { type Duration, requireDuration } from '../../../base/text/duration.ts'
import { ms, type SimTime } from '../../../base/time.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import { captureTime } from '../../../harness/view/state.ts'
import { parseJsonFields } from './body.ts'

const EXAMPLE = '{"by": "5s"}'

/**
 * The body of `POST /_sim/advance`. A duration counts from when the advance starts to run, not from
 * when it is queued.
 */
export type AdvanceRequest =
  | { readonly kind: 'by'; readonly us: number }
  | { readonly kind: 'until'; readonly text: string; readonly unixUs: number }

/**
 * Parses `{ "by": "5s" }` or `{ "until": "2014-08-10T00:01:00Z" }`.
 * @throws {SimError} CONTROL_BAD_DURATION, BAD_DURATION, CONTROL_BAD_DATE, or an error of `parseJsonFields`.
 */
export function parseAdvanceRequest(body: string): AdvanceRequest {
  const { by, until } = parseJsonFields(body, ['by', 'until'], EXAMPLE)
  if ((by === undefined) === (until === undefined)) {
    throwIssue({
      code: 'CONTROL_BAD_DURATION',
      message: `The body has ${by === undefined ? 'neither "by" nor "until"' : 'both "by" and "until"'}.`,
      hint: `Send exactly one of them, such as '${EXAMPLE}'.`,
    })
  }
  if (until !== undefined) return parseUntil(String(until))
  return { kind: 'by', us: requireDuration(by as Duration, 'duration') }
}

function parseUntil(text: string): AdvanceRequest {
  const unixUs = parseRfc3339(text)
  if (unixUs !== undefined) return { kind: 'until', text, unixUs }
  return throwIssue({
    code: 'CONTROL_BAD_DATE',
    message: `Invalid timestamp "${text.slice(0, 60)}".`,
    hint: 'Use RFC 3339 format, such as {"until": "2014-08-10T00:01:00Z"}.',
  })
}

/**
 * Returns the virtual time at which an advance ends.
 * @throws {SimError} CONTROL_TIME_IN_PAST.
 */
export function advanceTargetTime(request: AdvanceRequest, run: Simulation): SimTime {
  if (request.kind === 'by') return run.now + request.us
  const target = request.unixUs - run.scenario.startUs
  if (target >= run.now) return target
  return throwIssue({
    code: 'CONTROL_TIME_IN_PAST',
    message: `${request.text} is in the past: the simulated time is ${captureTime(run).date}.`,
    hint: 'Use a later time, or go back with POST /_sim/reset.',
  })
}

/** Target real time for one slice of a long advance. Other requests wait about this long. */
const MAX_SLICE_MS = 50

/**
 * Advances virtual time in slices of adaptive size, so that other requests are served in between.
 * @param advanceTo Advances virtual time to the given time.
 * @param shouldContinue Checked before each slice.
 * @returns Whether the target was reached.
 */
export async function advanceInSlices(
  from: SimTime,
  target: SimTime,
  {
    advanceTo,
    shouldContinue,
  }: { advanceTo: (to: SimTime) => Promise<void>; shouldContinue: () => boolean },
): Promise<boolean> {
  let now = from
  let slice = ms(1000)
  do {
    if (!shouldContinue()) return false
    const startedAt = performance.now()
    now = Math.min(target, now + slice)
    await advanceTo(now)
    const elapsedMs = performance.now() - startedAt
    if (elapsedMs < MAX_SLICE_MS / 2) slice *= 2
    else if (elapsedMs > MAX_SLICE_MS) slice = Math.max(1, Math.floor(slice / 2))
    // Yield to the event loop even if `advanceTo` did no real I/O.
    await new Promise((resolve) => setImmediate(resolve))
  } while (now < target)
  return true
}

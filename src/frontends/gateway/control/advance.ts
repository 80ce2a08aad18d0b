import { parseRfc3339 } from '../../../base/date.ts'
import { throwIssue } from '../../../base/errors.ts'
import { days, ms, type SimTime } from '../../../base/time.ts'
import type { Simulation } from '../../../harness/run/simulation.ts'
import { momentOf } from '../../../harness/run/view/state.ts'
import { readFields } from './body.ts'

const EXAMPLE = '{"ms": 1000}'
/** As long as a scenario can be. */
const MAX_MS = days(36_500) / 1000

/** How far time is to go on; the start of the span is the moment when it begins. */
export type AdvanceOrder =
  | { readonly kind: 'by'; readonly us: number }
  | { readonly kind: 'until'; readonly text: string; readonly unixUs: number }

/**
 * Reads `{ "ms": 1000 }` or `{ "until": "2014-08-10T00:01:00Z" }`.
 *
 * @throws {SimError} CONTROL_BAD_JSON, CONTROL_BAD_SPAN, CONTROL_BAD_DATE and others of `readFields`.
 */
export function readAdvance(body: string): AdvanceOrder {
  const { ms: span, until } = readFields(body, ['ms', 'until'], EXAMPLE)
  if ((span === undefined) === (until === undefined)) {
    throwIssue({
      code: 'CONTROL_BAD_SPAN',
      message: `The body has ${span === undefined ? 'neither' : 'both'} "ms" and "until".`,
      hint: `Say how far time goes on in one way, such as '${EXAMPLE}'.`,
    })
  }
  if (until !== undefined) return readUntil(String(until))
  if (typeof span === 'number' && span >= 0 && span <= MAX_MS) {
    return { kind: 'by', us: Math.round(ms(span)) }
  }
  return throwIssue({
    code: 'CONTROL_BAD_SPAN',
    message: `${JSON.stringify(span).slice(0, 60)} is no number of milliseconds to go on.`,
    hint: `Write a number from 0 to ${MAX_MS}, a hundred years, such as '${EXAMPLE}'.`,
  })
}

function readUntil(text: string): AdvanceOrder {
  const unixUs = parseRfc3339(text)
  if (unixUs !== undefined) return { kind: 'until', text, unixUs }
  return throwIssue({
    code: 'CONTROL_BAD_DATE',
    message: `"${text.slice(0, 60)}" is no date and time.`,
    hint: 'Write it as RFC 3339 tells, such as {"until": "2014-08-10T00:01:00Z"}.',
  })
}

/**
 * When a run has gone on as far as it is to.
 *
 * @throws {SimError} CONTROL_TIME_PASSED.
 */
export function targetOf(order: AdvanceOrder, run: Simulation): SimTime {
  if (order.kind === 'by') return run.now + order.us
  const target = order.unixUs - run.scenario.startUs
  if (target >= run.now) return target
  return throwIssue({
    code: 'CONTROL_TIME_PASSED',
    message: `${order.text} has passed: it is ${momentOf(run).date}.`,
    hint: 'Give a later date, or go back by POST /_sim/reset.',
  })
}

/** How long other callers wait at most while a long time passes, more or less. */
const MAX_STRETCH_MS = 50

/**
 * Lets a long time pass in stretches, so that others are answered in between.
 *
 * @param pass Lets time pass up to a moment.
 * @param mayGoOn Asked before each stretch.
 * @returns Whether the target was reached.
 */
export async function passInStretches(
  from: SimTime,
  target: SimTime,
  { pass, mayGoOn }: { pass: (to: SimTime) => Promise<void>; mayGoOn: () => boolean },
): Promise<boolean> {
  let now = from
  let stretch = ms(1000)
  do {
    if (!mayGoOn()) return false
    const begun = performance.now()
    now = Math.min(target, now + stretch)
    await pass(now)
    const took = performance.now() - begun
    if (took < MAX_STRETCH_MS / 2) stretch *= 2
    else if (took > MAX_STRETCH_MS) stretch = Math.max(1, Math.floor(stretch / 2))
    // A face that never waits for anything real would keep everybody else out.
    await new Promise((resolve) => setImmediate(resolve))
  } while (now < target)
  return true
}

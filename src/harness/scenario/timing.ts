import type { SimTime } from '../../base/time.ts'
import type { Assertion, Timing } from './scenario.ts'

/** Returns the latest time at which an expectation is decided. */
export const deadlineOf = (timing: Timing): SimTime =>
  timing.kind === 'at' ? timing.at : timing.until

/** An assertion about the events in an expectation's window, as opposed to the current state. */
export type HistoryAssertion = Extract<
  Assertion,
  { kind: 'journal' | 'exit' | 'response' | 'command' | 'event' }
>

const HISTORY_KINDS: ReadonlySet<Assertion['kind']> = new Set<HistoryAssertion['kind']>([
  'journal',
  'exit',
  'response',
  'command',
  'event',
])

export const isHistoryAssertion = (assertion: Assertion): assertion is HistoryAssertion =>
  HISTORY_KINDS.has(assertion.kind)

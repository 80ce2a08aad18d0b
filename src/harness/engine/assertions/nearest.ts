// Finds the nearest miss of an event or a journal line that was expected but never occurred.

import { summarizeLogLine } from '../../../base/text/log-line.ts'
import { truncate } from '../../../base/text/truncate.ts'
import { fieldOf, matchesField } from '../../../world/pattern.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Assertion, Expectation, Timing } from '../../scenario/scenario.ts'
import { formatFields } from '../../scenario/serialize/assertions.ts'
import { deadlineOf } from '../../scenario/timing.ts'
import type { RunView } from '../run-view.ts'
import { formatTimeMs } from './actual.ts'
import { bindAlias } from './bind-machines.ts'
import { isFromSource } from './history.ts'
import { matchesText } from './text.ts'

const MAX_LINE_LENGTH = 160

type Sought = Extract<Assertion, { readonly kind: 'event' | 'journal' }>

/** How an event compares with an assertion. */
interface Resemblance {
  /** The similarity, from 0 (nothing in common) to 1 (a match). */
  readonly score: number
  /** The event, or the fields in which it differs from the assertion. */
  readonly text: string
}

/**
 * Describes the event that comes closest to an expected event that never occurred, such as `term: 3
 * on m1 at 11.188s`. Returns undefined if no event is similar, or none was missing.
 * @param afterSeq The sequence number of the last event before the window, if that begins within a
 *   microsecond.
 */
export function describeNearest(
  { assertions, timing }: Expectation,
  view: RunView,
  afterSeq = 0,
): string | undefined {
  if (timing.kind === 'never' || timing.kind === 'always') return undefined
  const { aliases } = view
  for (const assertion of assertions) {
    if (assertion.kind !== 'event' && assertion.kind !== 'journal') continue
    const kind = assertion.kind === 'event' ? assertion.pattern.kind : 'journal.line'
    let best: (Resemblance & { readonly record: TraceRecord; readonly gapUs: number }) | undefined
    for (const record of view.eventsOfKind(new Set([kind]), 'unrepeated')) {
      const resemblance = compare(bindAlias(assertion, aliases, record) as Sought, record)
      if (resemblance === undefined) continue
      const gapUs = Math.max(0, (timing.from ?? 0) - record.t, record.t - deadlineOf(timing))
      if (best === undefined || (resemblance.score - best.score || best.gapUs - gapUs) > 0)
        best = { ...resemblance, record, gapUs }
    }
    if (best === undefined) continue
    const { text, record, score } = best
    const when = view.world.isReplayed(record)
      ? ', which repeats an earlier change after a restart'
      : describeTiming(record, timing, afterSeq)
    if (score === 1 && when === '') continue
    const where = record.machine === null ? '' : ` on ${record.machine}`
    return `${text}${where} at ${formatTimeMs(record.t)}${when}`
  }
  return undefined
}

function describeTiming({ t, seq }: TraceRecord, timing: Timing, afterSeq: number): string {
  if (t < (timing.from ?? 0) || seq <= afterSeq) return ', before the window'
  return t > deadlineOf(timing) ? ', after the deadline' : ''
}

/** Returns undefined for a journal line that has fewer than half of the words sought. */
function compare(assertion: Sought, record: TraceRecord): Resemblance | undefined {
  const { event, machine } = record
  if (assertion.kind === 'event') {
    const { kind, ...fields } = assertion.pattern
    const wrong = Object.keys(fields).filter(
      (field) => !matchesField(assertion.pattern, field, record),
    )
    const shown = wrong.filter((field) => field !== 'machine')
    const values = Object.fromEntries(shown.map((field) => [field, fieldOf(record, field) ?? null]))
    return {
      score: 1 / (1 + wrong.length),
      text: shown.length === 0 ? kind : formatFields(values, 'all'),
    }
  }
  if (event.kind !== 'journal.line') return undefined
  const { matcher, on, source } = assertion
  const sought = typeof matcher === 'string' ? matcher : Object.values(matcher).join('')
  const words = sought.toLowerCase().match(/\w+/g) ?? []
  const line = event.text.toLowerCase()
  const found = words.filter((word) => line.includes(word)).length
  const share = matchesText(matcher, event.text) ? 1 : found / (words.length + 1)
  if (share < 1 && (found === 0 || found < words.length / 2)) return undefined
  const isInPlace = (on ?? machine) === machine && isFromSource(event.source, source)
  const text = JSON.stringify(truncate(summarizeLogLine(event.text), MAX_LINE_LENGTH))
  return {
    score: isInPlace ? share : share - 0.01,
    text: source === null ? text : `${text} from ${event.source}`,
  }
}

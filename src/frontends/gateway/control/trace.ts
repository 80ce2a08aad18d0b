import { setTimeout as pause } from 'node:timers/promises'
import { throwIssue } from '../../../base/errors.ts'
import type { Simulation } from '../../../harness/run/simulation.ts'
import { eventKindsOf } from '../../../world/trace/event-schema.ts'
import { formatEvent } from '../../../world/trace/ndjson.ts'
import type { Trace } from '../../../world/trace/trace-store.ts'

/** Which events are told. */
export interface TraceQuery {
  /** Number of the first one. */
  readonly from: number
  /** Undefined for all. */
  readonly kinds: ReadonlySet<string> | undefined
  /** Whether those to come are told as well, until the caller goes or the world is reset. */
  readonly follow: boolean
}

/** Events that are told at once before others get their turn. */
const BLOCK = 500
/** How often somebody who follows is told what is new. */
const LOOK_MS = 50

/**
 * Reads `from`, `only` and `follow`.
 *
 * @throws {SimError} CONTROL_UNKNOWN_PARAMETER, CONTROL_BAD_SEQ, EVENT_UNKNOWN_KIND.
 */
export function readTraceQuery(query: URLSearchParams): TraceQuery {
  const strange = [...query.keys()].find((key) => !['from', 'only', 'follow'].includes(key))
  if (strange !== undefined) {
    throwIssue({
      code: 'CONTROL_UNKNOWN_PARAMETER',
      message: `There is no parameter "${strange.slice(0, 60)}" here.`,
      hint: 'Use from, only and follow, such as ?from=120&only=raft.*&follow.',
    })
  }
  const from = query.get('from') ?? '1'
  if (!/^\d{1,15}$/.test(from)) {
    throwIssue({
      code: 'CONTROL_BAD_SEQ',
      message: `"${from.slice(0, 60)}" is not the number of an event.`,
      hint: 'Write the "seq" of the first event that you want, such as ?from=120.',
    })
  }
  const words = query.getAll('only').flatMap((list) => list.split(','))
  return {
    from: Math.max(1, Number(from)),
    kinds: words.length === 0 ? undefined : new Set(words.flatMap(eventKindsOf)),
    follow: query.has('follow') && query.get('follow') !== 'false',
  }
}

/**
 * Tells events as `etcdsim trace` prints them, in blocks of lines. A line `{"kind":"dropped"}` stands
 * for events that a long run has not kept, and `{"kind":"reset"}` ends what was followed.
 *
 * @param current The run at work: another one after a reset.
 */
export async function* tellTrace(
  current: () => Simulation,
  { from, kinds, follow }: TraceQuery,
): AsyncGenerator<string> {
  const run = current()
  const { trace } = run
  const last = follow ? Number.POSITIVE_INFINITY : trace.length
  let next = from
  while (next <= last) {
    const to = Math.min(last, trace.length, next + BLOCK - 1)
    if (next <= to) {
      const kept = Math.max(next, trace.first)
      const block =
        kept > next
          ? `${JSON.stringify({ kind: 'dropped', from: next, to: kept - 1 })}\n`
          : linesOf(trace, { from: next, to }, kinds)
      next = kept > next ? kept : to + 1
      if (block !== '') yield block
    } else if (current() !== run) {
      yield `${JSON.stringify({ kind: 'reset' })}\n`
      return
    } else {
      await pause(LOOK_MS)
    }
  }
}

function linesOf(
  trace: Trace,
  { from, to }: { readonly from: number; readonly to: number },
  kinds: ReadonlySet<string> | undefined,
): string {
  let lines = ''
  for (let seq = from; seq <= to; seq += 1) {
    const recorded = trace.at(seq)
    if (recorded === undefined || kinds?.has(recorded.event.kind) === false) continue
    lines += `${formatEvent(recorded)}\n`
  }
  return lines
}

import { setTimeout as pause } from 'node:timers/promises'
import { throwIssue } from '../../../base/errors.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import { expandEventKinds } from '../../../world/trace/event-schema.ts'
import { serializeRecord } from '../../../world/trace/ndjson.ts'
import type { Trace } from '../../../world/trace/trace-store.ts'

/** The query parameters of `GET /_sim/trace`. */
export interface TraceQuery {
  /** Sequence number of the first event. */
  readonly from: number
  /** The event kinds to include, or undefined for all. */
  readonly kinds: ReadonlySet<string> | undefined
  /**
   * Whether to keep streaming new events until the client disconnects or the simulation is reset.
   */
  readonly follow: boolean
}

/** Maximum number of events per chunk. */
const CHUNK_EVENTS = 500
/** Interval between checks for new events with `follow`. */
const POLL_INTERVAL_MS = 50

/**
 * Parses `from`, `only` and `follow`.
 * @throws {SimError} CONTROL_UNKNOWN_PARAMETER, CONTROL_BAD_SEQ, EVENT_UNKNOWN_KIND.
 */
export function parseTraceQuery(query: URLSearchParams): TraceQuery {
  const unknownKey = [...query.keys()].find((key) => !['from', 'only', 'follow'].includes(key))
  if (unknownKey !== undefined) {
    throwIssue({
      code: 'CONTROL_UNKNOWN_PARAMETER',
      message: `Unknown query parameter "${unknownKey.slice(0, 60)}".`,
      hint: 'Use from, only and follow, such as ?from=120&only=raft.*&follow.',
    })
  }
  const from = query.get('from') ?? '1'
  if (!/^\d{1,15}$/.test(from)) {
    throwIssue({
      code: 'CONTROL_BAD_SEQ',
      message: `Invalid sequence number "${from.slice(0, 60)}".`,
      hint: 'Use the "seq" of the first event that you want, such as ?from=120.',
    })
  }
  const patterns = query.getAll('only').flatMap((list) => list.split(','))
  return {
    from: Math.max(1, Number(from)),
    kinds: patterns.length === 0 ? undefined : new Set(patterns.flatMap(expandEventKinds)),
    follow: query.has('follow') && query.get('follow') !== 'false',
  }
}

/**
 * Streams events in the format of `etcdsim inspect trace`, in chunks of whole lines. A `{"kind":"dropped"}`
 * line replaces events that are no longer retained, and `{"kind":"reset"}` ends a followed trace.
 * @param current Returns the current simulation, which changes on a reset.
 * @param isDisconnected Ends the stream, which may have no event whose write would fail.
 */
export async function* streamTrace(
  current: () => Simulation,
  { from, kinds, follow }: TraceQuery,
  isDisconnected: () => boolean,
): AsyncGenerator<string> {
  const run = current()
  const { trace } = run
  const last = follow ? Number.POSITIVE_INFINITY : trace.length
  let next = from
  while (next <= last && !isDisconnected()) {
    const to = Math.min(last, trace.length, next + CHUNK_EVENTS - 1)
    if (next <= to) {
      const firstRetained = Math.max(next, trace.first)
      const chunk =
        firstRetained > next
          ? `${JSON.stringify({ kind: 'dropped', from: next, to: firstRetained - 1 })}\n`
          : formatLines(trace, { from: next, to }, kinds)
      next = firstRetained > next ? firstRetained : to + 1
      if (chunk !== '') yield chunk
    } else if (current() !== run) {
      yield `${JSON.stringify({ kind: 'reset' })}\n`
      return
    } else {
      await pause(POLL_INTERVAL_MS)
    }
  }
}

function formatLines(
  trace: Trace,
  { from, to }: { readonly from: number; readonly to: number },
  kinds: ReadonlySet<string> | undefined,
): string {
  let lines = ''
  for (let seq = from; seq <= to; seq += 1) {
    const record = trace.at(seq)
    if (record === undefined || kinds?.has(record.event.kind) === false) continue
    lines += `${serializeRecord(record)}\n`
  }
  return lines
}

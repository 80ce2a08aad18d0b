// The changes of keys with their writers and values, for `inspect history` and for a report.

import { findCaller } from '../../analysis/render/walk/application-rows.ts'
import { formatTime } from '../../base/text/format-time.ts'
import { REDACTED, redactText } from '../../base/text/redact.ts'
import { truncateError, withHashIfCut } from '../../base/text/truncate.ts'
import type { SimTime } from '../../base/time.ts'
import type { RequestAction } from '../../world/actions/action-properties.ts'
import { findWriters, hasGivenUp, type KeyChange } from './writes.ts'

/** A change of a key. */
export interface HistoryEntry {
  /** When the first member applied the change, in microseconds of virtual time. */
  readonly t: SimTime
  /** The host that sent the request, or `expiry`, or `unknown`. Hosts that the trace cannot tell apart are joined by `or`. */
  readonly writer: string
  readonly operation: 'put' | 'delete'
  readonly key: string
  /** Absent for a deletion, a v2 directory, and a value that the trace lacks. Secrets are masked. */
  readonly value?: string
  /** The revision of the v3 API, or the index of the v2 API. */
  readonly revision: number
  readonly api: 'v2' | 'v3'
  /** Present if the writer has given up without seeing the success. */
  readonly isUnacknowledged?: true
  /** Present in a report, if the failed check became false when a member applied the change. */
  readonly isDeciding?: true
}

const MAX_VALUE_LENGTH = 200

/**
 * Returns the host that has sent a request.
 * @param appHosts The hosts of a test's applications, whose requests the trace attributes to the server.
 */
export const findSender = (action: RequestAction, appHosts: ReadonlySet<string>): string =>
  (action.kind === 'raw-request' ? findCaller(action.id, appHosts) : undefined) ?? action.from

/** @param appHosts See `findSender`. */
export function describeChange(change: KeyChange, appHosts: ReadonlySet<string>): HistoryEntry {
  const { record, operation, key, index, api, hasExpired, lastCaller } = change
  const { writers, value } = findWriters(change)
  const hosts = new Set(writers.map(({ outcome }) => findSender(outcome.action, appHosts)))
  return {
    t: record.t,
    writer: hasExpired ? 'expiry' : [...hosts].join(' or ') || lastCaller || 'unknown',
    operation,
    key: redactText(key),
    ...(value !== undefined && { value: redactValue(key, value) }),
    revision: index,
    api,
    ...(writers.length > 0 && writers.every(hasGivenUp) && { isUnacknowledged: true }),
  }
}

/** Also masks the whole value of a key such as `db/password`. */
const redactValue = (key: string, value: string): string =>
  redactText(`${key}="x"`).endsWith('="x"') ? redactText(value) : REDACTED

/** Returns the entry with a long value shortened, so that values which differ still look different. */
export function shortenValue(entry: HistoryEntry): HistoryEntry {
  const { value } = entry
  if (value === undefined) return entry
  return { ...entry, value: withHashIfCut(truncateError(value, MAX_VALUE_LENGTH), value) }
}

/**
 * Formats each entry as its time, writer and revision, in aligned columns, and the change.
 * @param end The time of the report or of the end of the run.
 */
export function formatHistory(entries: readonly HistoryEntry[], end: SimTime) {
  const columns = [
    ({ t }: HistoryEntry) => formatTime(t, end),
    ({ writer }: HistoryEntry) => writer,
    ({ api, revision }: HistoryEntry) => `${api === 'v3' ? 'revision' : 'index'} ${revision}`,
  ].map((format, column) => {
    const width = entries.reduce((most, entry) => Math.max(most, format(entry).length), 0)
    return (entry: HistoryEntry) => format(entry)[column === 0 ? 'padStart' : 'padEnd'](width)
  })
  return entries.map((entry) => {
    const { operation, key, value, isUnacknowledged, isDeciding } = entry
    const parts = [
      `${operation} ${JSON.stringify(key)}`,
      value === undefined ? '' : ` = ${JSON.stringify(value)}`,
      isUnacknowledged ? ' (unacknowledged)' : '',
      isDeciding ? ' <- the check is false after this write' : '',
    ]
    return { start: columns.map((format) => `${format(entry)}  `).join(''), text: parts.join('') }
  })
}

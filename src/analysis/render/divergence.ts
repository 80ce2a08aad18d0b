import { serializeRecord } from '../../world/trace/ndjson.ts'
import type { TraceRecord } from '../../world/trace-record.ts'

/**
 * The first difference between two traces. `left` or `right` is null if that trace has already
 * ended.
 */
export interface Divergence {
  /** Sequence number of the first event that differs. */
  readonly seq: number
  /** The last event common to both traces, or null if there is none. */
  readonly common: TraceRecord | null
  /** The differing event of the first trace. */
  readonly left: TraceRecord | null
  /** The differing event of the second trace. */
  readonly right: TraceRecord | null
}

/** Finds the first event at which two traces differ. Returns undefined if they are identical. */
export function firstDivergence(
  left: Iterable<TraceRecord>,
  right: Iterable<TraceRecord>,
): Divergence | undefined {
  const rights = right[Symbol.iterator]()
  let common: TraceRecord | null = null
  let seq = 0
  for (const a of left) {
    seq += 1
    const other = rights.next()
    const b = other.done === true ? null : other.value
    if (b === null || !isSameRecord(a, b)) return { seq, common, left: a, right: b }
    common = a
  }
  const rest = rights.next()
  if (rest.done === true) return undefined
  return { seq: seq + 1, common, left: null, right: rest.value }
}

/** Renders a divergence with one event per line, in trace file format. */
export function renderDivergence(
  { seq, common, left, right }: Divergence,
  names: { readonly left: string; readonly right: string },
): readonly string[] {
  const width = Math.max(names.left.length, names.right.length, 'both'.length)
  const formatLine = (name: string, recorded: TraceRecord | null): string =>
    `  ${name.padEnd(width)}  ${recorded === null ? '(the run has ended)' : serializeRecord(recorded)}`
  return [
    `The runs first differ at event ${seq}.`,
    ...(common === null ? [] : [formatLine('both', common)]),
    formatLine(names.left, left),
    formatLine(names.right, right),
  ]
}

/**
 * Events are always built with the same field order, so comparing their serialized form is enough.
 */
function isSameRecord(a: TraceRecord, b: TraceRecord): boolean {
  if (a === b) return true
  if (a.t !== b.t || a.event.kind !== b.event.kind) return false
  return serializeRecord(a) === serializeRecord(b)
}

// Places the bars of the applications' lanes beside the rows of a report.
//
// A row stands for the time from its own up to that of the next row. The times within it at which any
// bar begins or ends divide its height into equal slots. However short a bar or a gap is, it is thus
// visible, and the bars of two hosts overlap on the page exactly if they have overlapped in the run.

import { partitionPoint } from '../../../base/sorted.ts'
import { ms, type SimTime } from '../../../base/time.ts'
import type { AppLane, Bar } from './app-lanes.ts'
import type { ReportRow } from './page-report.ts'

/** The part of a bar that lies in one row, from slot `from` up to slot `until`. */
export interface BarPart {
  readonly bar: Bar
  readonly from: number
  readonly until: number
  /** True if the bar ends at the bottom of this part. */
  readonly isLast: boolean
}

export interface RowLayout {
  readonly slots: number
  /** One entry for each lane. */
  readonly lanes: readonly Record<'held' | 'impairments', readonly BarPart[]>[]
  /** The bars that this row names. See `findLabelRow`. */
  readonly labels: readonly { readonly host: string; readonly bar: Bar; readonly isHeld: boolean }[]
}

export function layOutLanes(
  lanes: readonly AppLane[],
  rows: readonly Pick<ReportRow, 'at' | 'actor'>[],
): readonly RowLayout[] {
  const bars = lanes.flatMap(({ held, impairments }) => [...held, ...impairments])
  const changes = [...new Set(bars.flatMap(({ from, until }) => [from, until]))].sort(
    (a, b) => a - b,
  )
  const countUpTo = (t: SimTime) => partitionPoint(changes, (one) => one <= t)
  const labels = lanes.flatMap(({ host, held, impairments }) => [
    ...held.map((bar) => ({ row: findLabelRow(rows, bar, host), host, bar, isHeld: true })),
    ...impairments.map((bar) => ({ row: findLabelRow(rows, bar), host, bar, isHeld: false })),
  ])
  return rows.map(({ at: start }, row) => {
    const next = rows[row + 1]?.at ?? start
    // A row that shares its time with the next one still shows the state at that time.
    const end = Math.max(next, start + 1)
    const slots = countUpTo(end - 1) - countUpTo(start) + 1
    const slotOf = (t: SimTime) => (t >= end ? slots : Math.max(0, countUpTo(t) - countUpTo(start)))
    const cut = (own: readonly Bar[]) =>
      own
        .filter(({ from, until }) => from < end && until > start)
        .map((bar) => ({
          bar,
          from: slotOf(bar.from),
          until: slotOf(bar.until),
          isLast: bar.until <= next,
        }))
    return {
      slots,
      lanes: lanes.map(({ held, impairments }) => ({
        held: cut(held),
        impairments: cut(impairments),
      })),
      labels: labels.flatMap(({ row: own, ...label }) => (own === row ? label : [])),
    }
  })
}

/**
 * Returns the first row at whose time a bar is present, or -1. A row of `host` that follows at once is
 * preferred: the call with which a host takes a key is answered just after the key has changed.
 */
function findLabelRow(
  rows: readonly Pick<ReportRow, 'at' | 'actor'>[],
  bar: Bar,
  host?: string,
): number {
  const isWithin = (at: SimTime) => bar.from <= at && at < bar.until
  const own = rows.findIndex(
    ({ at, actor }) => actor === host && isWithin(at) && at < bar.from + RESPONSE_US,
  )
  return own < 0 ? rows.findIndex(({ at }) => isWithin(at)) : own
}

const RESPONSE_US = ms(100)

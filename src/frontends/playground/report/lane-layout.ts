// Places the bars of the applications' lanes beside the rows of a report.
//
// A row stands for the time from its own up to that of the next row. The times within it at which any
// bar begins or ends divide its height into equal slots. However short a bar or a gap is, it is thus
// visible, and the bars of two hosts overlap on the page exactly if they have overlapped in the run.

import { partitionPoint } from '../../../base/sorted.ts'
import type { SimTime } from '../../../base/time.ts'
import type { AppLane, Bar } from './app-lanes.ts'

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
  /** The bars that are present at the time of this row, but were not at that of the previous one. */
  readonly labels: readonly { readonly host: string; readonly bar: Bar; readonly isHeld: boolean }[]
}

/** @param times The times of the rows, in order. */
export function layOutLanes(
  lanes: readonly AppLane[],
  times: readonly SimTime[],
): readonly RowLayout[] {
  const bars = lanes.flatMap(({ held, impairments }) => [...held, ...impairments])
  const changes = [...new Set(bars.flatMap(({ from, until }) => [from, until]))].sort(
    (a, b) => a - b,
  )
  const countUpTo = (t: SimTime) => partitionPoint(changes, (one) => one <= t)
  return times.map((start, row) => {
    const next = times[row + 1] ?? start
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
    const isNew = ({ from, until }: Bar) =>
      from <= start && start < until && from > (times[row - 1] ?? -1)
    return {
      slots,
      lanes: lanes.map(({ held, impairments }) => ({
        held: cut(held),
        impairments: cut(impairments),
      })),
      labels: lanes.flatMap(({ host, held, impairments }) => [
        ...held.filter(isNew).map((bar) => ({ host, bar, isHeld: true })),
        ...impairments.filter(isNew).map((bar) => ({ host, bar, isHeld: false })),
      ]),
    }
  })
}

// Chooses which calls of a test's applications its report shows.
//
// The starts and ends of faults divide a run into periods. A bug shows in what an application does just
// before and just after such a boundary, however long ago that was. The report therefore keeps the calls
// that are nearest to a boundary or to the failure, counted in calls of their host and not in time.
// A failed write is a boundary for its own host, because the calls after it include its retry.

import type { ApplicationLogRow } from '../../analysis/render/walk/application-rows.ts'
import { partitionPoint } from '../../base/sorted.ts'
import type { SimTime } from '../../base/time.ts'
import { isHarmful } from '../../world/actions/action-properties.ts'
import type { RunView } from '../engine/run-view.ts'

/** What the choice of calls needs to know about a call. */
export interface CallFacts {
  /** `upkeep` is the grant, the renewal or the revocation of a lease. */
  readonly effect: 'write' | 'read' | 'upkeep'
  /** Equal for calls with the same request and the same result, whichever server they have reached. */
  readonly signature: string
  /** For a failed call: equal for calls of one method that have failed in the same way. */
  readonly error?: string
}

/** What an application or the body of a test did or saw, which the trace does not record. */
export interface ClientRow extends ApplicationLogRow {
  readonly kind: 'call' | 'failed' | 'server' | 'process' | 'log'
  /** Present if `kind` is `call` or `failed`. */
  readonly call?: CallFacts
}

/** A call and its place among the faults. */
export interface PlacedCall extends CallFacts {
  /** The number of boundaries up to the call. Period 0 precedes the first fault. */
  readonly period: number
  /** True if the call is routine, and shown only on request. */
  readonly isMinor: boolean
}

/** The number of calls that a report shows. The failed ones have their own quota, or a lost write would disappear. */
const MAX_CALLS = { succeeded: 14, failed: 8 }

/** Returns a function that places the calls of a run, which it must be given in order. */
export function createCallPlacer(run: RunView): (at: SimTime, call: CallFacts) => PlacedCall {
  const times = run.world.effects.all.flatMap(({ action, at, endedAt }) =>
    isHarmful(action) ? [at, endedAt ?? at] : [],
  )
  const boundaries = [...new Set(times)].sort((a, b) => a - b)
  const usualErrors = new Set<string>()
  return (at, call) => {
    const period = partitionPoint(boundaries, (t) => t <= at)
    const { error, effect } = call
    if (error === undefined) return { ...call, period, isMinor: effect === 'upkeep' }
    // An error that also occurs before the first fault is not the effect of a fault.
    if (period === 0) usualErrors.add(error)
    return { ...call, period, isMinor: period > 0 && usualErrors.has(error) }
  }
}

/**
 * Returns the rows of the calls to show.
 * @param rows In order, with equal calls folded.
 * @param lastOf Returns the time of the last call of a row.
 */
export function selectCalls<R extends { readonly actor: string; readonly call?: PlacedCall }>(
  rows: readonly R[],
  lastOf: (row: R) => SimTime,
): readonly R[] {
  const series = new Map<string, { row: R; call: PlacedCall; toStart: number }[]>()
  /** For each host, the number of its successful calls since its last failed write. */
  const sinceFailedWrite = new Map<string, number>()
  for (const row of rows) {
    const { actor, call } = row
    if (call === undefined || call.isMinor) continue
    const hasFailed = call.error !== undefined
    const key = `${actor} ${call.period} ${hasFailed}`
    const own = series.get(key) ?? []
    series.set(key, own)
    const toWrite = hasFailed ? Infinity : (sinceFailedWrite.get(actor) ?? Infinity)
    // The start of the run is no boundary.
    own.push({ row, call, toStart: Math.min(call.period === 0 ? Infinity : own.length, toWrite) })
    if (!hasFailed) sinceFailedWrite.set(actor, toWrite + 1)
    else if (call.effect === 'write') sinceFailedWrite.set(actor, 0)
  }
  const ranked = [...series.values()]
    .flatMap((own) =>
      own
        .toReversed()
        .sort((a, b) => lastOf(b.row) - lastOf(a.row))
        .map((one, toEnd) => ({ ...one, distance: Math.min(one.toStart, toEnd) })),
    )
    .sort(
      (a, b) =>
        a.distance - b.distance ||
        Number(b.call.effect === 'write') - Number(a.call.effect === 'write') ||
        b.call.period - a.call.period,
    )
  return [
    ...ranked.filter(({ call }) => call.error === undefined).slice(0, MAX_CALLS.succeeded),
    ...ranked.filter(({ call }) => call.error !== undefined).slice(0, MAX_CALLS.failed),
  ].map(({ row }) => row)
}

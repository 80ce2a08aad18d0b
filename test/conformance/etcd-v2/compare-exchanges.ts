import { getHeader } from '../../../src/sim/network/http.ts'
import { compareResponses, decodeBody, toHeaders } from './compare-responses.ts'
import type { SimExchange } from './output-collector.ts'
import { raftIndexToleranceAt } from './recorded-facts.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import { COMPARED_REQUEST_HEADERS, END_WINDOW_MS, gapTolerance } from './rules.ts'
import { ENDPOINT_HOST, startOperations } from './topology.ts'

/**
 * E7, E13: compares a machine's requests to the discovery endpoint: their number, order, content
 * and timing.
 */
export function* compareExchanges(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
): Generator<string> {
  const recorded = recording.timeline
    .filter(isExchange)
    .filter(({ from, to }) => from === machine && to === ENDPOINT_HOST)
    .sort((a, b) => a.t_ms - b.t_ms)
  const simulated = run.exchanges.filter(({ from }) => from === machine)
  for (const [position, real] of recorded.entries()) {
    const label = `${machine} request ${position + 1}`
    const sim = simulated[position]
    if (sim === undefined) {
      if (real.t_ms > endMs - END_WINDOW_MS) return
      yield `${label}: none, recorded ${real.method} ${real.path} at ${real.t_ms} ms`
      return
    }
    const where = `${label} (${Math.round(sim.atMs)} ms, recorded ${real.t_ms} ms)`
    for (const difference of compareExchange(recording, real, sim, endMs)) {
      yield `${where}: ${difference}`
    }
    const gapDifference = isFirstOfProcess(recording, machine, recorded, position)
      ? undefined
      : compareGap(recorded, simulated, position)
    if (gapDifference !== undefined) yield `${where}: ${gapDifference}`
  }
  const extra = simulated[recorded.length]
  if (extra === undefined || extra.atMs > endMs - END_WINDOW_MS) return
  yield `${machine}: unexpected request, ${extra.method} ${extra.path} at ${extra.atMs} ms`
}

function* compareExchange(
  recording: Recording,
  real: ExchangeRecord,
  sim: SimExchange,
  endMs: number,
): Generator<string> {
  const realLine = `${real.method} ${real.path} ${real.body ?? ''}`
  const simLine = `${sim.method} ${sim.path} ${sim.body}`
  if (realLine !== simLine) yield `requested ${simLine}, recorded ${realLine}`
  const sent = toHeaders(real.headers)
  for (const name of COMPARED_REQUEST_HEADERS) {
    const recorded = getHeader(sent, name)
    const simulated = getHeader(sim.headers, name)
    if (recorded !== simulated) yield `sent ${name}: ${simulated}, recorded ${recorded}`
  }
  if (hasNoResponse(real, sim, endMs)) return
  const zero = { requestedMs: 0 }
  const difference = compareResponses(
    {
      ...zero,
      status: real.status,
      headers: toHeaders(real.responseHeaders),
      body: real.responseBody ?? '',
    },
    {
      ...zero,
      status: sim.status,
      headers: sim.responseHeaders,
      body: decodeBody(sim.responseBody),
    },
    { raftIndexTolerance: raftIndexToleranceAt(recording, real.t_ms), isSorted: false },
  )
  if (difference !== undefined) yield difference
}

/**
 * Returns true if neither run completed a response. The trace has no event for a long poll that
 * received only headers.
 */
function hasNoResponse(real: ExchangeRecord, sim: SimExchange, endMs: number): boolean {
  if (sim.status !== null) return false
  if (real.status === null) return true
  const isOpen = real.t_ms + (real.dur_ms ?? 0) > endMs - END_WINDOW_MS
  return (real.responseBody ?? '') === '' || isOpen
}

/**
 * Returns true for the first request of a process, whose timing does not depend on the previous
 * request.
 */
function isFirstOfProcess(
  recording: Recording,
  machine: string,
  recorded: readonly ExchangeRecord[],
  position: number,
): boolean {
  const [before, real] = [recorded[position - 1], recorded[position]]
  return startOperations(recording).some(
    (start) =>
      start.machine === machine &&
      start.t_ms > (before?.t_ms ?? 0) &&
      start.t_ms <= (real?.t_ms ?? 0),
  )
}

/** E13: compares the gap between the end of the previous request and the start of this one. */
function compareGap(
  recorded: readonly ExchangeRecord[],
  simulated: readonly SimExchange[],
  position: number,
): string | undefined {
  const [before, real] = [recorded[position - 1], recorded[position]]
  const [simBefore, sim] = [simulated[position - 1], simulated[position]]
  if (before === undefined || real === undefined) return undefined
  if (simBefore === undefined || sim === undefined) return undefined
  const gap = real.t_ms - endOfRecorded(before)
  const simGap = sim.atMs - (simBefore.respondedMs ?? simBefore.failedMs ?? simBefore.atMs)
  if (Math.abs(gap - simGap) <= gapTolerance(gap)) return undefined
  return `${Math.round(simGap)} ms after the previous request, recorded ${gap} ms`
}

function endOfRecorded(exchange: ExchangeRecord): number {
  return exchange.t_ms + (exchange.closedByPeer_ms ?? exchange.dur_ms ?? 0)
}

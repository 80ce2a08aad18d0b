import { headerOf } from '../../../src/sim/network/http.ts'
import { compareAnswers, recordedHeaders, textOf } from './compare-responses.ts'
import type { Played } from './played.ts'
import { raftIndexToleranceAt } from './recorded-facts.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import { COMPARED_REQUEST_HEADERS, END_WINDOW_MS, gapTolerance } from './rules.ts'
import type { SimExchange } from './simulated.ts'
import { ENDPOINT, startsOf } from './topology.ts'

/** E7, E13: requests of a machine to the endpoint, in order, none more and none fewer. */
export function* compareExchanges(
  recording: Recording,
  { run, endMs }: Played,
  machine: string,
): Generator<string> {
  const recorded = recording.timeline
    .filter(isExchange)
    .filter(({ from, to }) => from === machine && to === ENDPOINT)
    .sort((a, b) => a.t_ms - b.t_ms)
  const simulated = run.exchanges.filter(({ from }) => from === machine)
  for (const [position, real] of recorded.entries()) {
    const what = `${machine} request ${position + 1}`
    const sim = simulated[position]
    if (sim === undefined) {
      if (real.t_ms > endMs - END_WINDOW_MS) return
      yield `${what}: none, recorded ${real.method} ${real.path} at ${real.t_ms} ms`
      return
    }
    const where = `${what} (${Math.round(sim.atMs)} ms, recorded ${real.t_ms} ms)`
    for (const difference of compareExchange(recording, real, sim, endMs)) {
      yield `${where}: ${difference}`
    }
    const late = isFirst(recording, machine, recorded, position)
      ? undefined
      : compareGap(recorded, simulated, position)
    if (late !== undefined) yield `${where}: ${late}`
  }
  const extra = simulated[recorded.length]
  if (extra === undefined || extra.atMs > endMs - END_WINDOW_MS) return
  yield `${machine}: one more request, ${extra.method} ${extra.path} at ${extra.atMs} ms`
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
  const sent = recordedHeaders(real.headers)
  for (const name of COMPARED_REQUEST_HEADERS) {
    const recorded = headerOf(sent, name)
    const simulated = headerOf(sim.headers, name)
    if (recorded !== simulated) yield `sent ${name}: ${simulated}, recorded ${recorded}`
  }
  if (isUnanswered(real, sim, endMs)) return
  const zero = { requestedMs: 0 }
  const difference = compareAnswers(
    {
      ...zero,
      status: real.status,
      headers: recordedHeaders(real.responseHeaders),
      body: real.responseBody ?? '',
    },
    { ...zero, status: sim.status, headers: sim.answerHeaders, body: textOf(sim.answer) },
    { raftIndexTolerance: raftIndexToleranceAt(recording, real.t_ms), isSorted: false },
  )
  if (difference !== undefined) yield difference
}

/** A poll whose answer has begun and brought nothing: the trace tells of answers with a body. */
function isUnanswered(real: ExchangeRecord, sim: SimExchange, endMs: number): boolean {
  if (sim.status !== null) return false
  if (real.status === null) return true
  const isOpen = real.t_ms + (real.dur_ms ?? 0) > endMs - END_WINDOW_MS
  return (real.responseBody ?? '') === '' || isOpen
}

/** Whether a request is the first of a process: it follows from nothing that went before. */
function isFirst(
  recording: Recording,
  machine: string,
  recorded: readonly ExchangeRecord[],
  position: number,
): boolean {
  const [before, real] = [recorded[position - 1], recorded[position]]
  return startsOf(recording).some(
    (start) =>
      start.machine === machine &&
      start.t_ms > (before?.t_ms ?? 0) &&
      start.t_ms <= (real?.t_ms ?? 0),
  )
}

/** E13: a request comes as long after the end of the one before it as in the recording. */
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
  const simGap = sim.atMs - (simBefore.answeredMs ?? simBefore.failedMs ?? simBefore.atMs)
  if (Math.abs(gap - simGap) <= gapTolerance(gap)) return undefined
  return `${Math.round(simGap)} ms after the last, recorded ${gap} ms`
}

function endOfRecorded(exchange: ExchangeRecord): number {
  return exchange.t_ms + (exchange.closedByPeer_ms ?? exchange.dur_ms ?? 0)
}

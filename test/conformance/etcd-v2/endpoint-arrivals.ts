import { type Micros, ms } from '../../../src/base/time.ts'
import { type HttpRequest, headerOf } from '../../../src/sim/network/http.ts'
import { recordedHeaders } from './compare-responses.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import { ARRIVAL_PIN_US } from './rules.ts'
import { ENDPOINT } from './topology.ts'

/** When a request reached the registry. */
export interface Arrival {
  readonly atUs: Micros
  /** By how much a simulated one may have to wait for that. */
  readonly mostEarlyUs: Micros
}

/**
 * E5: when requests of machines reached the registry, by machine, method and path. The `nth` of its
 * kind is counted from 1; undefined when the recording has none.
 */
export function arrivalsOf(
  recording: Recording,
): (from: string, request: HttpRequest, nth: number) => Arrival | undefined {
  const exchanges = recording.timeline
    .filter(isExchange)
    .filter(({ to }) => to === ENDPOINT)
    .sort((a, b) => a.t_ms - b.t_ms)
  const taken = takenUs(exchanges)
  const arrivals = new Map<string, Arrival[]>()
  const answeredMs = new Map<string, number>()
  for (const exchange of exchanges) {
    const { from, method, path, t_ms: tMs, dur_ms: durationMs = 0 } = exchange
    const kind = `${from} ${method} ${path}`
    // What follows an answer at once is early only as its predecessors were.
    const isNext = ms(tMs - (answeredMs.get(from) ?? 0)) <= ARRIVAL_PIN_US
    const mostEarlyUs = isNext ? Number.POSITIVE_INFINITY : ARRIVAL_PIN_US
    const arrival = { atUs: taken.get(exchange) ?? ms(tMs), mostEarlyUs }
    arrivals.set(kind, [...(arrivals.get(kind) ?? []), arrival])
    answeredMs.set(from, tMs + durationMs)
  }
  return (from, { method, path }, nth) => arrivals.get(`${from} ${method} ${path}`)?.[nth - 1]
}

/** Between two requests whose order the answers tell. */
const APART_US = 300

/**
 * When the registry took requests that were under way together: a write came after every read that
 * knows nothing of it, and before every one that does.
 */
function takenUs(exchanges: readonly ExchangeRecord[]): ReadonlyMap<ExchangeRecord, Micros> {
  const taken = new Map<ExchangeRecord, Micros>()
  const isWrite = ({ method }: ExchangeRecord) => method !== 'GET'
  for (const write of exchanges.filter(isWrite)) {
    const index = indexOf(write)
    const ignorant = exchanges.filter((read) => {
      return !isWrite(read) && isDuring(write, read.t_ms) && indexOf(read) < index
    })
    const last = Math.max(write.t_ms, ...ignorant.map(({ t_ms: tMs }) => tMs))
    if (last > write.t_ms) taken.set(write, ms(last) + APART_US)
  }
  for (const write of exchanges.filter(isWrite)) {
    const writtenUs = taken.get(write) ?? ms(write.t_ms)
    for (const read of exchanges) {
      const knows = !isWrite(read) && isDuring(read, write.t_ms) && indexOf(read) >= indexOf(write)
      const isEarly = (taken.get(read) ?? ms(read.t_ms)) <= writtenUs
      if (knows && isEarly) taken.set(read, writtenUs + APART_US)
    }
  }
  return taken
}

/** Whether a time lies between a request and the headers of its answer. */
function isDuring({ t_ms: beganMs, headers_ms: headersMs }: ExchangeRecord, atMs: number): boolean {
  return headersMs !== undefined && atMs >= beganMs && atMs <= beganMs + headersMs
}

/** The registry's index when it answered; not a number where it was not asked. */
function indexOf({ responseHeaders }: ExchangeRecord): number {
  return Number(headerOf(recordedHeaders(responseHeaders), 'X-Etcd-Index') ?? Number.NaN)
}

import { type Micros, ms } from '../../../src/base/time.ts'
import { getHeader, type HttpRequest } from '../../../src/sim/network/http.ts'
import { toHeaders } from './compare-responses.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import { MAX_ARRIVAL_HOLD_US } from './rules.ts'
import { ENDPOINT_HOST } from './topology.ts'

/** The time at which a recorded request reached the discovery registry. */
export interface RegistryArrival {
  readonly atUs: Micros
  /** Maximum time to hold back a simulated request that arrives before `atUs`. */
  readonly maxHoldUs: Micros
}

/**
 * E5: returns a lookup for the recorded arrival of the `nth` request (from 1) with a given sender,
 * method and path.
 */
export function createArrivalLookup(
  recording: Recording,
): (from: string, request: HttpRequest, nth: number) => RegistryArrival | undefined {
  const exchanges = recording.timeline
    .filter(isExchange)
    .filter(({ to }) => to === ENDPOINT_HOST)
    .sort((a, b) => a.t_ms - b.t_ms)
  const adjusted = orderConcurrentRequests(exchanges)
  const arrivals = new Map<string, RegistryArrival[]>()
  const respondedMs = new Map<string, number>()
  for (const exchange of exchanges) {
    const { from, method, path, t_ms: tMs, dur_ms: durationMs = 0 } = exchange
    const kind = `${from} ${method} ${path}`
    // A request that directly follows a response inherits the timing error of its predecessors, so
    // it may be held for any time.
    const isNext = ms(tMs - (respondedMs.get(from) ?? 0)) <= MAX_ARRIVAL_HOLD_US
    const maxHoldUs = isNext ? Number.POSITIVE_INFINITY : MAX_ARRIVAL_HOLD_US
    const arrival = { atUs: adjusted.get(exchange) ?? ms(tMs), maxHoldUs }
    arrivals.set(kind, [...(arrivals.get(kind) ?? []), arrival])
    respondedMs.set(from, tMs + durationMs)
  }
  return (from, { method, path }, nth) => arrivals.get(`${from} ${method} ${path}`)?.[nth - 1]
}

/** Spacing between two concurrent requests whose order is inferred from their responses. */
const SPACING_US = 300

/**
 * Orders concurrent requests by X-Etcd-Index: a write comes after every read that did not see it,
 * and before every read that did. Returns the adjusted times.
 */
function orderConcurrentRequests(
  exchanges: readonly ExchangeRecord[],
): ReadonlyMap<ExchangeRecord, Micros> {
  const adjusted = new Map<ExchangeRecord, Micros>()
  const isWrite = ({ method }: ExchangeRecord) => method !== 'GET'
  for (const write of exchanges.filter(isWrite)) {
    const index = indexOf(write)
    const earlierReads = exchanges.filter((read) => {
      return !isWrite(read) && isDuring(write, read.t_ms) && indexOf(read) < index
    })
    const last = Math.max(write.t_ms, ...earlierReads.map(({ t_ms: tMs }) => tMs))
    if (last > write.t_ms) adjusted.set(write, ms(last) + SPACING_US)
  }
  for (const write of exchanges.filter(isWrite)) {
    const writtenUs = adjusted.get(write) ?? ms(write.t_ms)
    for (const read of exchanges) {
      const sawWrite =
        !isWrite(read) && isDuring(read, write.t_ms) && indexOf(read) >= indexOf(write)
      const isEarly = (adjusted.get(read) ?? ms(read.t_ms)) <= writtenUs
      if (sawWrite && isEarly) adjusted.set(read, writtenUs + SPACING_US)
    }
  }
  return adjusted
}

/** Returns true if a time is between a request and its response headers. */
function isDuring({ t_ms: beganMs, headers_ms: headersMs }: ExchangeRecord, atMs: number): boolean {
  return headersMs !== undefined && atMs >= beganMs && atMs <= beganMs + headersMs
}

/** Returns the X-Etcd-Index of a response, or NaN if the request did not reach the registry. */
function indexOf({ responseHeaders }: ExchangeRecord): number {
  return Number(getHeader(toHeaders(responseHeaders), 'X-Etcd-Index') ?? Number.NaN)
}

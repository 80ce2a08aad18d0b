import { ms } from '../../../src/base/time.ts'
import type { Headers, Method } from '../../../src/sim/network/http.ts'
import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import { LIMIT_SLACK_MS, worldTime } from './rules.ts'

/** The exchange at a place of the timeline; undefined when it is a command. */
export function exchangeAt(recording: Recording, id: number): ExchangeRecord | undefined {
  const entry = recording.timeline[id]
  return entry !== undefined && isExchange(entry) ? entry : undefined
}

/** What a recorded exchange sent, without its address. */
export function recordedRequest({
  t_ms: atMs,
  method,
  headers,
  body,
  dur_ms: durMs,
}: ExchangeRecord) {
  return { atMs, method, headers, body: body ?? '', limitMs: (durMs ?? 0) + LIMIT_SLACK_MS }
}

/** A request of somebody outside. */
export interface OutsideRequest {
  /** Names the answer. */
  readonly id: string
  readonly atMs: number
  readonly method: string
  readonly url: string
  readonly headers?: Readonly<Record<string, string | number>>
  readonly body?: string
  readonly limitMs: number
}

/** The intervention that makes a request; headers that the client adds itself are left to it. */
export function requestStep(request: OutsideRequest): PlannedStep {
  const { id, atMs, method, url, headers = {}, body = '', limitMs } = request
  return {
    at: worldTime(atMs),
    does: {
      kind: 'request',
      id,
      via: 'operator',
      // The recordings know no other methods.
      method: method as Method,
      url,
      headers: ownHeaders(headers),
      body,
      redirects: 0,
      timeoutUs: ms(limitMs),
    },
  }
}

const ADDED_BY_CLIENT: ReadonlySet<string> = new Set([
  'content-length',
  'host',
  'user-agent',
  'accept-encoding',
])

function ownHeaders(headers: Readonly<Record<string, string | number>>): Headers {
  return Object.entries(headers)
    .filter(([name]) => !ADDED_BY_CLIENT.has(name.toLowerCase()))
    .map(([name, value]) => [name, String(value)])
}

import { ms } from '../../../src/base/time.ts'
import type { Headers, Method } from '../../../src/sim/network/http.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import { type ExchangeRecord, isExchange, type Recording } from './recording.ts'
import { TIMEOUT_SLACK_MS, worldTime } from './rules.ts'

/** Returns the exchange at an index of the timeline, or undefined if that entry is a command. */
export function exchangeAt(recording: Recording, id: number): ExchangeRecord | undefined {
  const entry = recording.timeline[id]
  return entry !== undefined && isExchange(entry) ? entry : undefined
}

/** Extracts the request from a recorded exchange. The caller adds the ID and URL. */
export function recordedRequest({
  t_ms: atMs,
  method,
  headers,
  body,
  dur_ms: durMs,
}: ExchangeRecord) {
  return { atMs, method, headers, body: body ?? '', timeoutMs: (durMs ?? 0) + TIMEOUT_SLACK_MS }
}

/** A request from the operator's host. */
export interface ExternalRequest {
  /** Key under which the response is collected. */
  readonly id: string
  readonly atMs: number
  readonly method: string
  readonly url: string
  readonly headers?: Readonly<Record<string, string | number>>
  readonly body?: string
  readonly timeoutMs: number
}

/**
 * Returns the step that sends a request. Headers that the simulated client adds itself are removed.
 */
export function requestStep(request: ExternalRequest): ScheduledStep {
  const { id, atMs, method, url, headers = {}, body = '', timeoutMs } = request
  return {
    at: worldTime(atMs),
    action: {
      kind: 'request',
      id,
      from: 'operator',
      // Recordings contain only valid methods.
      method: method as Method,
      url,
      headers: explicitHeaders(headers),
      body,
      redirects: 0,
      timeoutUs: ms(timeoutMs),
    },
  }
}

const ADDED_BY_CLIENT: ReadonlySet<string> = new Set([
  'content-length',
  'host',
  'user-agent',
  'accept-encoding',
])

function explicitHeaders(headers: Readonly<Record<string, string | number>>): Headers {
  return Object.entries(headers)
    .filter(([name]) => !ADDED_BY_CLIENT.has(name.toLowerCase()))
    .map(([name, value]) => [name, String(value)])
}

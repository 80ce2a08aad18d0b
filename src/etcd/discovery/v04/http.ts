// The part of go-etcd that 0.4 discovery needs: one request with its redirects and its retry.

import { ms, NEVER, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type {
  ExchangeId,
  Headers,
  Method,
  ResponseHead,
  Timeouts,
} from '../../../sim/network/http.ts'
import { getHeader } from '../../../sim/network/http.ts'
import { parseRequestTarget, resolveLocation } from '../../../sim/network/request-url.ts'
import type { DiscoveryPurpose } from '../../shared/discovery-event.ts'
import type { DiscoveryResponse } from './decision.ts'

/** Fires when the delay after a failed attempt ends. Keyed by the call's `key`. */
export const DISCOVERY_RETRY_TIMER = 'discovery-retry'

export interface GoEtcdRequest {
  readonly purpose: DiscoveryPurpose
  readonly method: Method
  /** Absolute URL. Every attempt starts here, even after a redirect. */
  readonly url: string
  /** URL-encoded form; empty for no body. */
  readonly body: string
}

/**
 * State of one go-etcd request across its retries and redirects.
 *
 * Source: etcd v0.4.9, go-etcd, etcd/requests.go, sendKeyRequest and handleResp.
 */
export interface GoEtcdCall {
  readonly request: GoEtcdRequest
  /** Key of the retry timer. Concurrent calls need different keys. */
  readonly key: number
  /** Attempts started so far: 1 or 2. */
  attempts: number
  /** Redirects followed in the current attempt. */
  redirects: number
  /** URL of the current or most recent exchange. */
  url: string
  /** Null during the retry delay. */
  exchange: ExchangeId | null
  head: ResponseHead | null
  body: string
}

export type GoEtcdResult =
  | { readonly kind: 'response'; readonly response: DiscoveryResponse }
  /** Both attempts failed. */
  | { readonly kind: 'unreachable' }

/** go-etcd makes two attempts per known endpoint, and discovery has one endpoint. */
const MAX_ATTEMPTS = 2
const RETRY_DELAY_US = ms(200)
/** Go's net/http stops at the tenth redirect, before an eleventh request. */
const MAX_REQUESTS = 10
/**
 * go-etcd limits only the dial. Since Go 1.13 a dial also enables TCP keep-alive, and the recordings
 * are of a build with Go 1.19. Departure: a build of 2014 waits forever for a host that has lost power.
 * See `keep-alive-of-0-4` in docs/fidelity.md.
 */
const TIMEOUTS: Timeouts = { dial: seconds(1), header: NEVER, total: NEVER, hasKeepAlive: true }
/** The statuses that go-etcd returns to its caller. Any other is retried or redirected. */
const FINAL_STATUSES: ReadonlySet<number> = new Set([200, 201, 400, 403, 404, 412])

export function startGoEtcdCall(request: GoEtcdRequest, key: number, system: System): GoEtcdCall {
  const call: GoEtcdCall = {
    request,
    key,
    attempts: 0,
    redirects: 0,
    url: request.url,
    exchange: null,
    head: null,
    body: '',
  }
  startAttempt(call, system)
  return call
}

export function isGoEtcdInput(call: GoEtcdCall, input: ProgramInput): boolean {
  switch (input.kind) {
    case 'timer':
      return input.timer === DISCOVERY_RETRY_TIMER && input.key === call.key
    case 'head':
    case 'chunk':
    case 'ended':
    case 'failed':
      return input.exchange === call.exchange
    default:
      return false
  }
}

/** Handles an input of this call. Returns the result once the call has finished. */
export function advanceGoEtcdCall(
  call: GoEtcdCall,
  input: ProgramInput,
  system: System,
): GoEtcdResult | undefined {
  switch (input.kind) {
    case 'timer':
      return retry(call, system)
    case 'head':
      call.head = input.head
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') call.body += input.body
      return undefined
    case 'ended':
      return handleResponse(call, system)
    case 'failed':
      return handleFailure(call, system)
    default:
      return undefined
  }
}

export function cloneGoEtcdCall(call: GoEtcdCall): GoEtcdCall {
  return { ...call }
}

function handleResponse(call: GoEtcdCall, system: System): GoEtcdResult | undefined {
  const status = call.head?.status ?? 0
  if (FINAL_STATUSES.has(status)) {
    return { kind: 'response', response: { status, body: call.body } }
  }
  if (status === 307) return followRedirect(call, system)
  if (status === 500) return scheduleRetry(call, system)
  return retry(call, system)
}

/**
 * Follows a redirect as net/http does. A redirect does not count as an attempt, and the next
 * attempt starts at the original URL.
 *
 * Departure: binaries built in 2014 did not follow a redirected PUT in net/http. go-etcd switched
 * to the new host instead, which used up an attempt. The recordings were made with a newer Go.
 * See `redirected-registration` in docs/fidelity.md.
 *
 * Source: test/fixtures/etcd-0.4/own-discovery-cluster.json; Go 1.19, net/http/client.go,
 * defaultCheckRedirect.
 */
function followRedirect(call: GoEtcdCall, system: System): GoEtcdResult | undefined {
  const location = call.head === null ? undefined : getHeader(call.head.headers, 'Location')
  const next = location === undefined ? undefined : resolveLocation(call.url, location)
  call.redirects += 1
  if (next === undefined || call.redirects >= MAX_REQUESTS) return scheduleRetry(call, system)
  return send(call, next, call.url, system)
}

/** Retries at once if the body of a final response was truncated, and after a delay otherwise. */
function handleFailure(call: GoEtcdCall, system: System): GoEtcdResult | undefined {
  if (call.head !== null && FINAL_STATUSES.has(call.head.status)) return retry(call, system)
  return scheduleRetry(call, system)
}

/** go-etcd sleeps even after the last attempt, before it reports the failure. */
function scheduleRetry(call: GoEtcdCall, system: System): undefined {
  call.exchange = null
  system.setTimer(DISCOVERY_RETRY_TIMER, call.key, RETRY_DELAY_US)
}

function retry(call: GoEtcdCall, system: System): GoEtcdResult | undefined {
  if (call.attempts >= MAX_ATTEMPTS) return { kind: 'unreachable' }
  return startAttempt(call, system)
}

function startAttempt(call: GoEtcdCall, system: System): undefined {
  call.attempts += 1
  call.redirects = 0
  return send(call, call.request.url, null, system)
}

function send(call: GoEtcdCall, url: string, referer: string | null, system: System): undefined {
  call.url = url
  call.head = null
  call.body = ''
  const target = parseRequestTarget(url)
  if (target === undefined) return scheduleRetry(call, system)
  const { method, body, purpose } = call.request
  const headers = requestHeaders(target.authority, body, referer)
  const request = { method, path: target.path, headers, body, purpose }
  call.exchange = system.request(target.endpoint, request, TIMEOUTS)
}

/** Returns the headers in the order seen in the recordings. */
function requestHeaders(authority: string, body: string, referer: string | null): Headers {
  const headers: [string, string][] = [
    ['Host', authority],
    ['User-Agent', 'Go-http-client/1.1'],
  ]
  if (body !== '') {
    headers.push(['Content-Length', String(body.length)])
    headers.push(['Content-Type', 'application/x-www-form-urlencoded; param=value'])
  }
  if (referer !== null) headers.push(['Referer', referer])
  headers.push(['Accept-Encoding', 'gzip'])
  return headers
}

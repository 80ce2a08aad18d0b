// The part of etcd's v2 client library that v2 discovery needs: one request at a time to a single
// endpoint, with redirects, a timeout and an optional HTTP proxy. It never retries a request.

import { parseUrl } from '../../../base/go/url.ts'
import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatGoDialError } from '../../../sim/network/go-errors.ts'
import {
  type ConnectionFailure,
  type ExchangeId,
  getHeader,
  type Headers,
  type ResponseHead,
  type Timeouts,
} from '../../../sim/network/http.ts'
import { escapePath, parseRequestTarget } from '../../../sim/network/request-url.ts'
import type { DiscoveryPurpose } from '../../shared/discovery-event.ts'
import { parseRegistryResponse, type RegistryResponse } from './response.ts'

/** A timer that fires without delay, to report a URL that cannot be dialed. */
export const INVALID_URL_TIMER = 'v2-discovery-invalid-url'

/** Covers a whole request, including redirects. Watches have no timeout. */
const REQUEST_TIMEOUT_US = seconds(5)
/**
 * The dial timeout. It is longer than the request timeout, so it affects only watches, which have
 * no request timeout.
 */
const DIAL_TIMEOUT_US = seconds(30)
const MAX_REDIRECTS = 10

/** The address of the discovery service. */
export interface RegistryAddress {
  /** `scheme://host:port`; empty for a URL without a scheme. */
  readonly base: string
  /** `base` plus the query of the discovery URL, as etcd's log lines and errors show it. */
  readonly endpoint: string
  /** URL of the HTTP proxy; empty for none. */
  readonly proxy: string
}

/** A v2 API request. `path` includes the query, and `form` is a URL-encoded body. */
export type RegistryRequest =
  | { readonly kind: 'get' | 'watch'; readonly path: string }
  | { readonly kind: 'put'; readonly path: string; readonly form: string }

/** State of one request across its redirects. */
export interface RegistryCall {
  readonly address: RegistryAddress
  readonly request: RegistryRequest
  readonly purpose: DiscoveryPurpose
  /** When the request times out, on the monotonic clock. Null for a watch, which has no timeout. */
  readonly deadline: Micros | null
  /** Redirects followed so far. */
  redirects: number
  /** URL of the current exchange. */
  url: string
  /** The current exchange, or null if `url` cannot be dialed. */
  exchange: ExchangeId | null
  /** Null until the response headers arrive. */
  head: ResponseHead | null
  body: string
}

export type CallResult = RegistryResponse | { readonly kind: 'timeout' }

export function startCall(
  address: RegistryAddress,
  request: RegistryRequest,
  purpose: DiscoveryPurpose,
  system: System,
): RegistryCall {
  const call: RegistryCall = {
    address,
    request,
    purpose,
    deadline: request.kind === 'watch' ? null : system.monotonic() + REQUEST_TIMEOUT_US,
    redirects: 0,
    url: address.base + request.path,
    exchange: null,
    head: null,
    body: '',
  }
  send(call, system)
  return call
}

export function isCallInput({ exchange }: RegistryCall, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === INVALID_URL_TIMER
  const isResponse = 'exchange' in input && input.kind !== 'request' && input.kind !== 'aborted'
  return isResponse && input.exchange === exchange
}

/** Handles an input that matches `isCallInput`. Returns the result once the call has finished. */
export function advanceCall(
  call: RegistryCall,
  input: ProgramInput,
  system: System,
): CallResult | undefined {
  switch (input.kind) {
    case 'timer':
      return clusterError(formatInvalidUrlError(call.url))
    case 'head':
      call.head = input.head
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') call.body += input.body
      return undefined
    case 'ended':
      return handleResponse(call, system)
    case 'failed':
      return handleFailure(call, input.failure)
    default:
      return undefined
  }
}

const clusterError = (detail: string): CallResult => ({ kind: 'cluster-error', detail })

/**
 * Parses a complete response, or follows it if it is a redirect. A redirect keeps the method, the
 * body and even the Host header. A relative location is not resolved, so it cannot be dialed.
 *
 * Source: etcd v3.4.23, client/client.go, redirectFollowingHTTPClient.Do and redirectedHTTPAction.
 */
function handleResponse(call: RegistryCall, system: System): CallResult | undefined {
  const head = call.head ?? { status: 0, headers: [] }
  if (head.status < 300 || head.status > 399) {
    return parseRegistryResponse(head, call.body, call.address.endpoint)
  }
  const location = getHeader(head.headers, 'Location') ?? ''
  if (location === '') return clusterError('location header not set')
  if (call.redirects >= MAX_REDIRECTS) return clusterError('client: too many redirects')
  call.redirects += 1
  call.url = location
  call.head = null
  call.body = ''
  send(call, system)
  return undefined
}

/** Converts a connection failure into the error that Go's net package reports. */
function handleFailure(call: RegistryCall, failure: ConnectionFailure): CallResult {
  const isTimeout = failure.endsWith('-timeout')
  if (isTimeout && call.deadline !== null) return { kind: 'timeout' }
  if (failure === 'reset') return clusterError(call.head === null ? 'EOF' : 'unexpected EOF')
  const proxy = parseRequestTarget(call.address.proxy)
  const dialed = (proxy ?? parseRequestTarget(call.url))?.endpoint ?? { host: '', port: 0 }
  // A watch has no deadline, so it can time out only in the lookup or the dial.
  const cause = isTimeout && failure !== 'lookup-timeout' ? 'dial-timeout' : failure
  const message = formatGoDialError(dialed, cause) ?? ''
  return clusterError(proxy === undefined ? message : `proxyconnect tcp: ${message}`)
}

/** Returns the net/http error for a URL that cannot be dialed. */
function formatInvalidUrlError(url: string): string {
  const parsed = parseUrl(url)
  const { scheme, authority } = parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '' }
  if (scheme !== 'http' && scheme !== 'https') return `unsupported protocol scheme "${scheme}"`
  if (authority === '' || authority.startsWith(':')) return 'http: no Host in request URL'
  return `dial tcp: address ${authority.slice(authority.lastIndexOf(':') + 1)}: invalid port`
}

function send(call: RegistryCall, system: System): void {
  const { address, request } = call
  const target = parseRequestTarget(call.url)
  if (target === undefined) {
    call.exchange = null
    system.setTimer(INVALID_URL_TIMER, 0, 0)
    return
  }
  const proxy = parseRequestTarget(address.proxy)
  const body = request.kind === 'put' ? request.form : ''
  const outgoing = {
    method: request.kind === 'put' ? 'PUT' : 'GET',
    // A request to a proxy carries the absolute URL.
    path: (proxy === undefined ? '' : target.base) + escapePath(target.path),
    headers: requestHeaders(address, body),
    body,
    purpose: call.purpose,
  } as const
  const { endpoint } = proxy ?? target
  call.exchange = system.request(endpoint, outgoing, requestTimeouts(call, system))
}

function requestHeaders({ base }: RegistryAddress, body: string): Headers {
  const form: Headers =
    body === ''
      ? []
      : [
          ['Content-Length', String(body.length)],
          ['Content-Type', 'application/x-www-form-urlencoded'],
        ]
  return [
    ['Host', base.slice(base.indexOf('//') + 2)],
    ['User-Agent', 'Go-http-client/1.1'],
    ...form,
    ['Accept-Encoding', 'gzip'],
  ]
}

/** Source: etcd v3.4.23, v2discovery/discovery.go, newDiscovery; pkg/transport, NewTransport. */
function requestTimeouts({ deadline }: RegistryCall, system: System): Timeouts {
  if (deadline === null)
    return { dial: DIAL_TIMEOUT_US, header: NEVER, total: NEVER, hasKeepAlive: true }
  const total = Math.max(1, deadline - system.monotonic())
  return { dial: total, header: NEVER, total }
}

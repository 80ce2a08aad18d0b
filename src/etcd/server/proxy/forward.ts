import { compareStrings } from '../../../base/sorted.ts'
import { NEVER } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ExchangeId,
  getHeader,
  type Headers,
  type HttpRequest,
} from '../../../sim/network/http.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import { CORS_HEADERS } from '../api/responses.ts'
import { logLine } from '../logger.ts'
import { formatConnectionFailure } from '../transport/failure.ts'
import type { ForwardedRequest, ProxiedRequest, ProxyEndpoint, V2Proxy } from './state.ts'

/** Timer that makes a failed endpoint available again. Its key is the endpoint's number. */
export const RETEST_TIMER = 'proxy-retest'

const PACKAGE = 'proxy/httpproxy'

/**
 * Forwards a client's request, trying each available endpoint in turn.
 *
 * Source: etcd v3.4.23, proxy/httpproxy/reverse.go, ServeHTTP.
 */
export function forwardProxyRequest(proxy: V2Proxy, proxied: ProxiedRequest, system: System): void {
  const endpoints = availableEndpoints(proxy)
  if (endpoints.length === 0) {
    logLine(system, 'I', PACKAGE, 'zero endpoints currently available')
    sendError(proxied.exchange, 503, 'httpproxy: zero endpoints currently available', system)
    return
  }
  tryEndpoint(proxy, { ...proxied, endpoints, position: 0, head: null, body: '' }, system)
}

/** Returns the endpoints that are not marked as failed. */
export function availableEndpoints({ endpoints, failed }: V2Proxy): readonly ProxyEndpoint[] {
  return endpoints.filter(({ number }) => !failed.has(number))
}

function tryEndpoint(proxy: V2Proxy, attempt: ForwardedRequest, system: System): void {
  const { request, endpoints, position } = attempt
  const endpoint = endpoints[position]
  if (endpoint === undefined) {
    const text = `unable to get response from ${endpoints.length} endpoint(s)`
    logLine(system, 'I', PACKAGE, text)
    sendError(attempt.exchange, 502, `httpproxy: ${text}`, system)
    return
  }
  const target = parseRequestTarget(endpoint.url)
  const headers = forwardedHeaders(request, attempt.client)
  const timeouts = { dial: proxy.config.proxyTimes.dialUs, header: NEVER, total: NEVER }
  const address = target?.endpoint ?? { host: '', port: 0 }
  const upstream = system.request(address, { ...request, headers }, timeouts)
  proxy.forwards.set(upstream, attempt)
}

function sendError(exchange: ExchangeId, status: number, message: string, system: System): void {
  const headers: Headers = [...CORS_HEADERS, ['Content-Type', 'application/json']]
  system.sendResponse(exchange, { status, headers }, JSON.stringify({ message }))
}

/** Returns true if the input belongs to a forwarded request or is the retest timer. */
export function isForwardInput(proxy: V2Proxy, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === RETEST_TIMER
  return 'exchange' in input && input.kind !== 'request' && proxy.forwards.has(input.exchange)
}

/**
 * Handles a member's response or the retest timer. The response is buffered and relayed in one
 * piece, so a watch client receives nothing before its event.
 */
export function handleForwardInput(proxy: V2Proxy, input: ProgramInput, system: System): void {
  if (input.kind === 'timer') {
    retest(proxy, input.key, system)
    return
  }
  if (!('exchange' in input)) return
  const attempt = proxy.forwards.get(input.exchange)
  if (attempt === undefined) return
  switch (input.kind) {
    case 'head':
      attempt.head = input.head
      return
    case 'chunk':
      if (typeof input.body === 'string') attempt.body += input.body
      return
    case 'response':
      attempt.head = { status: input.status, headers: [] }
      if (typeof input.body === 'string') attempt.body = input.body
      proxy.forwards.delete(input.exchange)
      relayResponse(attempt, system)
      return
    case 'ended':
      proxy.forwards.delete(input.exchange)
      relayResponse(attempt, system)
      return
    case 'failed':
      proxy.forwards.delete(input.exchange)
      if (attempt.head === null) handleEndpointFailure(proxy, attempt, input.failure, system)
      else system.drop(attempt.exchange)
      return
    default:
  }
}

function relayResponse({ exchange, head, body, request }: ForwardedRequest, system: System): void {
  const kept = withoutSingleHop(head?.headers ?? [])
  const hasLength = kept.some(([name]) => name.toLowerCase() === 'content-length')
  const length: Headers =
    hasLength || request.method === 'HEAD' ? [] : [['Content-Length', String(body.length)]]
  const headers: Headers = [...CORS_HEADERS, ...kept, ...length]
  system.sendResponse(exchange, { status: head?.status ?? 200, headers }, body)
}

function handleEndpointFailure(
  proxy: V2Proxy,
  attempt: ForwardedRequest,
  failure: Extract<ProgramInput, { kind: 'failed' }>['failure'],
  system: System,
): void {
  const endpoint = attempt.endpoints[attempt.position]
  if (endpoint !== undefined) {
    const { number, url } = endpoint
    const reason = formatConnectionFailure(url, failure)
    logLine(system, 'I', PACKAGE, `failed to direct request to ${url}: ${reason}`)
    if (!proxy.failed.has(number)) {
      proxy.failed.set(number, url)
      logLine(system, 'I', PACKAGE, `marked endpoint ${url} unavailable`)
      const { failureWaitUs } = proxy.config.proxyTimes
      if (failureWaitUs > 0) system.setTimer(RETEST_TIMER, number, failureWaitUs)
    }
  }
  tryEndpoint(proxy, { ...attempt, position: attempt.position + 1 }, system)
}

function retest(proxy: V2Proxy, number: number, system: System): void {
  const url = proxy.failed.get(number)
  if (url === undefined) return
  proxy.failed.delete(number)
  logLine(system, 'I', PACKAGE, `marked endpoint ${url} available, to retest connectivity`)
}

/** Aborts the forwarded requests of a client that disconnected. */
export function abortForwardedRequests(proxy: V2Proxy, exchange: ExchangeId, system: System): void {
  for (const [upstream, attempt] of proxy.forwards) {
    if (attempt.exchange !== exchange) continue
    proxy.forwards.delete(upstream)
    system.abort(upstream)
  }
}

/**
 * Hop-by-hop headers.
 *
 * Source: etcd v3.4.23, proxy/httpproxy/reverse.go, singleHopHeaders.
 */
const SINGLE_HOP: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'te',
  'trailers',
  'transfer-encoding',
  'upgrade',
])

const FORWARDED = 'X-Forwarded-For'

/** Headers that Go's HTTP client writes before all others, in this order. */
const LEADING_HEADERS = ['Host', 'User-Agent', 'Content-Length']

function withoutSingleHop(headers: Headers): Headers {
  return headers.filter(([name]) => !SINGLE_HOP.has(name.toLowerCase()))
}

/**
 * Returns the headers of a forwarded request. The client's address is appended to
 * `X-Forwarded-For`, and Go's default `User-Agent` and `Accept-Encoding` are added if the client
 * sent none. The order and values were captured from a real proxy.
 *
 * Source: etcd v3.4.23, proxy/httpproxy/reverse.go, maybeSetForwardedFor; Go 1.19, net/http,
 * Request.write and persistConn.roundTrip.
 */
export function forwardedHeaders({ method, headers }: HttpRequest, client: string): Headers {
  const isFirst = (name: string) => LEADING_HEADERS.some((first) => isSame(first, name))
  const passed = withoutSingleHop(headers).filter(([name]) => !isSame(name, 'Trailer'))
  const earlier = passed.filter(([name]) => isSame(name, FORWARDED)).map(([, value]) => value)
  const others = passed.filter(([name]) => !isFirst(name) && !isSame(name, FORWARDED))
  const first = LEADING_HEADERS.flatMap((name): Headers => {
    const value = getHeader(passed, name) ?? (name === 'User-Agent' ? 'Go-http-client/1.1' : '')
    return value === '' ? [] : [[name, value]]
  })
  const named: Headers = [...others, [FORWARDED, [...earlier, client].join(', ')]]
  const sorted = [...named].sort(([a], [b]) => compareStrings(a, b))
  const isPlain = ['Accept-Encoding', 'Range'].every(
    (name) => getHeader(passed, name) === undefined,
  )
  const encoding: Headers = isPlain && method !== 'HEAD' ? [['Accept-Encoding', 'gzip']] : []
  return [...first, ...sorted, ...encoding]
}

const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()

import { NEVER } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ExchangeId,
  type Headers,
  type HttpRequest,
  headerOf,
} from '../../../sim/network/http.ts'
import { targetOf } from '../../../sim/network/request-url.ts'
import { CORS_HEADERS } from '../api/responses.ts'
import { say } from '../logger.ts'
import { connectionFailure } from '../transport/failure.ts'
import type { Forward, ProxiedRequest, Proxy34, ProxyEndpoint } from './state.ts'

/** The timer that gives a failed endpoint another chance; its key is the endpoint's number. */
export const RETEST_TIMER = 'proxy-retest'

const PACKAGE = 'proxy/httpproxy'

/**
 * Sends a client's request to the first endpoint that takes it.
 *
 * Source: etcd v3.4.23, proxy/httpproxy/reverse.go, ServeHTTP.
 */
export function forward(proxy: Proxy34, asked: ProxiedRequest, system: System): void {
  const endpoints = available(proxy)
  if (endpoints.length === 0) {
    say(system, 'I', PACKAGE, 'zero endpoints currently available')
    refuse(asked.exchange, 503, 'httpproxy: zero endpoints currently available', system)
    return
  }
  tryEndpoint(proxy, { ...asked, endpoints, position: 0, head: null, body: '' }, system)
}

/** Endpoints that did not fail lately. */
export function available({ endpoints, failed }: Proxy34): readonly ProxyEndpoint[] {
  return endpoints.filter(({ number }) => !failed.has(number))
}

function tryEndpoint(proxy: Proxy34, attempt: Forward, system: System): void {
  const { request, endpoints, position } = attempt
  const endpoint = endpoints[position]
  if (endpoint === undefined) {
    const text = `unable to get response from ${endpoints.length} endpoint(s)`
    say(system, 'I', PACKAGE, text)
    refuse(attempt.exchange, 502, `httpproxy: ${text}`, system)
    return
  }
  const target = targetOf(endpoint.url)
  const headers = forwardedHeaders(request, attempt.client)
  const limits = { dial: proxy.config.proxyTimes.dialUs, header: NEVER, total: NEVER }
  const place = target?.endpoint ?? { host: '', port: 0 }
  const own = system.request(place, { ...request, headers }, limits)
  proxy.forwards.set(own, attempt)
}

function refuse(exchange: ExchangeId, status: number, message: string, system: System): void {
  const headers: Headers = [...CORS_HEADERS, ['Content-Type', 'application/json']]
  system.answer(exchange, { status, headers }, JSON.stringify({ message }))
}

/** Whether an input is about a forwarded request. */
export function isForwardInput(proxy: Proxy34, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === RETEST_TIMER
  return 'exchange' in input && input.kind !== 'request' && proxy.forwards.has(input.exchange)
}

/**
 * An answer of a member. It is passed on as a whole: a wait shows nothing before its event.
 */
export function takeForwardInput(proxy: Proxy34, input: ProgramInput, system: System): void {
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
    case 'ended':
      proxy.forwards.delete(input.exchange)
      passOn(attempt, system)
      return
    case 'failed':
      proxy.forwards.delete(input.exchange)
      if (attempt.head === null) afterFailure(proxy, attempt, input.failure, system)
      else system.drop(attempt.exchange)
      return
    default:
  }
}

function passOn({ exchange, head, body, request }: Forward, system: System): void {
  const kept = withoutSingleHop(head?.headers ?? [])
  const hasLength = kept.some(([name]) => name.toLowerCase() === 'content-length')
  const length: Headers =
    hasLength || request.method === 'HEAD' ? [] : [['Content-Length', String(body.length)]]
  const headers: Headers = [...CORS_HEADERS, ...kept, ...length]
  system.answer(exchange, { status: head?.status ?? 200, headers }, body)
}

function afterFailure(
  proxy: Proxy34,
  attempt: Forward,
  failure: Extract<ProgramInput, { kind: 'failed' }>['failure'],
  system: System,
): void {
  const endpoint = attempt.endpoints[attempt.position]
  if (endpoint !== undefined) {
    const { number, url } = endpoint
    const why = connectionFailure(url, failure)
    say(system, 'I', PACKAGE, `failed to direct request to ${url}: ${why}`)
    if (!proxy.failed.has(number)) {
      proxy.failed.set(number, url)
      say(system, 'I', PACKAGE, `marked endpoint ${url} unavailable`)
      const { failureWaitUs } = proxy.config.proxyTimes
      if (failureWaitUs > 0) system.setTimer(RETEST_TIMER, number, failureWaitUs)
    }
  }
  tryEndpoint(proxy, { ...attempt, position: attempt.position + 1 }, system)
}

function retest(proxy: Proxy34, number: number, system: System): void {
  const url = proxy.failed.get(number)
  if (url === undefined) return
  proxy.failed.delete(number)
  say(system, 'I', PACKAGE, `marked endpoint ${url} available, to retest connectivity`)
}

/** A client went away: the member need not answer either. */
export function abandon(proxy: Proxy34, exchange: ExchangeId, system: System): void {
  for (const [own, attempt] of proxy.forwards) {
    if (attempt.exchange !== exchange) continue
    proxy.forwards.delete(own)
    system.abort(own)
  }
}

/** Headers of one hop only. Source: etcd v3.4.23, proxy/httpproxy/reverse.go, singleHopHeaders. */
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

/** What Go's client writes before all others, in this order. */
const FIRST = ['Host', 'User-Agent', 'Content-Length']

/** The headers that are meant for more than one hop, in their order. */
function withoutSingleHop(headers: Headers): Headers {
  return headers.filter(([name]) => !SINGLE_HOP.has(name.toLowerCase()))
}

/**
 * Headers of a request as a proxy passes it on: its client's address stands behind those of earlier
 * proxies, and Go's client adds its own name and that it can unpack, where the client said nothing.
 *
 * Source: etcd v3.4.23, proxy/httpproxy/reverse.go, maybeSetForwardedFor; Go 1.19, net/http,
 * Request.write and persistConn.roundTrip. Order and texts were seen on the wire of a real proxy.
 */
export function forwardedHeaders({ method, headers }: HttpRequest, client: string): Headers {
  const isFirst = (name: string) => FIRST.some((first) => isSame(first, name))
  const passed = withoutSingleHop(headers).filter(([name]) => !isSame(name, 'Trailer'))
  const earlier = passed.filter(([name]) => isSame(name, FORWARDED)).map(([, value]) => value)
  const others = passed.filter(([name]) => !isFirst(name) && !isSame(name, FORWARDED))
  const first = FIRST.flatMap((name): Headers => {
    const value = headerOf(passed, name) ?? (name === 'User-Agent' ? 'Go-http-client/1.1' : '')
    return value === '' ? [] : [[name, value]]
  })
  const named: Headers = [...others, [FORWARDED, [...earlier, client].join(', ')]]
  const sorted = [...named].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
  const isPlain = ['Accept-Encoding', 'Range'].every((name) => headerOf(passed, name) === undefined)
  const packed: Headers = isPlain && method !== 'HEAD' ? [['Accept-Encoding', 'gzip']] : []
  return [...first, ...sorted, ...packed]
}

const isSame = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase()

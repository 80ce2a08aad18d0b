import { NEVER } from '../../../../base/time.ts'
import { unreachable } from '../../../../base/unreachable.ts'
import type { Program, ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import type {
  Endpoint,
  ExchangeId,
  Headers,
  HttpRequest,
  ResponseHead,
  Timeouts,
} from '../../../../sim/network/http.ts'
import { getHeader } from '../../../../sim/network/http.ts'
import { parseRequestTarget, resolveLocation } from '../../../../sim/network/request-url.ts'
import {
  documentationRedirect,
  generateDiscoveryToken,
  plainTextResponse,
  sendServiceResponse,
  startDiscoveryService,
} from '../response.ts'
import type { ServiceRoute2014 } from './route.ts'
import { routeService2014 } from './route.ts'

/** State of the 2014 discovery service. Tokens are stored in the backing etcd, not here. */
export interface DiscoveryService2014 {
  /** Base of the discovery URLs that `/new` returns. */
  readonly publicUrl: string
  /** The backing etcd member. Updated when a write is redirected to the leader. */
  storage: Endpoint
  /** Pending client requests, keyed by the exchange with the backing etcd. */
  readonly pending: Map<ExchangeId, PendingRequest>
}

/** A client request that is waiting for the backing etcd. */
interface PendingRequest {
  readonly client: ExchangeId
  readonly continuation: Continuation
  /** The request to the backing etcd, kept so that it can be resent after a redirect. */
  readonly request: HttpRequest
  readonly redirects: number
  head: ResponseHead | null
  body: string
}

/** The action to take when the backing etcd responds. */
type Continuation =
  /** If `streams` is set, chunks are relayed as they arrive; otherwise the response is buffered. */
  | { readonly kind: 'forward'; readonly streams: boolean }
  | { readonly kind: 'new'; readonly token: string }
  | { readonly kind: 'health-create'; readonly token: string }
  | { readonly kind: 'health-delete' }

const REGISTRY = '/v2/keys/_etcd/registry'
const STORAGE: Endpoint = { host: '127.0.0.1', port: 4001 }
/**
 * The service uses Go's default HTTP client, which waits for a response without a limit, but enables TCP
 * keep-alive. Departure: the real client limits the dial to 30 s, and probes after 30 s instead of 15 s.
 * See `discovery-service-timeouts` in docs/fidelity.md.
 */
const TIMEOUTS: Timeouts = { dial: NEVER, header: NEVER, total: NEVER, hasKeepAlive: true }
/** The original request plus ten redirects. */
const MAX_REQUESTS = 11

/**
 * The discovery.etcd.io service of 2014: a stateless proxy for an etcd on the same host.
 *
 * Source: discovery.etcd.io of August 2014, handlers/token.go, new.go, health.go, home.go.
 */
export const discoveryService2014: Program<DiscoveryService2014> = {
  name: 'discovery-front',
  timers: [],
  start(system, options) {
    return {
      publicUrl: startDiscoveryService(system, options),
      storage: STORAGE,
      pending: new Map(),
    }
  },
  handle(state, input, system) {
    handleInput(state, input, system)
  },
  clone(state) {
    const pending = new Map<ExchangeId, PendingRequest>()
    for (const [exchange, waiting] of state.pending) pending.set(exchange, { ...waiting })
    return { ...state, pending }
  },
}

function handleInput(state: DiscoveryService2014, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'request':
      handleRequest(state, input.exchange, input.request, system)
      break
    case 'aborted':
      abortClientRequests(state, input.exchange, system)
      break
    case 'head':
      handleHead(state, input.exchange, input.head, system)
      break
    case 'chunk':
      if (typeof input.body === 'string') handleChunk(state, input.exchange, input.body, system)
      break
    case 'ended':
      handleEnd(state, input.exchange, system)
      break
    case 'failed':
      handleFailure(state, input.exchange, system)
      break
    default:
      break
  }
}

function handleRequest(
  state: DiscoveryService2014,
  client: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const route: ServiceRoute2014 = routeService2014(request.method, request.path)
  switch (route.kind) {
    case 'new':
      createToken(state, client, { kind: 'new', size: route.size }, system)
      break
    case 'health':
      createToken(state, client, { kind: 'health-create', size: null }, system)
      break
    case 'home':
      sendServiceResponse(client, documentationRedirect(), system)
      break
    case 'forward': {
      const continuation: Continuation = { kind: 'forward', streams: route.streams }
      requestStorage(
        state,
        client,
        continuation,
        { ...request, path: REGISTRY + route.path },
        system,
      )
      break
    }
    case 'not-found':
      sendText(client, 404, '404 page not found\n', system)
      break
    default:
      unreachable(route)
  }
}

/** Generates a token and creates its directory, or its `_config/size` key if a size is given. */
function createToken(
  state: DiscoveryService2014,
  client: ExchangeId,
  { kind, size }: { readonly kind: 'new' | 'health-create'; readonly size: string | null },
  system: System,
): void {
  const token = generateDiscoveryToken(system)
  const tokenPath = `${REGISTRY}/${token}`
  const path =
    size === null
      ? `${tokenPath}?dir=true&prevExist=false`
      : `${tokenPath}/_config/size?value=${size}&prevExist=false`
  requestStorage(
    state,
    client,
    { kind, token },
    { method: 'PUT', path, headers: [], body: '' },
    system,
  )
}

function deleteToken(
  state: DiscoveryService2014,
  client: ExchangeId,
  token: string,
  system: System,
): void {
  const path = `${REGISTRY}/${token}?recursive=true`
  const request: HttpRequest = { method: 'DELETE', path, headers: [], body: '' }
  requestStorage(state, client, { kind: 'health-delete' }, request, system)
}

function requestStorage(
  state: DiscoveryService2014,
  client: ExchangeId,
  continuation: Continuation,
  request: HttpRequest,
  system: System,
): void {
  send(
    state,
    { client, continuation, request, redirects: 0, head: null, body: '' },
    state.storage,
    system,
  )
}

function send(
  state: DiscoveryService2014,
  waiting: PendingRequest,
  to: Endpoint,
  system: System,
): void {
  const { request } = waiting
  const authority = `${to.host}:${to.port}`
  const rest = request.headers.filter(([name]) => name.toLowerCase() !== 'host')
  const headers: Headers = [['Host', authority], ...rest]
  const exchange = system.request(to, { ...request, headers }, TIMEOUTS)
  state.pending.set(exchange, waiting)
}

function abortClientRequests(
  state: DiscoveryService2014,
  client: ExchangeId,
  system: System,
): void {
  for (const [exchange, waiting] of state.pending) {
    if (waiting.client !== client) continue
    state.pending.delete(exchange)
    system.abort(exchange)
  }
}

function handleHead(
  state: DiscoveryService2014,
  exchange: ExchangeId,
  head: ResponseHead,
  system: System,
): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  waiting.head = head
  if (isStreaming(waiting)) system.writeHead(waiting.client, head)
}

function handleChunk(
  state: DiscoveryService2014,
  exchange: ExchangeId,
  body: string,
  system: System,
): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  if (isStreaming(waiting)) system.write(waiting.client, body)
  else waiting.body += body
}

function handleEnd(state: DiscoveryService2014, exchange: ExchangeId, system: System): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  state.pending.delete(exchange)
  if (waiting.head?.status === 307) followRedirect(state, waiting, system)
  else if (isStreaming(waiting)) system.end(waiting.client)
  else handleResponse(state, waiting, system)
}

function handleFailure(state: DiscoveryService2014, exchange: ExchangeId, system: System): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  state.pending.delete(exchange)
  failClient(waiting, system)
}

function isStreaming({ continuation, head }: PendingRequest): boolean {
  return (
    continuation.kind === 'forward' && continuation.streams && head !== null && head.status !== 307
  )
}

/** Resends a request to the redirect target. A redirected write also updates `state.storage`. */
function followRedirect(
  state: DiscoveryService2014,
  waiting: PendingRequest,
  system: System,
): void {
  const { request, head, redirects } = waiting
  const location = getHeader(head?.headers ?? [], 'Location')
  const from = `http://${state.storage.host}:${state.storage.port}${request.path}`
  const url = location === undefined ? undefined : resolveLocation(from, location)
  const target = url === undefined ? undefined : parseRequestTarget(url)
  if (target === undefined || redirects + 1 >= MAX_REQUESTS) {
    failClient(waiting, system)
    return
  }
  if (request.method !== 'GET') state.storage = target.endpoint
  const redirected: PendingRequest = { ...waiting, redirects: redirects + 1, head: null, body: '' }
  send(state, redirected, target.endpoint, system)
}

/** Handles a complete, buffered response from the backing etcd. */
function handleResponse(
  state: DiscoveryService2014,
  waiting: PendingRequest,
  system: System,
): void {
  const { client, continuation, head, body } = waiting
  const status = head?.status ?? 0
  const isSuccess = status === 200 || status === 201
  switch (continuation.kind) {
    case 'forward':
      if (head !== null) system.sendResponse(client, head, body)
      break
    case 'new':
      if (isSuccess) sendText(client, 200, `${state.publicUrl}/${continuation.token}`, system)
      else failClient(waiting, system)
      break
    case 'health-create':
      if (isSuccess) deleteToken(state, client, continuation.token, system)
      else failClient(waiting, system)
      break
    case 'health-delete':
      if (isSuccess) sendText(client, 200, 'OK', system)
      else failClient(waiting, system)
      break
    default:
      unreachable(continuation)
  }
}

/**
 * Fails a client request after the backing etcd failed. On token routes the real handler crashes,
 * which closes the connection without a response.
 *
 * Source: test/fixtures/etcd-0.4/discovery-unreachable-first-boot.json.
 */
function failClient({ client, continuation }: PendingRequest, system: System): void {
  switch (continuation.kind) {
    case 'forward':
      system.drop(client)
      break
    case 'new':
      sendText(client, 400, 'Unable to generate token\n', system)
      break
    case 'health-create':
      sendText(client, 400, 'health failed to setupToken\n', system)
      break
    case 'health-delete':
      sendText(client, 400, 'health failed to deleteToken\n', system)
      break
    default:
      unreachable(continuation)
  }
}

function sendText(client: ExchangeId, status: number, body: string, system: System): void {
  sendServiceResponse(client, plainTextResponse(status, body), system)
}

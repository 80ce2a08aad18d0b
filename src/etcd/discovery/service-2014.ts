import { NEVER } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { Program, ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type {
  Endpoint,
  ExchangeId,
  Head,
  Headers,
  HttpRequest,
  Timeouts,
} from '../../sim/network/http.ts'
import { headerOf } from '../../sim/network/http.ts'
import { resolveLocation, targetOf } from '../../sim/network/request-url.ts'
import type { ServiceRoute } from './service-2014-route.ts'
import { routeService } from './service-2014-route.ts'
import {
  answerLocally,
  documentationAnswer,
  drawToken,
  openService,
  textAnswer,
} from './service-response.ts'

/** State of the discovery service. It keeps nothing of a token: that is the storage's. */
export interface DiscoveryFront {
  /** What stands before a fresh token. */
  readonly publicUrl: string
  /** The etcd that answered last; a redirect of a write moves it. */
  storage: Endpoint
  /** From the own exchange with the storage to what waits for its answer. */
  readonly pending: Map<ExchangeId, Pending>
}

/** A request of a client that waits for the storage. */
interface Pending {
  readonly client: ExchangeId
  readonly purpose: Purpose
  /** Sent again when the storage redirects. */
  readonly request: HttpRequest
  readonly redirects: number
  head: Head | null
  body: string
}

type Purpose =
  /** `streams`: each piece is passed on as it comes; otherwise the answer goes out whole. */
  | { readonly kind: 'forward'; readonly streams: boolean }
  | { readonly kind: 'new'; readonly token: string }
  | { readonly kind: 'health-create'; readonly token: string }
  | { readonly kind: 'health-delete' }

const REGISTRY = '/v2/keys/_etcd/registry'
const STORAGE: Endpoint = { host: '127.0.0.1', port: 4001 }
const NO_LIMITS: Timeouts = { dial: NEVER, header: NEVER, total: NEVER }
/** The first request and ten more. */
const MAX_REQUESTS = 11

/**
 * The discovery.etcd.io application: a stateless front of an etcd on the same host.
 *
 * Source: discovery.etcd.io of August 2014, handlers/token.go, new.go, health.go, home.go.
 */
export const discoveryFront: Program<DiscoveryFront> = {
  name: 'discovery-front',
  timers: [],
  start(system, options) {
    return { publicUrl: openService(system, options), storage: STORAGE, pending: new Map() }
  },
  handle(state, input, system) {
    handleFront(state, input, system)
  },
  clone(state) {
    const pending = new Map<ExchangeId, Pending>()
    for (const [own, waiting] of state.pending) pending.set(own, { ...waiting })
    return { ...state, pending }
  },
}

function handleFront(state: DiscoveryFront, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'request':
      serve(state, input.exchange, input.request, system)
      break
    case 'aborted':
      giveUp(state, input.exchange, system)
      break
    case 'head':
      takeHead(state, input.exchange, input.head, system)
      break
    case 'chunk':
      if (typeof input.body === 'string') takeChunk(state, input.exchange, input.body, system)
      break
    case 'ended':
      takeEnd(state, input.exchange, system)
      break
    case 'failed':
      takeFailure(state, input.exchange, system)
      break
    default:
      break
  }
}

function serve(
  state: DiscoveryFront,
  client: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const route: ServiceRoute = routeService(request.method, request.path)
  switch (route.kind) {
    case 'new':
      createToken(state, client, { kind: 'new', size: route.size }, system)
      break
    case 'health':
      createToken(state, client, { kind: 'health-create', size: null }, system)
      break
    case 'home':
      answerLocally(client, documentationAnswer(), system)
      break
    case 'forward': {
      const purpose: Purpose = { kind: 'forward', streams: route.streams }
      ask(state, client, purpose, { ...request, path: REGISTRY + route.path }, system)
      break
    }
    case 'not-found':
      answerText(client, 404, '404 page not found\n', system)
      break
    default:
      unreachable(route)
  }
}

/** Creates the directory of a fresh token, or its size in it: 32 hexadecimal digits. */
function createToken(
  state: DiscoveryFront,
  client: ExchangeId,
  { kind, size }: { readonly kind: 'new' | 'health-create'; readonly size: string | null },
  system: System,
): void {
  const token = drawToken(system)
  const where = `${REGISTRY}/${token}`
  const path =
    size === null
      ? `${where}?dir=true&prevExist=false`
      : `${where}/_config/size?value=${size}&prevExist=false`
  ask(state, client, { kind, token }, { method: 'PUT', path, headers: [], body: '' }, system)
}

function deleteToken(
  state: DiscoveryFront,
  client: ExchangeId,
  token: string,
  system: System,
): void {
  const path = `${REGISTRY}/${token}?recursive=true`
  const request: HttpRequest = { method: 'DELETE', path, headers: [], body: '' }
  ask(state, client, { kind: 'health-delete' }, request, system)
}

function ask(
  state: DiscoveryFront,
  client: ExchangeId,
  purpose: Purpose,
  request: HttpRequest,
  system: System,
): void {
  send(
    state,
    { client, purpose, request, redirects: 0, head: null, body: '' },
    state.storage,
    system,
  )
}

function send(state: DiscoveryFront, waiting: Pending, to: Endpoint, system: System): void {
  const { request } = waiting
  const authority = `${to.host}:${to.port}`
  const rest = request.headers.filter(([name]) => name.toLowerCase() !== 'host')
  const headers: Headers = [['Host', authority], ...rest]
  const own = system.request(to, { ...request, headers }, NO_LIMITS)
  state.pending.set(own, waiting)
}

function giveUp(state: DiscoveryFront, client: ExchangeId, system: System): void {
  for (const [own, waiting] of state.pending) {
    if (waiting.client !== client) continue
    state.pending.delete(own)
    system.abort(own)
  }
}

function takeHead(state: DiscoveryFront, own: ExchangeId, head: Head, system: System): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  waiting.head = head
  if (isPassedOn(waiting)) system.respond(waiting.client, head)
}

function takeChunk(state: DiscoveryFront, own: ExchangeId, body: string, system: System): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  if (isPassedOn(waiting)) system.write(waiting.client, body)
  else waiting.body += body
}

function takeEnd(state: DiscoveryFront, own: ExchangeId, system: System): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  state.pending.delete(own)
  if (waiting.head?.status === 307) followRedirect(state, waiting, system)
  else if (isPassedOn(waiting)) system.end(waiting.client)
  else finish(state, waiting, system)
}

function takeFailure(state: DiscoveryFront, own: ExchangeId, system: System): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  state.pending.delete(own)
  failClient(waiting, system)
}

/** Whether pieces go to the client as they come. */
function isPassedOn({ purpose, head }: Pending): boolean {
  return purpose.kind === 'forward' && purpose.streams && head !== null && head.status !== 307
}

/** Repeats a request where a redirect points; a write makes that the storage from now on. */
function followRedirect(state: DiscoveryFront, waiting: Pending, system: System): void {
  const { request, head, redirects } = waiting
  const location = headerOf(head?.headers ?? [], 'Location')
  const from = `http://${state.storage.host}:${state.storage.port}${request.path}`
  const url = location === undefined ? undefined : resolveLocation(from, location)
  const target = url === undefined ? undefined : targetOf(url)
  if (target === undefined || redirects + 1 >= MAX_REQUESTS) {
    failClient(waiting, system)
    return
  }
  if (request.method !== 'GET') state.storage = target.endpoint
  const again: Pending = { ...waiting, redirects: redirects + 1, head: null, body: '' }
  send(state, again, target.endpoint, system)
}

/** The storage has answered in full: what the client is told. */
function finish(state: DiscoveryFront, waiting: Pending, system: System): void {
  const { client, purpose, head, body } = waiting
  const status = head?.status ?? 0
  const isDone = status === 200 || status === 201
  switch (purpose.kind) {
    case 'forward':
      if (head !== null) system.answer(client, head, body)
      break
    case 'new':
      if (isDone) answerText(client, 200, `${state.publicUrl}/${purpose.token}`, system)
      else failClient(waiting, system)
      break
    case 'health-create':
      if (isDone) deleteToken(state, client, purpose.token, system)
      else failClient(waiting, system)
      break
    case 'health-delete':
      if (isDone) answerText(client, 200, 'OK', system)
      else failClient(waiting, system)
      break
    default:
      unreachable(purpose)
  }
}

/**
 * Tells a client that the storage gave no answer. On token routes the application dies of it in
 * this one request: the connection closes without an answer.
 *
 * Source: test/fixtures/etcd-0.4/discovery-unreachable-first-boot.json.
 */
function failClient({ client, purpose }: Pending, system: System): void {
  switch (purpose.kind) {
    case 'forward':
      system.drop(client)
      break
    case 'new':
      answerText(client, 400, 'Unable to generate token\n', system)
      break
    case 'health-create':
      answerText(client, 400, 'health failed to setupToken\n', system)
      break
    case 'health-delete':
      answerText(client, 400, 'health failed to deleteToken\n', system)
      break
    default:
      unreachable(purpose)
  }
}

function answerText(client: ExchangeId, status: number, body: string, system: System): void {
  answerLocally(client, textAnswer(status, body), system)
}

import { parseRfc3339 } from '../../../../base/date.ts'
import { hours, type Micros, minutes, NEVER } from '../../../../base/time.ts'
import { unreachable } from '../../../../base/unreachable.ts'
import type { Program, ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import type {
  ExchangeId,
  HttpRequest,
  Method,
  ResponseHead,
  Timeouts,
} from '../../../../sim/network/http.ts'
import {
  documentationRedirect,
  generateDiscoveryToken,
  plainTextResponse,
  type ServiceResponse,
  sendServiceResponse,
  startDiscoveryService,
} from '../response.ts'
import {
  badRequestResponse,
  GC_MIN_AGE_HOURS,
  REGISTRY_PREFIX,
  shouldCollectToken,
  toClientResponse,
  WATCH_TIMEOUT_RESPONSE,
} from './response.ts'
import { parseTokenSize, routeService2019, type ServiceRoute2019 } from './route.ts'
import {
  createTokenRequests,
  deleteTokenRequests,
  findValueParam,
  GC_PREFIX,
  gcRecordKey,
  parseGcRecords,
  STORAGE_ENDPOINT,
  storageDeleteRequest,
  storageGetRequest,
  storageSetRequest,
} from './storage.ts'

/** State of the 2019 discovery service. Tokens are stored in the backing etcd, not here. */
export interface DiscoveryService2019 {
  /** Base of the discovery URLs that `/new` returns. */
  readonly publicUrl: string
  /** Pending requests, keyed by the exchange with the backing etcd. */
  readonly pending: Map<ExchangeId, PendingRequest>
  /** The wall-clock time at which the next token that the last collection kept is due, or `NEVER`. */
  nextTokenDueUs: Micros
}

interface PendingRequest {
  /** Null for garbage collection, which has no client. */
  readonly client: ExchangeId | null
  readonly continuation: Continuation
  head: ResponseHead | null
  body: string
}

/** The action to take when the backing etcd responds. */
type Continuation =
  /** Relay the response to the client, or send `ifExists` if the key to create already exists. */
  | { readonly kind: 'forward'; readonly method: Method; readonly ifExists?: HttpRequest }
  /** Relay a watch event to the client. */
  | { readonly kind: 'wait' }
  /** Send the `rest` of the requests one by one, then respond. Stops at the first failure. */
  | {
      readonly kind: 'chain'
      readonly rest: readonly HttpRequest[]
      readonly success: ServiceResponse
      readonly failure: ServiceResponse
    }
  /** List the garbage collection records and delete the expired tokens. */
  | { readonly kind: 'collect' }

const GC_TIMER = 'collect-tokens'
const GC_INTERVAL_US = minutes(5)
const NO_TIMEOUTS: Timeouts = { dial: NEVER, header: NEVER, total: NEVER }
const WATCH_TIMEOUTS: Timeouts = { dial: NEVER, header: NEVER, total: minutes(1) }

/**
 * The discovery.etcd.io service of 2019, backed by an etcd on the same host.
 *
 * The service ignores `prevExist`, so a repeated registration never fails with "key already
 * exists".
 *
 * Departure: tokens are stored through the v2 API of an etcd 3.4. The real service keeps the same
 * tree in the v3 store. See `discovery-service-store` in docs/fidelity.md.
 *
 * Source: discoveryserver of 2019, http/http.go; handlers/token.go, new.go, health.go, home.go.
 */
export const discoveryService2019: Program<DiscoveryService2019> = {
  name: 'discovery-front-2019',
  timers: [GC_TIMER],
  start(system, options) {
    const publicUrl = startDiscoveryService(system, options)
    system.setTimer(GC_TIMER, 0, GC_INTERVAL_US)
    return { publicUrl, pending: new Map(), nextTokenDueUs: NEVER }
  },
  handle(state, input, system) {
    handleInput(state, input, system)
  },
  fastForwardLimits: ({ nextTokenDueUs }, system) => [nextTokenDueUs - system.wallClock() - 1],
  clone({ pending, ...rest }) {
    return {
      ...rest,
      pending: new Map([...pending].map(([exchange, waiting]) => [exchange, { ...waiting }])),
    }
  },
}

function handleInput(state: DiscoveryService2019, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'timer':
      system.setTimer(GC_TIMER, 0, GC_INTERVAL_US)
      requestStorage(
        state,
        { client: null, continuation: { kind: 'collect' } },
        storageGetRequest(GC_PREFIX, 'recursive=true'),
        system,
      )
      break
    case 'request':
      handleRequest(state, input.exchange, input.request, system)
      break
    case 'aborted':
      abortClientRequests(state, input.exchange, system)
      break
    case 'head':
    case 'chunk':
      bufferResponse(state, input)
      break
    case 'ended':
      handleEnd(state, input.exchange, system)
      break
    case 'failed':
      handleFailure(state, input.exchange, input.failure === 'total-timeout', system)
      break
    default:
      break
  }
}

function handleRequest(
  state: DiscoveryService2019,
  client: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const route: ServiceRoute2019 = routeService2019(request.method, request.path)
  const forward = (storageRequest: HttpRequest) =>
    requestStorage(
      state,
      { client, continuation: { kind: 'forward', method: request.method } },
      storageRequest,
      system,
    )
  switch (route.kind) {
    case 'new':
      createToken(state, client, route.size, system)
      break
    case 'health':
      checkHealth(state, client, system)
      break
    case 'read':
      forward(
        storageGetRequest(
          REGISTRY_PREFIX + route.key,
          `recursive=${route.isRecursive}&sorted=true`,
        ),
      )
      break
    case 'wait': {
      const query = `recursive=${route.isRecursive}&wait=true&waitIndex=${route.index}`
      const storageRequest = storageGetRequest(REGISTRY_PREFIX + route.key, query)
      requestStorage(state, { client, continuation: { kind: 'wait' } }, storageRequest, system)
      break
    }
    case 'set': {
      // In the real service's v3 store, a key that is written again keeps its created index, and so
      // a registration keeps its position. In a v2 store, only an update does that.
      const write = (exists: boolean) =>
        storageSetRequest(
          `${REGISTRY_PREFIX}${route.key}?prevExist=${exists}`,
          findValueParam(request),
        )
      const continuation = {
        kind: 'forward',
        method: request.method,
        ifExists: write(true),
      } as const
      requestStorage(state, { client, continuation }, write(false), system)
      break
    }
    case 'delete':
      forward(storageDeleteRequest(REGISTRY_PREFIX + route.key))
      break
    case 'home':
      sendServiceResponse(client, documentationRedirect(), system)
      break
    case 'robots':
      sendServiceResponse(client, plainTextResponse(200, 'User-agent: *\nDisallow: /\n'), system)
      break
    case 'wrong-method':
      sendServiceResponse(client, { status: 405, headers: [], body: '' }, system)
      break
    case 'not-found':
      sendServiceResponse(client, plainTextResponse(404, '404 page not found\n'), system)
      break
    default:
      unreachable(route)
  }
}

/** Source: discoveryserver of 2019, handlers/new.go, NewTokenHandler and setupToken. */
function createToken(
  state: DiscoveryService2019,
  client: ExchangeId,
  text: string,
  system: System,
): void {
  const parsed = parseTokenSize(text)
  if (parsed.kind === 'invalid') {
    sendServiceResponse(client, badRequestResponse(parsed.error), system)
    return
  }
  const token = generateDiscoveryToken(system)
  const success = plainTextResponse(200, `${state.publicUrl}/${token}`)
  const failure = badRequestResponse('unable to generate token')
  const [first, ...rest] = createTokenRequests(token, parsed.size, system)
  requestStorage(
    state,
    { client, continuation: { kind: 'chain', rest, success, failure } },
    first,
    system,
  )
}

/** Creates and deletes a token. Source: discoveryserver of 2019, handlers/health.go. */
function checkHealth(state: DiscoveryService2019, client: ExchangeId, system: System): void {
  const token = generateDiscoveryToken(system)
  const [first, second] = createTokenRequests(token, '0', system)
  const rest = [second, ...deleteTokenRequests(token, gcRecordKey(token, system))]
  const success = plainTextResponse(200, 'OK')
  const failure = badRequestResponse('health failed to setupToken')
  requestStorage(
    state,
    { client, continuation: { kind: 'chain', rest, success, failure } },
    first,
    system,
  )
}

function requestStorage(
  { pending }: DiscoveryService2019,
  waiting: Pick<PendingRequest, 'client' | 'continuation'>,
  request: HttpRequest,
  system: System,
): void {
  const timeouts = waiting.continuation.kind === 'wait' ? WATCH_TIMEOUTS : NO_TIMEOUTS
  pending.set(system.request(STORAGE_ENDPOINT, request, timeouts), {
    ...waiting,
    head: null,
    body: '',
  })
}

function abortClientRequests(
  { pending }: DiscoveryService2019,
  client: ExchangeId,
  system: System,
): void {
  for (const [exchange, waiting] of pending) {
    if (waiting.client !== client) continue
    pending.delete(exchange)
    system.abort(exchange)
  }
}

function bufferResponse(
  { pending }: DiscoveryService2019,
  input: Extract<ProgramInput, { kind: 'head' | 'chunk' }>,
): void {
  const waiting = pending.get(input.exchange)
  if (waiting === undefined) return
  if (input.kind === 'head') waiting.head = input.head
  else if (typeof input.body === 'string') waiting.body += input.body
}

function handleEnd(state: DiscoveryService2019, exchange: ExchangeId, system: System): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  state.pending.delete(exchange)
  const { client, continuation, body } = waiting
  const head = waiting.head ?? { status: 0, headers: [] }
  switch (continuation.kind) {
    case 'forward': {
      const { ifExists, ...last } = continuation
      if (ifExists && head.status === 412)
        requestStorage(state, { client, continuation: last }, ifExists, system)
      else respond(client, toClientResponse(continuation.method, head, body), system)
      break
    }
    case 'wait': {
      // A watch that fails to start gets the same response as one that times out.
      const event = toClientResponse('GET', head, body)
      respond(client, event.status === 200 ? event : WATCH_TIMEOUT_RESPONSE, system)
      break
    }
    case 'chain': {
      const isSuccess = head.status === 200 || head.status === 201
      if (!isSuccess) {
        respond(client, continuation.failure, system)
        return
      }
      const [next, ...rest] = continuation.rest
      if (next === undefined) {
        respond(client, continuation.success, system)
        return
      }
      requestStorage(state, { client, continuation: { ...continuation, rest } }, next, system)
      break
    }
    case 'collect':
      collectGarbage(state, body, system)
      break
    default:
      unreachable(continuation)
  }
}

/**
 * Departure: the real service retries the backing etcd for a while before it returns an error.
 * See `discovery-service-retries` in docs/fidelity.md.
 */
function handleFailure(
  state: DiscoveryService2019,
  exchange: ExchangeId,
  timedOut: boolean,
  system: System,
): void {
  const waiting = state.pending.get(exchange)
  if (waiting === undefined) return
  state.pending.delete(exchange)
  const { client, continuation } = waiting
  switch (continuation.kind) {
    case 'forward':
      respond(client, badRequestResponse(`unable to ${continuation.method} token`), system)
      break
    case 'wait':
      respond(
        client,
        timedOut ? WATCH_TIMEOUT_RESPONSE : badRequestResponse('unable to GET token'),
        system,
      )
      break
    case 'chain':
      respond(client, continuation.failure, system)
      break
    case 'collect':
      break
    default:
      unreachable(continuation)
  }
}

function respond(client: ExchangeId | null, response: ServiceResponse, system: System): void {
  if (client !== null) sendServiceResponse(client, response, system)
}

/** Deletes expired tokens. Source: discoveryserver of 2019, handlers/gc.go. */
function collectGarbage(state: DiscoveryService2019, body: string, system: System): void {
  state.nextTokenDueUs = NEVER
  for (const { createdAt, token, key } of parseGcRecords(body)) {
    const createdUs = parseRfc3339(createdAt)
    if (createdUs === undefined) continue
    const dueUs = createdUs + hours(GC_MIN_AGE_HOURS)
    if (dueUs > system.wallClock()) state.nextTokenDueUs = Math.min(state.nextTokenDueUs, dueUs)
    if (!shouldCollectToken((system.wallClock() - createdUs) / hours(1))) continue
    const [first, second] = deleteTokenRequests(token, key)
    const done = plainTextResponse(200, '')
    const continuation = { kind: 'chain', rest: [second], success: done, failure: done } as const
    requestStorage(state, { client: null, continuation }, first, system)
  }
}

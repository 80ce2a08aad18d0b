import { type Micros, NEVER } from '../../../src/base/time.ts'
import { unreachable } from '../../../src/base/unreachable.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../src/sim/network/http.ts'
import type { RegistryArrival } from './endpoint-arrivals.ts'
import { type EndpointRule, matchesRequest } from './endpoint-rules.ts'

export interface EndpointConfig {
  readonly port: number
  /** Addresses of the registry's members, used round-robin. */
  readonly registry: readonly string[]
  /** Whether URLs have the form of discovery.etcd.io, where the path is just the token. */
  readonly isPublicShape: boolean
  readonly rules: readonly EndpointRule[]
  /** Recording times at which the endpoint's process died, dropping its open requests. */
  readonly crashTimesUs?: readonly Micros[]
  /** Offset from recording time to simulation time. */
  readonly warmUpUs: number
  /** Returns the machine that sent a request. */
  readonly senderOf: (exchange: ExchangeId) => string
  /** Looks up when a request reached the recorded registry. See endpoint-arrivals.ts. */
  readonly arrivalOf?: (
    from: string,
    request: HttpRequest,
    nth: number,
  ) => RegistryArrival | undefined
}

export interface EndpointState {
  readonly counts: number[]
  /** Number of requests so far, by sender, method and path. */
  readonly seen: Map<string, number>
  /** Requests that are waiting for a timer. */
  readonly held: Map<ExchangeId, { readonly request: HttpRequest; readonly rule: EndpointRule }>
  /** Maps an exchange with the registry to the client's exchange. `upstreams` is the inverse. */
  readonly clients: Map<ExchangeId, ExchangeId>
  readonly upstreams: Map<ExchangeId, ExchangeId>
  nextTarget: number
}

const DUE_TIMER = 'due'
const CRASH_TIMER = 'crash'
const REGISTRY_PATH = '/v2/keys/_etcd/registry'
const CLIENT_PORT = 2379

/**
 * The discovery endpoint: a reverse proxy in front of the registry that injects faults, as the
 * recorder's proxy did.
 */
export function createEndpointProgram(config: EndpointConfig): Program<EndpointState> {
  return {
    name: 'endpoint',
    timers: [DUE_TIMER, CRASH_TIMER],
    start(system) {
      system.listen(config.port)
      for (const [key, atUs] of (config.crashTimesUs ?? []).entries()) {
        system.setTimer(CRASH_TIMER, key, Math.max(0, atUs + config.warmUpUs - system.monotonic()))
      }
      return {
        counts: config.rules.map(() => 0),
        seen: new Map(),
        held: new Map(),
        clients: new Map(),
        upstreams: new Map(),
        nextTarget: 0,
      }
    },
    handle: (state, input, system) => handle(config, state, input, system),
    clone: (state) => state,
  }
}

function handle(
  config: EndpointConfig,
  state: EndpointState,
  input: ProgramInput,
  system: System,
): void {
  switch (input.kind) {
    case 'request':
      handleRequest(config, state, input.exchange, input.request, system)
      return
    case 'timer':
      if (input.timer === CRASH_TIMER) crash(state, system)
      else handleDueRequest(config, state, input.key, system)
      return
    case 'aborted': {
      const upstream = state.upstreams.get(input.exchange)
      state.held.delete(input.exchange)
      if (upstream !== undefined) system.abort(upstream)
      return
    }
    case 'head':
    case 'chunk':
    case 'ended':
    case 'failed':
      forwardResponse(state, input, system)
      return
    default:
  }
}

function handleRequest(
  config: EndpointConfig,
  state: EndpointState,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const from = config.senderOf(exchange)
  const rule = findRule(config, state, from, request, system)
  const earlyUs = holdTimeUs(config, state, { from, request }, system)
  if (rule === undefined) {
    if (earlyUs === 0) forwardRequest(config, state, exchange, request, system)
    else hold(state, exchange, { request, rule: IN_TRANSIT }, earlyUs, system)
    return
  }
  const { effect } = rule
  switch (effect.kind) {
    case 'hangs':
      return
    case 'resets':
      system.drop(exchange)
      return
    case 'cuts':
      forwardRequest(config, state, exchange, request, system)
      hold(state, exchange, { request, rule }, effect.afterUs, system)
      return
    case 'delays':
      hold(state, exchange, { request, rule }, effect.byUs, system)
      return
    case 'answers':
      hold(state, exchange, { request, rule }, effect.delayUs, system)
      return
    default:
      unreachable(effect)
  }
}

/** Placeholder rule for a request that is held until its recorded arrival time. */
const IN_TRANSIT: EndpointRule = {
  fromUs: 0,
  untilUs: Number.POSITIVE_INFINITY,
  match: {},
  effect: { kind: 'delays', byUs: 0 },
}

/**
 * E5: returns how long to hold a request that arrives earlier than recorded, or 0 if latency cannot
 * explain the difference.
 */
function holdTimeUs(
  config: EndpointConfig,
  state: EndpointState,
  { from, request }: { readonly from: string; readonly request: HttpRequest },
  system: System,
): Micros {
  const kind = `${from} ${request.method} ${request.path}`
  const nth = (state.seen.get(kind) ?? 0) + 1
  state.seen.set(kind, nth)
  const arrival = config.arrivalOf?.(from, request, nth)
  if (arrival === undefined) return 0
  const earlyUs = arrival.atUs + config.warmUpUs - system.monotonic()
  return earlyUs > 0 && earlyUs <= arrival.maxHoldUs ? earlyUs : 0
}

/**
 * Returns the first active rule that matches. Every matching rule counts the request towards its
 * `nth`.
 */
function findRule(
  config: EndpointConfig,
  state: EndpointState,
  from: string,
  request: HttpRequest,
  system: System,
): EndpointRule | undefined {
  const nowUs = system.monotonic() - config.warmUpUs
  let deciding: EndpointRule | undefined
  for (const [position, rule] of config.rules.entries()) {
    if (nowUs < rule.fromUs || nowUs >= rule.untilUs || !matchesRequest(rule.match, from, request))
      continue
    const count = (state.counts[position] ?? 0) + 1
    state.counts[position] = count
    if (rule.match.nth?.includes(count) !== false) deciding ??= rule
  }
  return deciding
}

function hold(
  state: EndpointState,
  exchange: ExchangeId,
  held: { readonly request: HttpRequest; readonly rule: EndpointRule },
  delayUs: number,
  system: System,
): void {
  state.held.set(exchange, held)
  system.setTimer(DUE_TIMER, exchange, delayUs)
}

function handleDueRequest(
  config: EndpointConfig,
  state: EndpointState,
  exchange: ExchangeId,
  system: System,
): void {
  const held = state.held.get(exchange)
  state.held.delete(exchange)
  if (held === undefined) return
  const { effect } = held.rule
  if (effect.kind === 'delays') forwardRequest(config, state, exchange, held.request, system)
  if (effect.kind === 'answers') {
    system.sendResponse(exchange, { status: effect.status, headers: effect.headers }, effect.body)
  }
  if (effect.kind !== 'cuts') return
  const upstream = state.upstreams.get(exchange)
  // The registry has already responded, so there is no connection to reset.
  if (upstream === undefined) return
  system.abort(upstream)
  forget(state, upstream)
  system.drop(exchange)
}

/** Drops all open requests, as when the proxy process dies. */
function crash(state: EndpointState, system: System): void {
  for (const [upstream, client] of [...state.clients]) {
    system.abort(upstream)
    forget(state, upstream)
    system.drop(client)
  }
}

function forwardRequest(
  config: EndpointConfig,
  state: EndpointState,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const target = config.registry[state.nextTarget % config.registry.length] ?? ''
  state.nextTarget += 1
  const path = config.isPublicShape ? `${REGISTRY_PATH}${request.path}` : request.path
  const limits = { dial: NEVER, header: NEVER, total: NEVER }
  const upstream = system.request({ host: target, port: CLIENT_PORT }, { ...request, path }, limits)
  state.clients.set(upstream, exchange)
  state.upstreams.set(exchange, upstream)
}

function forwardResponse(
  state: EndpointState,
  input: Extract<ProgramInput, { kind: 'head' | 'chunk' | 'ended' | 'failed' }>,
  system: System,
): void {
  const client = state.clients.get(input.exchange)
  if (client === undefined) return
  if (input.kind === 'head') system.writeHead(client, input.head)
  else if (input.kind === 'chunk') system.write(client, input.body)
  else {
    forget(state, input.exchange)
    if (input.kind === 'ended') system.end(client)
    else system.drop(client)
  }
}

function forget(state: EndpointState, upstream: ExchangeId): void {
  const client = state.clients.get(upstream)
  state.clients.delete(upstream)
  if (client !== undefined) state.upstreams.delete(client)
}

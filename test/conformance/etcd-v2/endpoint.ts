import { type Micros, NEVER } from '../../../src/base/time.ts'
import { unreachable } from '../../../src/base/unreachable.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../src/sim/network/http.ts'
import type { Arrival } from './endpoint-arrivals.ts'
import { type EndpointRule, fits } from './endpoint-rules.ts'

/** What the endpoint of a recording is. */
export interface EndpointPlan {
  readonly port: number
  /** Addresses of the registry's members, asked in turn. */
  readonly registry: readonly string[]
  /** URLs of the public service: a token stands alone in the path. */
  readonly isPublicShape: boolean
  readonly rules: readonly EndpointRule[]
  /** When its process ended, in microseconds of the recording: what it served ended, too. */
  readonly fallsUs?: readonly Micros[]
  /** Added to a time of the recording gives one of the world. */
  readonly leadUs: number
  /** Machine that sent a request. */
  readonly senderOf: (exchange: ExchangeId) => string
  /** When the recorded registry took a request; see `endpoint-arrivals.ts`. */
  readonly arrivalOf?: (from: string, request: HttpRequest, nth: number) => Arrival | undefined
}

/** State of the endpoint. */
export interface EndpointState {
  readonly counts: number[]
  /** Requests of each kind so far, by machine, method and path. */
  readonly seen: Map<string, number>
  /** Requests that are held back, by their exchange. */
  readonly held: Map<ExchangeId, { readonly request: HttpRequest; readonly rule: EndpointRule }>
  /** The client's exchange of each exchange with the registry, and the other way round. */
  readonly clients: Map<ExchangeId, ExchangeId>
  readonly upstreams: Map<ExchangeId, ExchangeId>
  turn: number
}

const DUE_TIMER = 'due'
const FALL_TIMER = 'fall'
const REGISTRY_PATH = '/v2/keys/_etcd/registry'
const CLIENT_PORT = 2379

/** Stands between the recorded machines and the registry, as the recording proxy did. */
export function endpointProgram(plan: EndpointPlan): Program<EndpointState> {
  return {
    name: 'endpoint',
    timers: [DUE_TIMER, FALL_TIMER],
    start(system) {
      system.listen(plan.port)
      for (const [key, atUs] of (plan.fallsUs ?? []).entries()) {
        system.setTimer(FALL_TIMER, key, Math.max(0, atUs + plan.leadUs - system.monotonic()))
      }
      return {
        counts: plan.rules.map(() => 0),
        seen: new Map(),
        held: new Map(),
        clients: new Map(),
        upstreams: new Map(),
        turn: 0,
      }
    },
    handle: (state, input, system) => handle(plan, state, input, system),
    clone: (state) => state,
  }
}

function handle(
  plan: EndpointPlan,
  state: EndpointState,
  input: ProgramInput,
  system: System,
): void {
  switch (input.kind) {
    case 'request':
      take(plan, state, input.exchange, input.request, system)
      return
    case 'timer':
      if (input.timer === FALL_TIMER) fall(state, system)
      else due(plan, state, input.key, system)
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
      passBack(state, input, system)
      return
    default:
  }
}

function take(
  plan: EndpointPlan,
  state: EndpointState,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const from = plan.senderOf(exchange)
  const rule = decidingRule(plan, state, from, request, system)
  const earlyUs = earliness(plan, state, { from, request }, system)
  if (rule === undefined) {
    if (earlyUs === 0) passOn(plan, state, exchange, request, system)
    else wait(state, exchange, { request, rule: ON_ITS_WAY }, earlyUs, system)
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
      passOn(plan, state, exchange, request, system)
      wait(state, exchange, { request, rule }, effect.afterUs, system)
      return
    case 'delays':
      wait(state, exchange, { request, rule }, effect.byUs, system)
      return
    case 'answers':
      wait(state, exchange, { request, rule }, effect.delayUs, system)
      return
    default:
      unreachable(effect)
  }
}

/** A request whose way takes longer. */
const ON_ITS_WAY: EndpointRule = {
  fromUs: 0,
  untilUs: Number.POSITIVE_INFINITY,
  match: {},
  effect: { kind: 'delays', byUs: 0 },
}

/** E5: how much earlier than in the recording a request comes, as far as latency explains it. */
function earliness(
  plan: EndpointPlan,
  state: EndpointState,
  { from, request }: { readonly from: string; readonly request: HttpRequest },
  system: System,
): Micros {
  const kind = `${from} ${request.method} ${request.path}`
  const nth = (state.seen.get(kind) ?? 0) + 1
  state.seen.set(kind, nth)
  const arrival = plan.arrivalOf?.(from, request, nth)
  if (arrival === undefined) return 0
  const earlyUs = arrival.atUs + plan.leadUs - system.monotonic()
  return earlyUs > 0 && earlyUs <= arrival.mostEarlyUs ? earlyUs : 0
}

/** The first standing rule that fits; each rule counts what meets its other conditions. */
function decidingRule(
  plan: EndpointPlan,
  state: EndpointState,
  from: string,
  request: HttpRequest,
  system: System,
): EndpointRule | undefined {
  const nowUs = system.monotonic() - plan.leadUs
  let deciding: EndpointRule | undefined
  for (const [position, rule] of plan.rules.entries()) {
    if (nowUs < rule.fromUs || nowUs >= rule.untilUs || !fits(rule.match, from, request)) continue
    const count = (state.counts[position] ?? 0) + 1
    state.counts[position] = count
    if (rule.match.nth?.includes(count) !== false) deciding ??= rule
  }
  return deciding
}

function wait(
  state: EndpointState,
  exchange: ExchangeId,
  held: { readonly request: HttpRequest; readonly rule: EndpointRule },
  delayUs: number,
  system: System,
): void {
  state.held.set(exchange, held)
  system.setTimer(DUE_TIMER, exchange, delayUs)
}

function due(plan: EndpointPlan, state: EndpointState, exchange: ExchangeId, system: System): void {
  const held = state.held.get(exchange)
  state.held.delete(exchange)
  if (held === undefined) return
  const { effect } = held.rule
  if (effect.kind === 'delays') passOn(plan, state, exchange, held.request, system)
  if (effect.kind === 'answers') {
    system.answer(exchange, { status: effect.status, headers: effect.headers }, effect.body)
  }
  if (effect.kind !== 'cuts') return
  const upstream = state.upstreams.get(exchange)
  // What the registry has answered by now needs no cutting.
  if (upstream === undefined) return
  system.abort(upstream)
  forget(state, upstream)
  system.drop(exchange)
}

/** Nobody is left to finish an answer. */
function fall(state: EndpointState, system: System): void {
  for (const [upstream, client] of [...state.clients]) {
    system.abort(upstream)
    forget(state, upstream)
    system.drop(client)
  }
}

function passOn(
  plan: EndpointPlan,
  state: EndpointState,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const target = plan.registry[state.turn % plan.registry.length] ?? ''
  state.turn += 1
  const path = plan.isPublicShape ? `${REGISTRY_PATH}${request.path}` : request.path
  const limits = { dial: NEVER, header: NEVER, total: NEVER }
  const upstream = system.request({ host: target, port: CLIENT_PORT }, { ...request, path }, limits)
  state.clients.set(upstream, exchange)
  state.upstreams.set(exchange, upstream)
}

function passBack(
  state: EndpointState,
  input: Extract<ProgramInput, { kind: 'head' | 'chunk' | 'ended' | 'failed' }>,
  system: System,
): void {
  const client = state.clients.get(input.exchange)
  if (client === undefined) return
  if (input.kind === 'head') system.respond(client, input.head)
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

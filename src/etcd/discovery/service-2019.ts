import { parseRfc3339 } from '../../base/date.ts'
import { hours, minutes, NEVER } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { Program, ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { ExchangeId, Head, HttpRequest, Method, Timeouts } from '../../sim/network/http.ts'
import {
  isCollected,
  NOTHING_CAME,
  publicAnswer,
  REGISTRY,
  refusal,
} from './service-2019-response.ts'
import { type Route2019, readNewSize, routeService2019 } from './service-2019-route.ts'
import {
  creation,
  RECORDS,
  read,
  recordOf,
  recordsIn,
  removal,
  remove,
  STORAGE,
  valueIn,
  write,
} from './service-2019-storage.ts'
import {
  answerLocally,
  documentationAnswer,
  drawToken,
  type OwnAnswer,
  openService,
  textAnswer,
} from './service-response.ts'

/** State of the service of 2019: what waits for the storage. Tokens are the storage's. */
export interface DiscoveryFront2019 {
  /** What stands before a fresh token. */
  readonly publicUrl: string
  /** By the own exchange with the storage. */
  readonly pending: Map<ExchangeId, Pending2019>
}

interface Pending2019 {
  /** Null when nobody is answered. */
  readonly client: ExchangeId | null
  readonly job: Job
  head: Head | null
  body: string
}

type Job =
  /** The storage's answer is the client's. */
  | { readonly kind: 'pass'; readonly method: Method }
  | { readonly kind: 'wait' }
  /** Requests that follow when this one has gone well, then the answer. */
  | {
      readonly kind: 'chain'
      readonly rest: readonly HttpRequest[]
      readonly success: OwnAnswer
      readonly failure: OwnAnswer
    }
  /** Lists the records of all tokens, to collect the old ones. */
  | { readonly kind: 'collect' }

const COLLECT_TIMER = 'collect-tokens'
const COLLECT_EVERY_US = minutes(5)
const NO_LIMITS: Timeouts = { dial: NEVER, header: NEVER, total: NEVER }
const WAIT_LIMIT: Timeouts = { dial: NEVER, header: NEVER, total: minutes(1) }

/**
 * The discovery.etcd.io application of 2019, in front of an etcd on the same host.
 *
 * It sets what machines register, whatever they ask for: nobody is ever told that his key exists.
 * What it keeps lies in the keys of an etcd 3.4; there the real one has the same tree in its v3
 * store.
 *
 * Source: discoveryserver of 2019, http/http.go; handlers/token.go, new.go, health.go, home.go.
 */
export const discoveryFront2019: Program<DiscoveryFront2019> = {
  name: 'discovery-front-2019',
  timers: [COLLECT_TIMER],
  start(system, options) {
    const publicUrl = openService(system, options)
    system.setTimer(COLLECT_TIMER, 0, COLLECT_EVERY_US)
    return { publicUrl, pending: new Map() }
  },
  handle(state, input, system) {
    handleFront(state, input, system)
  },
  clone({ publicUrl, pending }) {
    return {
      publicUrl,
      pending: new Map([...pending].map(([own, waiting]) => [own, { ...waiting }])),
    }
  },
}

function handleFront(state: DiscoveryFront2019, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'timer':
      system.setTimer(COLLECT_TIMER, 0, COLLECT_EVERY_US)
      ask(
        state,
        { client: null, job: { kind: 'collect' } },
        read(RECORDS, 'recursive=true'),
        system,
      )
      break
    case 'request':
      serve(state, input.exchange, input.request, system)
      break
    case 'aborted':
      giveUp(state, input.exchange, system)
      break
    case 'head':
    case 'chunk':
      collectAnswer(state, input)
      break
    case 'ended':
      takeEnd(state, input.exchange, system)
      break
    case 'failed':
      takeFailure(state, input.exchange, input.failure === 'total-timeout', system)
      break
    default:
      break
  }
}

function serve(
  state: DiscoveryFront2019,
  client: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const route: Route2019 = routeService2019(request.method, request.path)
  const pass = (asked: HttpRequest) =>
    ask(state, { client, job: { kind: 'pass', method: request.method } }, asked, system)
  switch (route.kind) {
    case 'new':
      mint(state, client, route.size, system)
      break
    case 'health':
      checkHealth(state, client, system)
      break
    case 'read':
      pass(read(REGISTRY + route.key, `recursive=${route.isRecursive}&sorted=true`))
      break
    case 'wait': {
      const query = `recursive=${route.isRecursive}&wait=true&waitIndex=${route.index}`
      const asked = read(REGISTRY + route.key, query)
      ask(state, { client, job: { kind: 'wait' } }, asked, system)
      break
    }
    case 'set':
      pass(write(REGISTRY + route.key, valueIn(request)))
      break
    case 'delete':
      pass(remove(REGISTRY + route.key))
      break
    case 'home':
      answerLocally(client, documentationAnswer(), system)
      break
    case 'robots':
      answerLocally(client, textAnswer(200, 'User-agent: *\nDisallow: /\n'), system)
      break
    case 'wrong-method':
      answerLocally(client, { status: 405, headers: [], body: '' }, system)
      break
    case 'not-found':
      answerLocally(client, textAnswer(404, '404 page not found\n'), system)
      break
    default:
      unreachable(route)
  }
}

/** Source: handlers/new.go, NewTokenHandler and setupToken. */
function mint(state: DiscoveryFront2019, client: ExchangeId, text: string, system: System): void {
  const reading = readNewSize(text)
  if (reading.kind === 'refused') {
    answerLocally(client, refusal(reading.why), system)
    return
  }
  const token = drawToken(system)
  const success = textAnswer(200, `${state.publicUrl}/${token}`)
  const failure = refusal('unable to generate token')
  const [first, ...rest] = creation(token, reading.size, system)
  ask(state, { client, job: { kind: 'chain', rest, success, failure } }, first, system)
}

/** Creates and deletes a token. Source: handlers/health.go. */
function checkHealth(state: DiscoveryFront2019, client: ExchangeId, system: System): void {
  const token = drawToken(system)
  const [first, second] = creation(token, '0', system)
  const rest = [second, ...removal(token, recordOf(token, system))]
  const success = textAnswer(200, 'OK')
  const failure = refusal('health failed to setupToken')
  ask(state, { client, job: { kind: 'chain', rest, success, failure } }, first, system)
}

function ask(
  { pending }: DiscoveryFront2019,
  waiting: Pick<Pending2019, 'client' | 'job'>,
  request: HttpRequest,
  system: System,
): void {
  const limits = waiting.job.kind === 'wait' ? WAIT_LIMIT : NO_LIMITS
  pending.set(system.request(STORAGE, request, limits), { ...waiting, head: null, body: '' })
}

function giveUp({ pending }: DiscoveryFront2019, client: ExchangeId, system: System): void {
  for (const [own, waiting] of pending) {
    if (waiting.client !== client) continue
    pending.delete(own)
    system.abort(own)
  }
}

function collectAnswer(
  { pending }: DiscoveryFront2019,
  input: Extract<ProgramInput, { kind: 'head' | 'chunk' }>,
): void {
  const waiting = pending.get(input.exchange)
  if (waiting === undefined) return
  if (input.kind === 'head') waiting.head = input.head
  else if (typeof input.body === 'string') waiting.body += input.body
}

function takeEnd(state: DiscoveryFront2019, own: ExchangeId, system: System): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  state.pending.delete(own)
  const { client, job, body } = waiting
  const head = waiting.head ?? { status: 0, headers: [] }
  switch (job.kind) {
    case 'pass':
      answer(client, publicAnswer(job.method, head, body), system)
      break
    case 'wait': {
      // A wait that cannot begin ends like one that nothing ends.
      const event = publicAnswer('GET', head, body)
      answer(client, event.status === 200 ? event : NOTHING_CAME, system)
      break
    }
    case 'chain': {
      const isDone = head.status === 200 || head.status === 201
      if (!isDone) {
        answer(client, job.failure, system)
        return
      }
      const [next, ...rest] = job.rest
      if (next === undefined) {
        answer(client, job.success, system)
        return
      }
      ask(state, { client, job: { ...job, rest } }, next, system)
      break
    }
    case 'collect':
      collect(state, body, system)
      break
    default:
      unreachable(job)
  }
}

/** Departure: the real one goes on trying to reach its storage for a while before it says so. */
function takeFailure(
  state: DiscoveryFront2019,
  own: ExchangeId,
  isOverdue: boolean,
  system: System,
): void {
  const waiting = state.pending.get(own)
  if (waiting === undefined) return
  state.pending.delete(own)
  const { client, job } = waiting
  switch (job.kind) {
    case 'pass':
      answer(client, refusal(`unable to ${job.method} token`), system)
      break
    case 'wait':
      answer(client, isOverdue ? NOTHING_CAME : refusal('unable to GET token'), system)
      break
    case 'chain':
      answer(client, job.failure, system)
      break
    case 'collect':
      break
    default:
      unreachable(job)
  }
}

function answer(client: ExchangeId | null, own: OwnAnswer, system: System): void {
  if (client !== null) answerLocally(client, own, system)
}

/** Deletes the tokens whose time has come. Source: discoveryserver of 2019, handlers/gc.go. */
function collect(state: DiscoveryFront2019, body: string, system: System): void {
  for (const { born, token, key } of recordsIn(body)) {
    const bornUs = parseRfc3339(born)
    if (bornUs === undefined) continue
    if (!isCollected((system.wallClock() - bornUs) / hours(1))) continue
    const [first, second] = removal(token, key)
    const done = textAnswer(200, '')
    const job = { kind: 'chain', rest: [second], success: done, failure: done } as const
    ask(state, { client: null, job }, first, system)
  }
}

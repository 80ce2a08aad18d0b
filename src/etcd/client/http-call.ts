import { type Micros, NEVER, seconds } from '../../base/time.ts'
import type { ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type {
  ConnectionFailure,
  ExchangeId,
  Head,
  Headers,
  Method,
} from '../../sim/network/http.ts'
import { headerOf } from '../../sim/network/http.ts'
import { resolveLocation, targetOf } from '../../sim/network/request-url.ts'
import type { ClientRequest } from './v2-requests.ts'

/** One request on its way, redirects included. */
export interface Call {
  readonly request: ClientRequest
  /** On the machine's monotonic clock; the limit counts from here through all redirects. */
  readonly begunAt: Micros
  /** URL of the exchange under way. */
  url: string
  method: Method
  redirects: number
  exchange: ExchangeId | null
  head: Head | null
  body: string
}

/** What a call came to. */
export type CallOutcome =
  | {
      readonly kind: 'answered'
      readonly status: number
      readonly headers: Headers
      readonly body: string
      /** Why the answer is not a whole one, or not the last. */
      readonly flaw: 'none' | 'cut-short' | 'too-many-redirects'
    }
  | { readonly kind: 'failed'; readonly failure: ConnectionFailure }
  /** Nothing can be asked at such an address. */
  | { readonly kind: 'bad-url' }

/** Linux gives up a dial after six repetitions. */
const DIAL_LIMIT_US = seconds(127)
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])

/** A call that has not been sent yet. */
export function newCall(request: ClientRequest, begunAt: Micros): Call {
  const { url, method } = request
  return { request, begunAt, url, method, redirects: 0, exchange: null, head: null, body: '' }
}

/** Sends the request; an outcome at once when it leads nowhere. */
export function sendCall(call: Call, system: System): CallOutcome | undefined {
  call.head = null
  call.body = ''
  const target = targetOf(call.url)
  if (target === undefined) {
    call.exchange = null
    return { kind: 'bad-url' }
  }
  const { timeoutUs } = call.request
  const total = timeoutUs === NEVER ? NEVER : timeoutUs - (system.monotonic() - call.begunAt)
  const headers = requestHeaders(call, target.authority)
  const body = call.method === 'GET' && call.request.method !== 'GET' ? '' : call.request.body
  const request = { method: call.method, path: target.path, headers, body }
  const dial = Math.min(call.request.connectTimeoutUs ?? DIAL_LIMIT_US, DIAL_LIMIT_US)
  const timeouts = { dial, header: NEVER, total: Math.max(total, 1) }
  call.exchange = system.request(target.endpoint, request, timeouts)
  return undefined
}

/** Takes what the network tells; the outcome when that ends the call. */
export function continueCall(
  call: Call,
  input: ProgramInput,
  system: System,
): CallOutcome | undefined {
  if (!('exchange' in input) || input.exchange !== call.exchange) return undefined
  if (input.kind === 'head') call.head = input.head
  else if (input.kind === 'chunk' && typeof input.body === 'string') call.body += input.body
  else if (input.kind === 'ended') return takeEnd(call, system)
  else if (input.kind === 'failed') return takeFailure(call, input.failure)
  return undefined
}

const AGENT = ['User-Agent', 'curl/7.88.1'] as const
const ACCEPT = ['Accept', '*/*'] as const

/** Headers in curl's order: its own, those that were asked for, then what the body needs. */
function requestHeaders({ request }: Call, authority: string): Headers {
  const { headers: wanted, body } = request
  const isType = ([name]: Headers[number]) => name.toLowerCase() === 'content-type'
  const headers: Headers[number][] = [['Host', authority], AGENT, ACCEPT]
  for (const header of wanted) if (!isType(header)) headers.push(header)
  if (body === '') return headers
  headers.push(['Content-Length', String(body.length)])
  for (const header of wanted) if (isType(header)) headers.push(header)
  return headers
}

function takeEnd(call: Call, system: System): CallOutcome | undefined {
  const status = call.head?.status ?? 0
  const location = headerOf(call.head?.headers ?? [], 'Location')
  if (call.request.redirects === 0 || location === undefined || !REDIRECTS.has(status)) {
    return answered(call, 'none')
  }
  const next = resolveLocation(call.url, location)
  if (next === undefined || call.redirects >= call.request.redirects) {
    return answered(call, 'too-many-redirects')
  }
  call.redirects += 1
  call.url = next
  if (status === 303) call.method = 'GET'
  return sendCall(call, system)
}

type Answered = Extract<CallOutcome, { kind: 'answered' }>

function answered({ head, body }: Call, flaw: Answered['flaw']): CallOutcome {
  const { status, headers } = head ?? { status: 0, headers: [] }
  return { kind: 'answered', status, headers, body, flaw }
}

function takeFailure(call: Call, failure: ConnectionFailure): CallOutcome {
  // A watch at its limit has answered, if only in part.
  if (call.head !== null && failure === 'total-timeout') return answered(call, 'cut-short')
  return { kind: 'failed', failure }
}

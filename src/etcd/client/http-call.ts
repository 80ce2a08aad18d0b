import { type Micros, NEVER, seconds } from '../../base/time.ts'
import type { ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type {
  ConnectionFailure,
  ExchangeId,
  Headers,
  Method,
  ResponseHead,
} from '../../sim/network/http.ts'
import { getHeader } from '../../sim/network/http.ts'
import { parseRequestTarget, resolveLocation } from '../../sim/network/request-url.ts'
import type { ClientRequest } from './v2-requests.ts'

/** An HTTP request in progress, including its redirects. */
export interface HttpCall {
  readonly request: ClientRequest
  /**
   * Start time on the machine's monotonic clock. The timeout runs from here across all redirects.
   */
  readonly begunAt: Micros
  /** URL of the current exchange. */
  url: string
  method: Method
  redirects: number
  exchange: ExchangeId | null
  head: ResponseHead | null
  body: string
}

export type HttpCallOutcome =
  | {
      readonly kind: 'response'
      readonly status: number
      readonly headers: Headers
      readonly body: string
      /** Whether the timeout truncated the body, or a redirect could not be followed. */
      readonly problem: 'none' | 'truncated' | 'too-many-redirects'
    }
  | { readonly kind: 'failed'; readonly failure: ConnectionFailure }
  /** The URL could not be parsed. */
  | { readonly kind: 'bad-url' }

/** Linux aborts a connection attempt after six SYN retransmissions. */
const DIAL_TIMEOUT_US = seconds(127)
const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])

export function createHttpCall(request: ClientRequest, begunAt: Micros): HttpCall {
  const { url, method } = request
  return { request, begunAt, url, method, redirects: 0, exchange: null, head: null, body: '' }
}

/** Sends the request. Returns an outcome only if the URL is invalid. */
export function sendHttpCall(call: HttpCall, system: System): HttpCallOutcome | undefined {
  call.head = null
  call.body = ''
  const target = parseRequestTarget(call.url)
  if (target === undefined) {
    call.exchange = null
    return { kind: 'bad-url' }
  }
  const { timeoutUs } = call.request
  const total = timeoutUs === NEVER ? NEVER : timeoutUs - (system.monotonic() - call.begunAt)
  const headers = requestHeaders(call, target.authority)
  const body = call.method === 'GET' && call.request.method !== 'GET' ? '' : call.request.body
  const request = { method: call.method, path: target.path, headers, body }
  const dial = Math.min(call.request.connectTimeoutUs ?? DIAL_TIMEOUT_US, DIAL_TIMEOUT_US)
  const timeouts = { dial, header: NEVER, total: Math.max(total, 1) }
  call.exchange = system.request(target.endpoint, request, timeouts)
  return undefined
}

/** Handles a network input. Returns the outcome once the call has finished. */
export function handleHttpCallInput(
  call: HttpCall,
  input: ProgramInput,
  system: System,
): HttpCallOutcome | undefined {
  if (!('exchange' in input) || input.exchange !== call.exchange) return undefined
  if (input.kind === 'head') call.head = input.head
  else if (input.kind === 'chunk' && typeof input.body === 'string') call.body += input.body
  else if (input.kind === 'ended') return handleEnd(call, system)
  else if (input.kind === 'failed') return handleFailure(call, input.failure)
  return undefined
}

const AGENT = ['User-Agent', 'curl/7.88.1'] as const
const ACCEPT = ['Accept', '*/*'] as const

/**
 * Returns the headers in curl's order: defaults, user headers, then Content-Length and
 * Content-Type.
 */
function requestHeaders({ request }: HttpCall, authority: string): Headers {
  const { headers: userHeaders, body } = request
  const isContentType = ([name]: Headers[number]) => name.toLowerCase() === 'content-type'
  const headers: Headers[number][] = [['Host', authority], AGENT, ACCEPT]
  for (const header of userHeaders) if (!isContentType(header)) headers.push(header)
  if (body === '') return headers
  headers.push(['Content-Length', String(body.length)])
  for (const header of userHeaders) if (isContentType(header)) headers.push(header)
  return headers
}

function handleEnd(call: HttpCall, system: System): HttpCallOutcome | undefined {
  const status = call.head?.status ?? 0
  const location = getHeader(call.head?.headers ?? [], 'Location')
  if (call.request.redirects === 0 || location === undefined || !REDIRECT_STATUSES.has(status)) {
    return toResponseOutcome(call, 'none')
  }
  const next = resolveLocation(call.url, location)
  if (next === undefined || call.redirects >= call.request.redirects) {
    return toResponseOutcome(call, 'too-many-redirects')
  }
  call.redirects += 1
  call.url = next
  if (status === 303) call.method = 'GET'
  return sendHttpCall(call, system)
}

type ResponseOutcome = Extract<HttpCallOutcome, { kind: 'response' }>

function toResponseOutcome(
  { head, body }: HttpCall,
  problem: ResponseOutcome['problem'],
): HttpCallOutcome {
  const { status, headers } = head ?? { status: 0, headers: [] }
  return { kind: 'response', status, headers, body, problem }
}

function handleFailure(call: HttpCall, failure: ConnectionFailure): HttpCallOutcome {
  // A watch that times out after its headers arrived counts as a partial response.
  if (call.head !== null && failure === 'total-timeout') return toResponseOutcome(call, 'truncated')
  return { kind: 'failed', failure }
}

import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, Headers } from '../../../sim/network/http.ts'
import { dateHeader } from '../../shared/date-header.ts'
import { renderError, type StoreError, statusOfError } from '../../v2store/error.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { KEYS_NAMESPACE } from '../apply/v2.ts'

/** One whole answer. */
export interface Answer {
  readonly status: number
  readonly headers: Headers
  /** Bytes. */
  readonly body: string
}

/** Which port answers: the client port's answers carry the cross-origin headers. */
export type PortKind = 'client' | 'peer'

/** Where an answer goes. */
export interface Recipient {
  readonly exchange: ExchangeId
  readonly port: PortKind
  /** HEAD asked: it gets the head only. */
  readonly isHead: boolean
}

/**
 * The headers that stand in every answer of a client port.
 *
 * Source: etcd v3.4.23, embed/serve.go, addCORSHeader.
 */
export const CORS_HEADERS: Headers = [
  ['Access-Control-Allow-Methods', 'POST, GET, OPTIONS, PUT, DELETE'],
  ['Access-Control-Allow-Origin', '*'],
  ['Access-Control-Allow-Headers', 'accept, content-type, authorization'],
]

const JSON_TYPE = ['Content-Type', 'application/json'] as const
const TEXT_TYPE = ['Content-Type', 'text/plain; charset=utf-8'] as const
const HTML_TYPE = ['Content-Type', 'text/html; charset=utf-8'] as const
const NO_SNIFF = ['X-Content-Type-Options', 'nosniff'] as const
const CHUNKED = ['Transfer-Encoding', 'chunked'] as const

/** Longer bodies leave in chunks. Source: Go 1.19, net/http/server.go, bufferBeforeChunkingSize. */
const LONGEST_BUFFERED = 2048

/** Sends an answer with its date, and its length where Go's server knows it. */
export function sendAnswer(
  system: System,
  { exchange, port, isHead }: Recipient,
  answer: Answer,
): void {
  const { status, body } = answer
  const origin = port === 'client' ? CORS_HEADERS : []
  const framing = status === 204 ? [] : isHead ? framingOfHead(body) : [framingOf(body)]
  const headers = [...origin, ...answer.headers, dateHeader(system), ...framing]
  system.answer(exchange, { status, headers }, isHead || status === 204 ? '' : body)
}

function framingOf({ length }: string): Headers[number] {
  return length > LONGEST_BUFFERED ? CHUNKED : ['Content-Length', String(length)]
}

/** A head alone tells the length of the body that GET would get, if that fits the buffer. */
function framingOfHead(body: string): Headers {
  return body === '' || body.length > LONGEST_BUFFERED ? [] : [framingOf(body)]
}

/**
 * Refuses a path with a broken escape: not even the headers of every answer are there, and the
 * connection ends. Source: Go 1.19, net/http/server.go, conn.serve.
 */
export function sendBadRequest(system: System, exchange: ExchangeId): void {
  const headers: Headers = [TEXT_TYPE, ['Connection', 'close']]
  system.answer(exchange, { status: 400, headers }, '400 Bad Request')
}

/** Opens a long answer of the client port: its head goes at once, its body as it comes. */
export function openAnswer(system: System, exchange: ExchangeId, headers: Headers): void {
  const all = [...CORS_HEADERS, ...headers, dateHeader(system), CHUNKED]
  system.respond(exchange, { status: 200, headers: all })
}

/** A JSON body as it is. */
export function json(body: string, status = 200): Answer {
  return { status, headers: [JSON_TYPE], body }
}

/** A text body as it is. An empty one has no type: Go guesses it from the bytes. */
export function text(body: string): Answer {
  return { status: 200, headers: body === '' ? [] : [TEXT_TYPE], body }
}

/** A status and nothing else. */
export function empty(status: number): Answer {
  return { status, headers: [], body: '' }
}

/** The same answer with further headers in front. */
export function withHeaders(answer: Answer, headers: Headers): Answer {
  return { ...answer, headers: [...headers, ...answer.headers] }
}

/** A refusal for people. Source: Go 1.19, net/http/server.go, Error. */
export function textError(status: number, message: string): Answer {
  return { status, headers: [TEXT_TYPE, NO_SNIFF], body: `${message}\n` }
}

/** What Go's server says about a path that nothing is mounted at. */
export const NOT_FOUND: Answer = textError(404, '404 page not found')

/** A method that a path does not know. `allowed`: as the header lists them. */
export function methodNotAllowed(allowed: string): Answer {
  return withHeaders(textError(405, 'Method Not Allowed'), [['Allow', allowed]])
}

/** Source: etcd v3.4.23, etcdserver/api/v2http/httptypes/errors.go, HTTPError.WriteTo. */
export function jsonError(status: number, message: string): Answer {
  return json(`{"message":${quoteJson(message)}}`, status)
}

/** What a client gets for every failure that has no words of its own. */
export const INTERNAL_ERROR: Answer = jsonError(500, 'Internal Server Error')

/** What a query may hold and a header may not. Source: net/http/http.go, hexEscapeNonASCII. */
const escapeInLowerCase = (byte: string): string => `%${byte.charCodeAt(0).toString(16)}`

/**
 * A permanent redirect; GET gets a page for people with it, HEAD its type.
 *
 * Source: Go 1.19, net/http/server.go, Redirect.
 */
export function moved(location: string, method: string): Answer {
  const headers: Headers = [['Location', location.replace(/[\x80-\xff]/g, escapeInLowerCase)]]
  if (method === 'HEAD') return { status: 301, headers: [HTML_TYPE, ...headers], body: '' }
  if (method !== 'GET') return { status: 301, headers, body: '' }
  const escaped = location.replaceAll('&', '&amp;').replaceAll("'", '&#39;')
  const body = `<a href="${escaped}">Moved Permanently</a>.\n\n`
  return { status: 301, headers: [HTML_TYPE, ...headers], body }
}

/**
 * An error of the key space: it shows the store's index and nothing of Raft. Clients never see the
 * namespace of their keys.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, trimErrorPrefix; v2error, WriteTo.
 */
export function keysError(error: StoreError): Answer {
  const isInside = error.cause.startsWith(KEYS_NAMESPACE)
  const cause = isInside ? error.cause.slice(KEYS_NAMESPACE.length) : error.cause
  const headers: Headers = [JSON_TYPE, ['X-Etcd-Index', String(error.index)]]
  return { status: statusOfError(error), headers, body: renderError({ ...error, cause }) }
}

import { formatRedirectBody } from '../../../base/go/html.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, Headers } from '../../../sim/network/http.ts'
import { dateHeader } from '../../shared/date-header.ts'
import {
  CHUNKED,
  HTML_TYPE,
  JSON_TYPE,
  NO_SNIFF,
  TEXT_TYPE,
} from '../../shared/response-headers.ts'
import { renderStoreError, type StoreError, storeErrorStatus } from '../../v2store/error.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { KEYS_NAMESPACE } from '../apply/v2.ts'

/** A complete, non-streaming HTTP response. */
export interface ApiResponse {
  readonly status: number
  readonly headers: Headers
  /** A byte string. */
  readonly body: string
}

/** The port that serves a request. Only the client port sends CORS headers. */
export type PortKind = 'client' | 'peer'

/** The HTTP exchange that a response is sent on. */
export interface ResponseRecipient {
  readonly exchange: ExchangeId
  readonly port: PortKind
  /** True for a HEAD request, whose response has no body. */
  readonly isHead: boolean
}

/**
 * Headers sent with every response on the client port.
 * Source: etcd v3.4.23, embed/serve.go, addCORSHeader.
 */
export const CORS_HEADERS: Headers = [
  ['Access-Control-Allow-Methods', 'POST, GET, OPTIONS, PUT, DELETE'],
  ['Access-Control-Allow-Origin', '*'],
  ['Access-Control-Allow-Headers', 'accept, content-type, authorization'],
]

/**
 * Longer bodies use chunked encoding. Source: Go 1.19, net/http/server.go,
 * bufferBeforeChunkingSize.
 */
const MAX_BUFFERED_BYTES = 2048

/**
 * Sends a response, adding `Date` and either `Content-Length` or chunked encoding, as Go's server
 * does.
 */
export function sendResponse(
  system: System,
  { exchange, port, isHead }: ResponseRecipient,
  response: ApiResponse,
): void {
  const { status, body } = response
  const origin = port === 'client' ? CORS_HEADERS : []
  const framing = status === 204 ? [] : isHead ? headFramingHeaders(body) : [framingHeader(body)]
  const headers = [...origin, ...response.headers, dateHeader(system), ...framing]
  system.sendResponse(exchange, { status, headers }, isHead || status === 204 ? '' : body)
}

function framingHeader({ length }: string): Headers[number] {
  return length > MAX_BUFFERED_BYTES ? CHUNKED : ['Content-Length', String(length)]
}

/** A HEAD response reports the length of the GET body only if that body fits in the buffer. */
function headFramingHeaders(body: string): Headers {
  return body === '' || body.length > MAX_BUFFERED_BYTES ? [] : [framingHeader(body)]
}

/**
 * Rejects a malformed request target, without CORS or `Date` headers, and closes the connection.
 * Source: Go 1.19, net/http/server.go, conn.serve.
 */
export function sendBadRequest(system: System, exchange: ExchangeId): void {
  const headers: Headers = [TEXT_TYPE, ['Connection', 'close']]
  system.sendResponse(exchange, { status: 400, headers }, '400 Bad Request')
}

/** Sends the headers of a chunked response on the client port. The caller then streams the body. */
export function startChunkedResponse(system: System, exchange: ExchangeId, headers: Headers): void {
  const all = [...CORS_HEADERS, ...headers, dateHeader(system), CHUNKED]
  system.writeHead(exchange, { status: 200, headers: all })
}

export function jsonResponse(body: string, status = 200): ApiResponse {
  return { status, headers: [JSON_TYPE], body }
}

/** An empty body gets no `Content-Type`, because Go sniffs the type from the content. */
export function textResponse(body: string): ApiResponse {
  return { status: 200, headers: body === '' ? [] : [TEXT_TYPE], body }
}

export function emptyResponse(status: number): ApiResponse {
  return { status, headers: [], body: '' }
}

/** Returns a copy of the response with `headers` prepended. */
export function withHeaders(response: ApiResponse, headers: Headers): ApiResponse {
  return { ...response, headers: [...headers, ...response.headers] }
}

/** Builds a plain-text error response. Source: Go 1.19, net/http/server.go, Error. */
export function textError(status: number, message: string): ApiResponse {
  return { status, headers: [TEXT_TYPE, NO_SNIFF], body: `${message}\n` }
}

/** Go's default response for a path without a handler. */
export const NOT_FOUND: ApiResponse = textError(404, '404 page not found')

/** Builds a 405 response. `allowed` is the value of the `Allow` header. */
export function methodNotAllowed(allowed: string): ApiResponse {
  return withHeaders(textError(405, 'Method Not Allowed'), [['Allow', allowed]])
}

/** Source: etcd v3.4.23, etcdserver/api/v2http/httptypes/errors.go, HTTPError.WriteTo. */
export function jsonError(status: number, message: string): ApiResponse {
  return jsonResponse(`{"message":${quoteJson(message)}}`, status)
}

/** Response to any error that has no specific HTTP mapping. */
export const INTERNAL_ERROR: ApiResponse = jsonError(500, 'Internal Server Error')

/**
 * Escapes a non-ASCII byte, which is allowed in a query but not in a header. Source:
 * net/http/http.go, hexEscapeNonASCII.
 */
const escapeInLowerCase = (byte: string): string => `%${byte.charCodeAt(0).toString(16)}`

/**
 * Builds a 301 redirect. GET also gets an HTML body, and HEAD gets only its `Content-Type`.
 * Source: Go 1.19, net/http/server.go, Redirect.
 */
export function redirectResponse(location: string, method: string): ApiResponse {
  const headers: Headers = [['Location', location.replace(/[\x80-\xff]/g, escapeInLowerCase)]]
  if (method === 'HEAD') return { status: 301, headers: [HTML_TYPE, ...headers], body: '' }
  if (method !== 'GET') return { status: 301, headers, body: '' }
  const body = formatRedirectBody(location, 'Moved Permanently')
  return { status: 301, headers: [HTML_TYPE, ...headers], body }
}

/**
 * Builds a v2 keys API error response. It carries `X-Etcd-Index` but no Raft headers, and the
 * internal key namespace is stripped from the cause.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, trimErrorPrefix; v2error, WriteTo.
 */
export function keysErrorResponse(error: StoreError): ApiResponse {
  const hasNamespace = error.cause.startsWith(KEYS_NAMESPACE)
  const cause = hasNamespace ? error.cause.slice(KEYS_NAMESPACE.length) : error.cause
  const headers: Headers = [JSON_TYPE, ['X-Etcd-Index', String(error.index)]]
  return { status: storeErrorStatus(error), headers, body: renderStoreError({ ...error, cause }) }
}

import { formatRedirectBody } from '../../../base/go/html.ts'
import { formatTerm } from '../../../base/term.ts'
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
import { storeIndex } from '../../v2store/store.ts'
import type { Server } from '../state.ts'

/** A complete HTTP response of etcd 0.4. */
export interface ApiResponse {
  readonly status: number
  readonly headers: Headers
  readonly body: string
}

const BYTES_TYPE = ['Content-Type', 'application/octet-stream'] as const

/** Sends a response with a Date header. The body is omitted for a HEAD request. */
export function sendApiResponse(
  system: System,
  exchange: ExchangeId,
  response: ApiResponse,
  isHead = false,
): void {
  const { status } = response
  const headers = [...response.headers, dateHeader(system), CHUNKED]
  system.sendResponse(exchange, { status, headers }, isHead ? '' : response.body)
}

/** Sends the headers of a streaming response. The body follows later. */
export function startStreamingResponse(
  system: System,
  exchange: ExchangeId,
  headers: Headers,
): void {
  system.writeHead(exchange, { status: 200, headers: [...headers, dateHeader(system), CHUNKED] })
}

export function jsonResponse(body: string): ApiResponse {
  return { status: 200, headers: [JSON_TYPE], body }
}

export function textResponse(body: string): ApiResponse {
  return { status: 200, headers: [TEXT_TYPE], body }
}

/** Used for the log index in the response to a join or a removal. */
export function binaryResponse(body: string): ApiResponse {
  return { status: 200, headers: [BYTES_TYPE], body }
}

export function emptyResponse(status: number): ApiResponse {
  return { status, headers: [], body: '' }
}

/** Go's default response for an unknown path. */
export const NOT_FOUND: ApiResponse = {
  status: 404,
  headers: [TEXT_TYPE, NO_SNIFF],
  body: '404 page not found\n',
}

/** A 500 for a failure with no etcd error code, e.g. a truncated log entry. */
export function internalErrorResponse(message: string): ApiResponse {
  return { status: 500, headers: [TEXT_TYPE, NO_SNIFF], body: `${message}\n` }
}

/**
 * An error on the client port. It has `X-Etcd-Index` but no Raft headers.
 *
 * Source: etcd v0.4.9, error/error.go, Write.
 */
export function clientErrorResponse(error: StoreError): ApiResponse {
  const headers = [JSON_TYPE, ['X-Etcd-Index', String(error.index)] as const]
  return { status: storeErrorStatus(error), headers, body: renderStoreError(error) }
}

/** An error on the peer port. Upstream sets no Content-Type there, so Go detects it as text. */
export function peerErrorResponse(error: StoreError): ApiResponse {
  const headers = [['X-Etcd-Index', String(error.index)] as const, TEXT_TYPE]
  return { status: storeErrorStatus(error), headers, body: renderStoreError(error) }
}

/**
 * Headers of a `/v2/keys` response. `etcdIndex` is the event's index, or the store index for a
 * read.
 */
export function keyHeaders(server: Server, etcdIndex: number): Headers {
  return [
    JSON_TYPE,
    ['X-Etcd-Index', String(etcdIndex)],
    ['X-Raft-Index', String(server.raft.commitIndex)],
    ['X-Raft-Term', formatTerm(server.raft.term)],
  ]
}

export function keyReadHeaders(server: Server): Headers {
  return keyHeaders(server, storeIndex(server.store))
}

/** A redirect without a body, as Go sends for methods other than GET and HEAD. */
export function redirectResponse(location: string): ApiResponse {
  return { status: 307, headers: [['Location', location]], body: '' }
}

/**
 * A redirect for GET or HEAD, with the HTML body that Go adds.
 *
 * Source: Go, net/http, server.go, Redirect.
 */
export function htmlRedirectResponse(location: string): ApiResponse {
  return {
    status: 307,
    headers: [HTML_TYPE, ['Location', location]],
    body: formatRedirectBody(location, 'Temporary Redirect'),
  }
}

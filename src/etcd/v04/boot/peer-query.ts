import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ConnectionFailure,
  type ExchangeId,
  getHeader,
  type Headers,
  type HttpRequest,
  type Timeouts,
} from '../../../sim/network/http.ts'
import { parseRequestTarget, resolveLocation } from '../../../sim/network/request-url.ts'
import { logLine } from '../log.ts'
import type { Config } from '../options/config.ts'
import { renderJoinRequest } from './join-codec.ts'

/** The requests that a joining machine or a standby sends to a member's peer port. */
export type PeerQueryKind = 'version' | 'machines' | 'config' | 'join'

/** State of one such request across its redirects. */
export interface PeerQuery {
  readonly kind: PeerQueryKind
  exchange: ExchangeId
  /** URL of the current exchange. It changes after a redirect. */
  url: string
  /** Requests sent so far, including redirects. */
  requestCount: number
  status: number
  /** The Location header; empty if absent. */
  location: string
  /** The part of the body received so far. */
  body: string
}

export interface PeerResponse {
  readonly status: number
  readonly body: string
}

export type PeerQueryResult =
  | { readonly kind: 'response'; readonly response: PeerResponse }
  /** `url` is the URL that did not respond. */
  | { readonly kind: 'failed'; readonly url: string; readonly failure: ConnectionFailure }
  | { readonly kind: 'bad-redirect'; readonly reason: 'too-many' | 'no-location' }

/** Source: etcd v0.4.9, server/client.go, doAlwaysFollowingRedirects. */
const MAX_REQUESTS = 10

const HEADERS: Headers = [
  ['User-Agent', 'Go-http-client/1.1'],
  ['Accept-Encoding', 'gzip'],
]

const PATHS: Readonly<Record<PeerQueryKind, string>> = {
  version: '/version',
  machines: '/v2/admin/machines',
  config: '/v2/admin/config',
  join: '/join',
}

/**
 * Sends a request to a member's peer port. Join requests are also logged.
 *
 * @param peerUrl - Includes the scheme: `http://10.10.10.1:7001`.
 *
 * Source: etcd v0.4.9, server/client.go.
 */
export function startPeerQuery(
  config: Config,
  kind: PeerQueryKind,
  peerUrl: string,
  system: System,
): PeerQuery {
  const url = peerUrl + PATHS[kind]
  if (kind === 'join') logLine(system, 'INFO', `Send Join Request to ${url}`)
  const query: PeerQuery = {
    kind,
    exchange: 0,
    url,
    requestCount: 0,
    status: 0,
    location: '',
    body: '',
  }
  sendQuery(config, query, url, system)
  return query
}

export function isPeerQueryInput(query: PeerQuery, input: ProgramInput): boolean {
  switch (input.kind) {
    case 'head':
    case 'chunk':
    case 'ended':
    case 'failed':
      return input.exchange === query.exchange
    default:
      return false
  }
}

/** Handles an input of the query. Returns the result exactly once, and undefined otherwise. */
export function advancePeerQuery(
  config: Config,
  query: PeerQuery,
  input: ProgramInput,
  system: System,
): PeerQueryResult | undefined {
  switch (input.kind) {
    case 'head':
      query.status = input.head.status
      query.location = getHeader(input.head.headers, 'Location') ?? ''
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') query.body += input.body
      return undefined
    case 'failed':
      return { kind: 'failed', url: query.url, failure: input.failure }
    case 'ended':
      if (query.kind === 'join' && query.status === 307)
        return followRedirect(config, query, system)
      return { kind: 'response', response: { status: query.status, body: query.body } }
    default:
      return undefined
  }
}

/** Resends the request to the leader named by a redirect. */
function followRedirect(
  config: Config,
  query: PeerQuery,
  system: System,
): PeerQueryResult | undefined {
  const url = query.location === '' ? undefined : resolveLocation(query.url, query.location)
  if (url === undefined) return { kind: 'bad-redirect', reason: 'no-location' }
  if (query.requestCount >= MAX_REQUESTS) return { kind: 'bad-redirect', reason: 'too-many' }
  sendQuery(config, query, url, system)
  return undefined
}

function sendQuery(config: Config, query: PeerQuery, url: string, system: System): void {
  const target = parseRequestTarget(url)
  query.url = url
  query.requestCount += 1
  query.status = 0
  query.location = ''
  query.body = ''
  // An unparsable URL is still dialed, and fails to resolve.
  const endpoint = target?.endpoint ?? { host: authorityOf(url), port: 80 }
  query.exchange = system.request(
    endpoint,
    buildRequest(config, query.kind, target?.path ?? '/'),
    queryTimeouts(config),
  )
}

function buildRequest(config: Config, kind: PeerQueryKind, path: string): HttpRequest {
  if (kind !== 'join') return { method: 'GET', path, headers: HEADERS, body: '' }
  const body = renderJoinRequest({
    member: config.name,
    peerUrl: config.peer.url,
    clientUrl: config.client.url,
  })
  return { method: 'PUT', path, headers: HEADERS, body }
}

/**
 * The timeout is three heartbeat intervals plus the election timeout plus one second. It sets the
 * pace of joins through unreachable peers.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run.
 */
function queryTimeouts(config: Config): Timeouts {
  const timeoutUs = 3 * config.heartbeatUs + config.electionUs + seconds(1)
  return { dial: timeoutUs, header: timeoutUs, total: 2 * timeoutUs }
}

function authorityOf(url: string): string {
  return /^[a-z]+:\/\/([^/]*)/.exec(url)?.[1] ?? url
}

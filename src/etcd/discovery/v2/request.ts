import { parseUrl } from '../../../base/go/url.ts'
import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, Headers, Timeouts } from '../../../sim/network/http.ts'
import { encodeForm, escapePath, parseRequestTarget } from '../../../sim/network/request-url.ts'
import { joinPath, normalizeKey } from '../../v2store/path.ts'
import type { Registration } from './decision.ts'

/** Fires when a backoff ends, or immediately to report a URL that cannot be dialed. */
export const BACKOFF_TIMER = 'v2-discovery-backoff'

/** Covers a whole request, including redirects. Watches have no timeout. */
const REQUEST_TIMEOUT_US = seconds(5)
/** Affects only watches: other requests reach the request timeout first. */
const DIAL_TIMEOUT_US = seconds(30)
const GET_QUERY = 'quorum=false&recursive=false&sorted=false'

/** The request that the client is waiting for. */
export type V2DiscoveryStep =
  /** `size` and `list` run before registering, and again afterwards with `isRecheck` set. */
  | { readonly kind: 'size'; readonly isRecheck: boolean }
  | { readonly kind: 'list'; readonly isRecheck: boolean; readonly size: number }
  | { readonly kind: 'registering' }
  | { readonly kind: 'watching-self'; readonly index: number }
  | { readonly kind: 'waiting'; readonly size: number; readonly index: number }
  | { readonly kind: 'backoff'; readonly isRecheck: boolean }

export interface V2DiscoveryOptions {
  /** The discovery URL exactly as configured: `http://host:port/v2/keys/<path>/<token>`. */
  readonly url: string
  /** An etcd proxy uses `get-cluster`, which never registers. */
  readonly purpose: 'join' | 'get-cluster'
  /** The key under which this machine registers; empty for a proxy. */
  readonly memberId: string
  /** `name=url` pairs, sorted and joined by commas; empty for a proxy. */
  readonly registration: string
  /** URL of the HTTP proxy for discovery requests; empty for none. */
  readonly proxy: string
}

/**
 * State of the v2 discovery client.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go.
 */
export interface V2DiscoveryClient extends V2DiscoveryOptions {
  /** `scheme://host:port`; empty for a URL without scheme. */
  readonly base: string
  /** `base` plus the URL's query, as it appears in log lines. */
  readonly endpoint: string
  /** Path of the discovery URL, not normalized. */
  readonly path: string
  step: V2DiscoveryStep
  /** Registrations found so far, oldest first. */
  found: Registration[]
  /** Number of backoffs so far. Never reset. */
  retries: number
  /** 0 during a backoff, or if the URL cannot be dialed. */
  exchange: ExchangeId
  /** Redirects followed by this request. */
  redirects: number
  /** URL of the current request, after redirects. */
  requestUrl: string
  /** Request deadline on the monotonic clock; null for a watch. */
  deadline: Micros | null
  /** 0 until the response headers arrive. */
  status: number
  /** The raw `X-Etcd-Index` header; empty if absent. */
  index: string
  location: string
  body: string
}

export function createV2DiscoveryClient(options: V2DiscoveryOptions): V2DiscoveryClient {
  const parsed = parseUrl(options.url)
  const { scheme, authority, path, query } =
    parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '', path: '', query: '' }
  const base = scheme === '' ? '' : `${scheme}://${authority}`
  return {
    ...options,
    base,
    endpoint: query === '' ? base : `${base}?${query}`,
    path,
    step: { kind: 'size', isRecheck: false },
    found: [],
    retries: 0,
    exchange: 0,
    redirects: 0,
    requestUrl: '',
    deadline: null,
    status: 0,
    index: '',
    location: '',
    body: '',
  }
}

/**
 * Requests `_config/size`. `isRecheck` is true once this member has registered or started waiting
 * for peers.
 */
export function requestClusterSize(
  client: V2DiscoveryClient,
  isRecheck: boolean,
  system: System,
): void {
  client.step = { kind: 'size', isRecheck }
  startRequest(client, `${keyPath(client, '_config/size')}?${GET_QUERY}`, system)
}

export function requestRegistrations(client: V2DiscoveryClient, system: System): void {
  startRequest(client, `${client.path}?${GET_QUERY}`, system)
}

/** Creates this member's registration. The request fails if the key already exists. */
export function registerSelf(client: V2DiscoveryClient, system: System): void {
  client.step = { kind: 'registering' }
  startRequest(client, `${keyPath(client, client.memberId)}?prevExist=false`, system)
}

/**
 * Starts the watch of the current step: for this member's own registration, or for the next peer.
 */
export function watchRegistry(client: V2DiscoveryClient, system: System): void {
  const { step } = client
  if (step.kind === 'watching-self') {
    const query = `recursive=false&wait=true&waitIndex=${step.index}`
    startRequest(client, `${keyPath(client, client.memberId)}?${query}`, system)
  } else if (step.kind === 'waiting') {
    const query = `recursive=true&wait=true&waitIndex=${step.index}`
    startRequest(client, `${client.path}?${query}`, system)
  }
}

/**
 * Resends the current request to a redirect target, keeping the method, the body and even the Host
 * header. A relative location is not resolved, so it cannot be dialed.
 *
 * Source: etcd v3.4.23, client/client.go, redirectedHTTPAction.
 */
export function followRedirect(client: V2DiscoveryClient, location: string, system: System): void {
  client.redirects += 1
  send(client, location, system)
}

/** Returns the net/http error for a URL that cannot be dialed. */
export function formatUndialableUrlError(url: string): string {
  const parsed = parseUrl(url)
  const { scheme, authority } = parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '' }
  if (scheme !== 'http' && scheme !== 'https') return `unsupported protocol scheme "${scheme}"`
  if (authority === '' || authority.startsWith(':')) return 'http: no Host in request URL'
  return `dial tcp: address ${authority.slice(authority.lastIndexOf(':') + 1)}: invalid port`
}

/** Returns the path of a key under the token. Unlike the token's own path, it is normalized. */
function keyPath({ path }: V2DiscoveryClient, key: string): string {
  return joinPath(normalizeKey(path), key)
}

function startRequest(client: V2DiscoveryClient, path: string, system: System): void {
  const isWatch = client.step.kind === 'waiting' || client.step.kind === 'watching-self'
  client.redirects = 0
  client.deadline = isWatch ? null : system.monotonic() + REQUEST_TIMEOUT_US
  send(client, client.base + path, system)
}

function send(client: V2DiscoveryClient, url: string, system: System): void {
  client.requestUrl = url
  client.status = 0
  client.index = ''
  client.location = ''
  client.body = ''
  const target = parseRequestTarget(url)
  if (target === undefined) {
    // The URL cannot be dialed. A zero-delay timer delivers the error.
    client.exchange = 0
    system.setTimer(BACKOFF_TIMER, 0, 0)
    return
  }
  const isPut = client.step.kind === 'registering'
  const body = isPut ? encodeForm([['value', client.registration]]) : ''
  const request = {
    method: isPut ? 'PUT' : 'GET',
    path: escapePath(target.path),
    headers: requestHeaders(client, body),
    body,
  } as const
  const proxy = parseRequestTarget(client.proxy)
  const outgoing = proxy === undefined ? request : { ...request, path: target.base + request.path }
  const endpoint = (proxy ?? target).endpoint
  client.exchange = system.request(endpoint, outgoing, requestTimeouts(client, system))
}

function requestHeaders({ base }: V2DiscoveryClient, body: string): Headers {
  const form: Headers =
    body === ''
      ? []
      : [
          ['Content-Length', String(body.length)],
          ['Content-Type', 'application/x-www-form-urlencoded'],
        ]
  return [
    ['Host', base.slice(base.indexOf('//') + 2)],
    ['User-Agent', 'Go-http-client/1.1'],
    ...form,
    ['Accept-Encoding', 'gzip'],
  ]
}

function requestTimeouts({ deadline }: V2DiscoveryClient, system: System): Timeouts {
  if (deadline === null) return { dial: DIAL_TIMEOUT_US, header: NEVER, total: NEVER }
  const total = Math.max(1, deadline - system.monotonic())
  return { dial: total, header: NEVER, total }
}

import { parseUrl } from '../../base/go/url.ts'
import { type Micros, NEVER, seconds } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import type { ExchangeId, Headers, Timeouts } from '../../sim/network/http.ts'
import { encodeForm, escapePath, targetOf } from '../../sim/network/request-url.ts'
import { joinPath, normalizeKey } from '../v2store/path.ts'
import type { Registration } from './v2-decision.ts'

/** The timer that ends a pause before the next attempt. */
export const PAUSE_TIMER = 'sized-pause'

/** Limit of a whole request with its redirects; waits have none. */
const REQUEST_LIMIT_US = seconds(5)
/** Waits alone feel it: all other requests are over before. */
const DIAL_LIMIT_US = seconds(30)
const PLAIN = 'quorum=false&recursive=false&sorted=false'

/** What the client is about to learn. */
export type SizedStep =
  /** Steps 1 and 2: size and list; before the registration, or, `isChecking`, after it. */
  | { readonly kind: 'size'; readonly isChecking: boolean }
  | { readonly kind: 'list'; readonly isChecking: boolean; readonly size: number }
  | { readonly kind: 'registering' }
  | { readonly kind: 'seeing-self'; readonly index: number }
  | { readonly kind: 'waiting'; readonly size: number; readonly index: number }
  | { readonly kind: 'paused'; readonly isChecking: boolean }

/** What a machine brings to sized discovery. */
export interface SizedOptions {
  /** As configured, to the byte: `http://host:port/v2/keys/<path>/<token>`. */
  readonly url: string
  /** `get-cluster`: a proxy, which never registers. */
  readonly purpose: 'join' | 'get-cluster'
  /** The key under which this machine registers; empty for a proxy. */
  readonly memberId: string
  /** `name=url` pairs, sorted and joined by commas; empty for a proxy. */
  readonly registration: string
  /** URL of the HTTP proxy through which the service is asked; empty for none. */
  readonly proxy: string
}

/**
 * The client of sized discovery, as part of a program's state.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go.
 */
export interface SizedClient extends SizedOptions {
  /** `scheme://host:port`; empty for a URL without scheme. */
  readonly base: string
  /** `base` as the log shows it: with the URL's query. */
  readonly endpoint: string
  /** Path of the token as given. */
  readonly path: string
  step: SizedStep
  /** Registrations found so far, oldest first. */
  found: Registration[]
  /** Pauses made so far: never reset. */
  pauses: number
  /** 0 during a pause, and when a URL leads nowhere. */
  exchange: ExchangeId
  /** Redirects followed by this request. */
  redirects: number
  /** URL of the request, redirects followed. */
  asked: string
  /** When the request has taken too long, by the monotonic clock; null for a wait. */
  deadline: Micros | null
  /** 0 until the answer has begun. */
  status: number
  /** `X-Etcd-Index` as written; empty when absent. */
  index: string
  location: string
  body: string
}

/** A client that has asked nothing yet. */
export function createSized(options: SizedOptions): SizedClient {
  const parsed = parseUrl(options.url)
  const { scheme, authority, path, query } =
    parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '', path: '', query: '' }
  const base = scheme === '' ? '' : `${scheme}://${authority}`
  return {
    ...options,
    base,
    endpoint: query === '' ? base : `${base}?${query}`,
    path,
    step: { kind: 'size', isChecking: false },
    found: [],
    pauses: 0,
    exchange: 0,
    redirects: 0,
    asked: '',
    deadline: null,
    status: 0,
    index: '',
    location: '',
    body: '',
  }
}

/** Asks for the size: before the registration, or, `isChecking`, after it. */
export function askSize(client: SizedClient, isChecking: boolean, system: System): void {
  client.step = { kind: 'size', isChecking }
  ask(client, `${below(client, '_config/size')}?${PLAIN}`, system)
}

/** Asks for all registrations. */
export function askList(client: SizedClient, system: System): void {
  ask(client, `${client.path}?${PLAIN}`, system)
}

/** Registers this machine, unless it is registered. */
export function register(client: SizedClient, system: System): void {
  client.step = { kind: 'registering' }
  ask(client, `${below(client, client.memberId)}?prevExist=false`, system)
}

/** Waits for the own registration to be seen, or for one more. */
export function askWait(client: SizedClient, system: System): void {
  const { step } = client
  if (step.kind === 'seeing-self') {
    const query = `recursive=false&wait=true&waitIndex=${step.index}`
    ask(client, `${below(client, client.memberId)}?${query}`, system)
  } else if (step.kind === 'waiting') {
    const query = `recursive=true&wait=true&waitIndex=${step.index}`
    ask(client, `${client.path}?${query}`, system)
  }
}

/**
 * Sends the request of the step on to where a redirect leads: method, form and even the Host header
 * stay. A relative address is not completed, and so leads nowhere.
 *
 * Source: etcd v3.4.23, client/client.go, redirectedHTTPAction.
 */
export function follow(client: SizedClient, location: string, system: System): void {
  client.redirects += 1
  send(client, location, system)
}

/** Why no connection can be tried for a URL, in the words of Go's HTTP library. */
export function undialable(url: string): string {
  const parsed = parseUrl(url)
  const { scheme, authority } = parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '' }
  if (scheme !== 'http' && scheme !== 'https') return `unsupported protocol scheme "${scheme}"`
  if (authority === '' || authority.startsWith(':')) return 'http: no Host in request URL'
  return `dial tcp: address ${authority.slice(authority.lastIndexOf(':') + 1)}: invalid port`
}

/** Longer keys are cleaned, so that one slash joins them; the token's own path is not. */
function below({ path }: SizedClient, key: string): string {
  return joinPath(normalizeKey(path), key)
}

function ask(client: SizedClient, path: string, system: System): void {
  const isWait = client.step.kind === 'waiting' || client.step.kind === 'seeing-self'
  client.redirects = 0
  client.deadline = isWait ? null : system.monotonic() + REQUEST_LIMIT_US
  send(client, client.base + path, system)
}

function send(client: SizedClient, url: string, system: System): void {
  client.asked = url
  client.status = 0
  client.index = ''
  client.location = ''
  client.body = ''
  const target = targetOf(url)
  if (target === undefined) {
    // No connection can be tried: the client learns it at once.
    client.exchange = 0
    system.setTimer(PAUSE_TIMER, 0, 0)
    return
  }
  const isPut = client.step.kind === 'registering'
  const body = isPut ? encodeForm([['value', client.registration]]) : ''
  const request = {
    method: isPut ? 'PUT' : 'GET',
    path: escapePath(target.path),
    headers: headersOf(client, body),
    body,
  } as const
  const through = targetOf(client.proxy)
  const asked = through === undefined ? request : { ...request, path: target.base + request.path }
  const endpoint = (through ?? target).endpoint
  client.exchange = system.request(endpoint, asked, limitsOf(client, system))
}

function headersOf({ base }: SizedClient, body: string): Headers {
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

function limitsOf({ deadline }: SizedClient, system: System): Timeouts {
  if (deadline === null) return { dial: DIAL_LIMIT_US, header: NEVER, total: NEVER }
  const total = Math.max(1, deadline - system.monotonic())
  return { dial: total, header: NEVER, total }
}

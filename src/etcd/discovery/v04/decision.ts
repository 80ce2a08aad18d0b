// Interprets the responses to the three requests of 0.4 discovery. These functions do no I/O.

import {
  isJsonObject,
  type JsonObject,
  numberField,
  parseJsonObject,
  stringField,
} from '../../../base/json.ts'

/** A complete response from the discovery service, after redirects and retries. */
export interface DiscoveryResponse {
  readonly status: number
  readonly body: string
}

export type RegistrationDecision =
  | { readonly kind: 'registered' }
  /** `error` is the text that etcd logs. */
  | { readonly kind: 'error'; readonly error: string }

export type CreateStateDecision =
  /** This machine created `_state`. */
  | { readonly kind: 'created' }
  /** `_state` already existed. */
  | { readonly kind: 'exists' }
  | { readonly kind: 'error'; readonly error: string }

export type PeerListDecision =
  /** Peer URLs of the other machines, in response order. Never empty. */
  | { readonly kind: 'peers'; readonly urls: readonly string[] }
  /** No other machine is registered. */
  | { readonly kind: 'no-peers'; readonly error: string }
  | { readonly kind: 'error'; readonly error: string }

/**
 * etcd's error when `_state` exists but no other machine is registered. Despite "reachable", no
 * peer was contacted.
 */
export const NO_PEERS_ERROR =
  'Discovery found an initialized cluster but no reachable peers are registered.'

/** go-etcd's error after both attempts of a request have failed. */
export const SERVICE_UNREACHABLE_ERROR =
  '501: All the given peers are not reachable (Tried to connect to each peer twice and failed) [0]'

const KEY_EXISTS = 105

/**
 * Decides whether the registration succeeded.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, heartbeat.
 */
export function decideRegistration(response: DiscoveryResponse): RegistrationDecision {
  const parsed = parseResponse(response)
  return parsed.kind === 'event' ? { kind: 'registered' } : { kind: 'error', error: parsed.error }
}

/**
 * Decides whether this machine created `_state` and so bootstraps the cluster.
 *
 * If the response to a successful create is lost, the retry gets "key already exists". The machine
 * then assumes that a cluster exists, no machine ever bootstraps one, and the token is unusable.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, Do.
 */
export function decideCreateState(response: DiscoveryResponse): CreateStateDecision {
  const parsed = parseResponse(response)
  if (parsed.kind === 'event') {
    return parsed.node?.value === 'started' ? { kind: 'created' } : { kind: 'exists' }
  }
  return parsed.errorCode === KEY_EXISTS
    ? { kind: 'exists' }
    : { kind: 'error', error: parsed.error }
}

/**
 * Selects the peers to join: every registered machine except this one, in response order. With a
 * stale token whose registrations have expired, there are none.
 *
 * @param prefix - The key prefix, used in the error for a missing key.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, findPeers.
 */
export function decidePeerList(
  response: DiscoveryResponse,
  name: string,
  prefix: string,
): PeerListDecision {
  const parsed = parseResponse(response)
  if (parsed.kind === 'error') return { kind: 'error', error: parsed.error }
  if (parsed.node === null) return { kind: 'error', error: `${prefix} key doesn't exist.` }
  const urls = toEntries(parsed.node.nodes)
    .filter((entry) => !entry.key.endsWith(`/${name}`))
    .map((entry) => entry.value)
  return urls.length > 0 ? { kind: 'peers', urls } : { kind: 'no-peers', error: NO_PEERS_ERROR }
}

/** Returns the `host:port` of a peer URL. A value without a scheme is returned unchanged. */
export function withoutScheme(url: string): string {
  return /^[a-z][a-z0-9+.-]*:\/\/([^/?#]*)/i.exec(url)?.[1] ?? url
}

interface Entry {
  readonly key: string
  readonly value: string
}

type ParsedResponse =
  | { readonly kind: 'event'; readonly node: JsonObject | null }
  | { readonly kind: 'error'; readonly errorCode: number; readonly error: string }

/** Parses a response as go-etcd does: 200 and 201 carry an event, any other status an error. */
function parseResponse({ status, body }: DiscoveryResponse): ParsedResponse {
  const json = toObject(parseJsonObject(body))
  if (json === null) return { kind: 'error', errorCode: 0, error: formatJsonError(body) }
  if (status === 200 || status === 201) return { kind: 'event', node: toObject(json.node) }
  const errorCode = numberField(json, 'errorCode')
  const [message, cause] = [stringField(json, 'message'), stringField(json, 'cause')]
  const error = `${errorCode}: ${message} (${cause}) [${numberField(json, 'index')}]`
  return { kind: 'error', errorCode, error }
}

function toEntries(nodes: unknown): Entry[] {
  if (!Array.isArray(nodes)) return []
  return nodes.map((node) => ({ key: stringField(node, 'key'), value: stringField(node, 'value') }))
}

function toObject(value: unknown): JsonObject | null {
  return isJsonObject(value) && !Array.isArray(value) ? value : null
}

/**
 * Returns the encoding/json error for a body that is not a JSON object. Covers only empty bodies
 * and the text or HTML pages of HTTP servers, since etcd sends no other invalid body.
 */
function formatJsonError(body: string): string {
  const text = body.trim()
  if (text === '') return 'unexpected end of JSON input'
  const number = /^-?\d+\s*/.exec(text)
  const char = number === null ? text.charAt(0) : text.charAt(number[0].length)
  const context = number === null ? 'looking for beginning of value' : 'after top-level value'
  return `invalid character '${char}' ${context}`
}

import { formatRfc3339 } from '../../../../base/date.ts'
import { isJsonObject, parseJsonObject, stringField } from '../../../../base/json.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Endpoint, HttpRequest } from '../../../../sim/network/http.ts'
import { REGISTRY_PREFIX } from './response.ts'

/** The backing etcd, which runs on the same host as the service. */
export const STORAGE_ENDPOINT: Endpoint = { host: '127.0.0.1', port: 2379 }

/** Directory of garbage collection records, one per token: `<creation time>/<token>`. */
export const GC_PREFIX = '/_etcd/gc'

const KEYS = '/v2/keys'

/** Builds the requests that create a token: its size key and its garbage collection record. */
export function createTokenRequests(
  token: string,
  size: string,
  system: System,
): readonly [HttpRequest, HttpRequest] {
  return [
    storageSetRequest(`${REGISTRY_PREFIX}/${token}/_config/size`, `value=${size}`),
    storageSetRequest(gcRecordKey(token, system), 'value='),
  ]
}

/** Returns the key of the garbage collection record for a token created now. */
export function gcRecordKey(token: string, system: System): string {
  return `${GC_PREFIX}/${formatRfc3339(system.wallClock(), 0)}/${token}`
}

/** Builds the requests that delete a token and its garbage collection record. */
export function deleteTokenRequests(
  token: string,
  record: string,
): readonly [HttpRequest, HttpRequest] {
  return [storageDeleteRequest(`${REGISTRY_PREFIX}/${token}`), storageDeleteRequest(record)]
}

export function storageGetRequest(key: string, query: string): HttpRequest {
  return { method: 'GET', path: `${KEYS}${key}?${query}`, headers: [HOST_HEADER], body: '' }
}

export function storageSetRequest(key: string, body: string): HttpRequest {
  const type = ['Content-Type', 'application/x-www-form-urlencoded'] as const
  return { method: 'PUT', path: KEYS + key, headers: [HOST_HEADER, type], body }
}

/** Builds a recursive delete. */
export function storageDeleteRequest(key: string): HttpRequest {
  const path = `${KEYS}${key}?dir=true&recursive=true`
  return { method: 'DELETE', path, headers: [HOST_HEADER], body: '' }
}

const HOST_HEADER = ['Host', `${STORAGE_ENDPOINT.host}:${STORAGE_ENDPOINT.port}`] as const

/** Returns the raw `value=...` pair of a request. The form body takes precedence over the query. */
export function findValueParam({ path, body }: HttpRequest): string {
  const form = typeof body === 'string' ? body : ''
  const pairs = [...form.split('&'), ...path.slice(path.indexOf('?') + 1).split('&')]
  return pairs.find((pair) => pair.startsWith('value=')) ?? 'value='
}

/** A token's garbage collection record. */
export interface TokenGcRecord {
  /** RFC 3339 timestamp. */
  readonly createdAt: string
  readonly token: string
  readonly key: string
}

/**
 * Parses a recursive listing of the garbage collection directory. Returns [] for an invalid body.
 */
export function parseGcRecords(body: string): readonly TokenGcRecord[] {
  const times = nodesOf(parseJsonObject(body)?.node)
  return times.flatMap(nodesOf).map((node) => {
    const key = stringField(node, 'key')
    const [token = '', createdAt = ''] = key.split('/').reverse()
    return { createdAt, token, key }
  })
}

function nodesOf(node: unknown): readonly unknown[] {
  const nodes = isJsonObject(node) ? node.nodes : undefined
  return Array.isArray(nodes) ? nodes : []
}

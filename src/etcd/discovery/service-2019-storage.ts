import { formatRfc3339 } from '../../base/date.ts'
import { isFields, parseFields, textField } from '../../base/json.ts'
import type { System } from '../../sim/host/system.ts'
import type { Endpoint, HttpRequest } from '../../sim/network/http.ts'
import { REGISTRY } from './service-2019-response.ts'

/** The etcd on the same host. */
export const STORAGE: Endpoint = { host: '127.0.0.1', port: 2379 }

/** Where the tokens' times of birth are kept: `<time>/<token>`. */
export const RECORDS = '/_etcd/gc'

const KEYS = '/v2/keys'

/** A token is its size and a record of its birth, for the collection. */
export function creation(
  token: string,
  size: string,
  system: System,
): readonly [HttpRequest, HttpRequest] {
  return [
    write(`${REGISTRY}/${token}/_config/size`, `value=${size}`),
    write(recordOf(token, system), 'value='),
  ]
}

/** Key of the record of a token that is born now. */
export function recordOf(token: string, system: System): string {
  return `${RECORDS}/${formatRfc3339(system.wallClock(), 0)}/${token}`
}

/** Deletes a token and the record of its birth, a key of the storage. */
export function removal(token: string, record: string): readonly [HttpRequest, HttpRequest] {
  return [remove(`${REGISTRY}/${token}`), remove(record)]
}

/** Reads a key. */
export function read(key: string, query: string): HttpRequest {
  return { method: 'GET', path: `${KEYS}${key}?${query}`, headers: [HOST_HEADER], body: '' }
}

/** Sets a key. */
export function write(key: string, body: string): HttpRequest {
  const type = ['Content-Type', 'application/x-www-form-urlencoded'] as const
  return { method: 'PUT', path: KEYS + key, headers: [HOST_HEADER, type], body }
}

/** Removes a key and all below it. */
export function remove(key: string): HttpRequest {
  const path = `${KEYS}${key}?dir=true&recursive=true`
  return { method: 'DELETE', path, headers: [HOST_HEADER], body: '' }
}

const HOST_HEADER = ['Host', `${STORAGE.host}:${STORAGE.port}`] as const

/** The pair with the value as it came: in the form, or else in the query. */
export function valueIn({ path, body }: HttpRequest): string {
  const form = typeof body === 'string' ? body : ''
  const pairs = [...form.split('&'), ...path.slice(path.indexOf('?') + 1).split('&')]
  return pairs.find((pair) => pair.startsWith('value=')) ?? 'value='
}

/** When a token was made, and the key that says so. */
export interface TokenRecord {
  /** In RFC 3339. */
  readonly born: string
  readonly token: string
  readonly key: string
}

/** The records in the listing of `RECORDS`; none when it cannot be read. */
export function recordsIn(body: string): readonly TokenRecord[] {
  const times = nodesOf(parseFields(body)?.node)
  return times.flatMap(nodesOf).map((node) => {
    const key = textField(node, 'key')
    const [token = '', born = ''] = key.split('/').reverse()
    return { born, token, key }
  })
}

function nodesOf(node: unknown): readonly unknown[] {
  const nodes = isFields(node) ? node.nodes : undefined
  return Array.isArray(nodes) ? nodes : []
}

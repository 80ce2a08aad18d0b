// Decodes responses of the v2 API as etcd's client library does. As in Go, a missing or null field
// has its zero value, and a field of the wrong type makes the whole body invalid.

import { isJsonObject, isRecord, type JsonObject, tryParseJson } from '../../../base/json.ts'
import { getHeader, type ResponseHead } from '../../../sim/network/http.ts'

/** A v2 store node in a response from the discovery service. */
export interface RegistryNode {
  readonly key: string
  readonly value: string
  readonly createdIndex: number
  readonly modifiedIndex: number
  readonly nodes: readonly RegistryNode[]
}

/** A parsed response from the discovery service. */
export type RegistryResponse =
  /** `index` is the `X-Etcd-Index` header, or 0 if absent. */
  | { readonly kind: 'node'; readonly node: RegistryNode; readonly index: number }
  /** Upstream's `ClusterError`: a 5xx status or a network error. `detail` is its message. */
  | { readonly kind: 'cluster-error'; readonly detail: string }
  /** A v2 API error. The code is 0 if the response is invalid for another reason. */
  | { readonly kind: 'error'; readonly code: number; readonly text: string }
  /** The body is not the expected JSON, so the endpoint is probably not an etcd. */
  | { readonly kind: 'not-json' }
  | { readonly kind: 'empty' }
  /** Valid JSON without a `node` field. */
  | { readonly kind: 'no-node' }

/** Reason phrases of 5xx statuses. Source: Go, net/http/status.go. */
const STATUS_TEXTS: ReadonlyMap<number, string> = new Map([
  [501, 'Not Implemented'],
  [502, 'Bad Gateway'],
  [504, 'Gateway Timeout'],
  [505, 'HTTP Version Not Supported'],
  [506, 'Variant Also Negotiates'],
  [507, 'Insufficient Storage'],
  [508, 'Loop Detected'],
  [510, 'Not Extended'],
  [511, 'Network Authentication Required'],
])

/**
 * Parses a complete response. `endpoint` (`scheme://host:port`) is used in error messages.
 *
 * Source: etcd v3.4.23, client/client.go, httpClusterClient.Do; client/keys.go,
 * unmarshalHTTPResponse.
 */
export function parseRegistryResponse(
  { status, headers }: ResponseHead,
  body: string,
  endpoint: string,
): RegistryResponse {
  if (status >= 500) return { kind: 'cluster-error', detail: formatServerError(endpoint, status) }
  if (status !== 200 && status !== 201) return parseError(body)
  if (body === '') return { kind: 'empty' }
  const fields = parseStruct(body)
  const node = fields === undefined ? undefined : parseNode(fields.node)
  if (node === undefined) return { kind: 'not-json' }
  const index = getHeader(headers, 'X-Etcd-Index') ?? ''
  if (!/^\d*$/.test(index)) {
    const text = `strconv.ParseUint: parsing ${JSON.stringify(index)}: invalid syntax`
    return { kind: 'error', code: 0, text }
  }
  return node === null ? { kind: 'no-node' } : { kind: 'node', node, index: Number(index) }
}

function formatServerError(endpoint: string, status: number): string {
  const member = `client: etcd member ${endpoint}`
  if (status === 500 || status === 503) return `${member} has no leader`
  return `${member} returns server error [${STATUS_TEXTS.get(status) ?? ''}]`
}

function parseError(body: string): RegistryResponse {
  const fields = parseStruct(body)
  if (fields === undefined) return { kind: 'not-json' }
  const code = decodeNumber(fields.errorCode)
  const message = decodeString(fields.message)
  const cause = decodeString(fields.cause)
  const index = decodeNumber(fields.index)
  const isValid =
    code !== undefined && message !== undefined && cause !== undefined && index !== undefined
  if (!isValid) return { kind: 'not-json' }
  return { kind: 'error', code, text: `${code}: ${message} (${cause}) [${index}]` }
}

/** Parses a JSON object, treating `null` as `{}`. Returns undefined for anything else. */
function parseStruct(text: string): JsonObject | undefined {
  const value = tryParseJson(text)
  if (value === null) return {}
  return isRecord(value) ? value : undefined
}

/** Returns null if the node is absent, and undefined if it is malformed. */
function parseNode(value: unknown): RegistryNode | null | undefined {
  if (value === undefined || value === null) return null
  if (!isJsonObject(value) || Array.isArray(value)) return undefined
  const key = decodeString(value.key)
  const text = decodeString(value.value)
  const createdIndex = decodeNumber(value.createdIndex)
  const modifiedIndex = decodeNumber(value.modifiedIndex)
  const nodes = parseNodes(value.nodes)
  if (key === undefined || text === undefined || nodes === undefined) return undefined
  if (createdIndex === undefined || modifiedIndex === undefined) return undefined
  return { key, value: text, createdIndex, modifiedIndex, nodes }
}

function parseNodes(value: unknown): readonly RegistryNode[] | undefined {
  if (value === undefined || value === null) return []
  if (!Array.isArray(value)) return undefined
  const nodes: RegistryNode[] = []
  for (const child of value) {
    const node = parseNode(child)
    if (node === undefined || node === null) return undefined
    nodes.push(node)
  }
  return nodes
}

/** Decodes a string field. Returns '' if it is missing or null, and undefined for another type. */
function decodeString(value: unknown): string | undefined {
  return value === undefined || value === null ? '' : typeof value === 'string' ? value : undefined
}

/** Decodes a number field. Returns 0 if it is missing or null, and undefined for another type. */
function decodeNumber(value: unknown): number | undefined {
  return value === undefined || value === null ? 0 : typeof value === 'number' ? value : undefined
}

// Translates between the HTTP messages of the v2 API and the model in `analysis/models/v2.ts`.

import { formValue } from '../../base/go/form.ts'
import { isSameJson } from '../../base/json.ts'
import { seconds } from '../../base/time.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { V2Node, V2Request, V2Response } from '../models/v2.ts'
import type { Observation } from './observed-values.ts'
import type { ClientHistory, ClientOperation } from './v2-history.ts'

/** A v2 request parsed for the model. */
export interface V2ModelRequest {
  readonly request: V2Request
  /** True for a non-quorum read, which may be stale. */
  readonly isLocal: boolean
  /** True if the response to a write contains only the action. */
  readonly isSilent: boolean
}

/** HEAD is omitted because it has no body to compare. */
const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/**
 * Parses a client request. Returns undefined if it does not read or write keys.
 * On etcd 0.4, it also omits reads of the data that etcd keeps among the clients' keys.
 */
export function parseV2Operation(
  operation: ClientOperation,
  { isV04 = false, allowsStaleReads = true }: Partial<ClientHistory>,
): V2ModelRequest | undefined {
  const { calledAt, endedAt } = operation
  const route = routeOf(operation, isV04)
  const method = METHODS.find((known) => known === operation.method)
  if (route.kind !== 'keys' || route.operation === 'watch' || method === undefined) return undefined
  const { key, form, isSet } = route
  if (isV04 && method === 'GET' && `${key}/`.startsWith('/_etcd/')) return undefined
  const ttlUs = seconds(1) * Number(formValue(form, 'ttl') || Number.NaN)
  const request: V2Request = {
    method,
    key,
    value: formValue(form, 'value'),
    ttl: Number.isNaN(ttlUs)
      ? undefined
      : { earliestAt: calledAt + ttlUs, latestAt: endedAt + ttlUs },
    dir: isSet('dir'),
    recursive: isSet('recursive'),
    refresh: !isV04 && isSet('refresh'),
    prevValue: formValue(form, 'prevValue'),
    prevIndex: Number(formValue(form, 'prevIndex')),
    prevExist: form.has('prevExist') ? isSet('prevExist') : undefined,
  }
  const isSilent = !isV04 && isSet('noValueOnSuccess')
  return { request, isLocal: allowsStaleReads && route.operation === 'read', isSilent }
}

/** A node as it appears in a response body. */
interface ResponseNode extends Partial<Omit<V2Node, 'nodes' | 'expires'>> {
  readonly expiration?: string
  readonly nodes?: readonly ResponseNode[]
}

export function parseV2Response(body: string): V2Response {
  const { errorCode, action, node, prevNode } = JSON.parse(body)
  if (errorCode !== undefined) return { errorCode }
  return { action, node: node && parseNode(node), prevNode: prevNode && parseNode(prevNode) }
}

/**
 * Returns the events that a watch request received, each with its index. Returns none for other
 * requests.
 */
export function parseWatchEvents(
  operation: ClientOperation,
  isV04: boolean,
): readonly (readonly [index: number, event: V2Response])[] {
  const { outcome } = operation
  const route = routeOf(operation, isV04)
  if (outcome.kind === 'unknown' || route.kind !== 'keys' || route.operation !== 'watch') return []
  // etcd 0.4 writes no separator between the events of a stream, so split at the start of each JSON
  // object.
  return outcome.body
    .split(/(?=\{"(?:action|errorCode)":)/)
    .filter((json) => json.startsWith('{"action"'))
    .map(parseV2Response)
    .flatMap((event) =>
      'errorCode' in event || event.action === 'get' || event.node === undefined
        ? []
        : [[event.node.modifiedIndex, event] as const],
    )
}

/** Returns the remaining TTL of the node in a response, in seconds. etcd omits a TTL of 0. */
export const parseRemainingTtl = (body: string): number => JSON.parse(body).node?.ttl ?? 0

function parseNode(node: ResponseNode): V2Node {
  const { key = '/', value, dir = false, modifiedIndex = 0, createdIndex = 0 } = node
  const nodes = (node.nodes ?? []).map(parseNode).sort((a, b) => (a.key < b.key ? -1 : 1))
  const expires = node.expiration !== undefined
  return { key, value, dir, expires, nodes, modifiedIndex, createdIndex }
}

/** Formats a response so that equal responses have equal texts. */
export function formatV2Response(response: V2Response, isSilent = false): string {
  if ('errorCode' in response) return `error ${response.errorCode}`
  const { action, node, prevNode } = response
  const parts = isSilent && !/get|elete/.test(action) ? [] : [node, prevNode]
  const omitDefaults = (_: string, value: unknown) =>
    value === false || (Array.isArray(value) && value.length === 0) ? undefined : value
  return [
    action,
    ...parts.flatMap((part) => (part ? JSON.stringify(part, omitDefaults) : [])),
  ].join(' ')
}

/** Returns the key of the deepest node that two directory listings show differently, if any. */
export function findDifferentKey(a: V2Response, b: V2Response): string | undefined {
  return 'errorCode' in a || 'errorCode' in b ? undefined : findDifferentChild(a.node, b.node)
}

function findDifferentChild(a: V2Node | undefined, b: V2Node | undefined): string | undefined {
  for (const child of a?.nodes ?? []) {
    const other = b?.nodes.find(({ key }) => key === child.key)
    if (!isSameJson(child, other)) return findDifferentChild(child, other) ?? child.key
  }
  return undefined
}

/** Returns every value in a response, with the index that wrote it. */
export function extractObservations(response: V2Response): readonly Observation[] {
  return 'errorCode' in response ? [] : [response.node, response.prevNode].flatMap(valuesBelow)
}

function valuesBelow(node: V2Node | undefined): readonly Observation[] {
  if (node?.value === undefined) return node?.nodes.flatMap(valuesBelow) ?? []
  return [{ at: node.modifiedIndex, key: stripInOrderSuffix(node.key), value: node.value }]
}

/**
 * Returns the key and value that a request writes, or undefined if it writes none. The value is
 * null for a TTL refresh. A request with `dir=true` counts, because an update of a file
 * ignores `dir`.
 */
export function findWrittenValue({ request }: V2ModelRequest): Omit<Observation, 'at'> | undefined {
  const { method, key, value, refresh } = request
  if (method !== 'PUT' && method !== 'POST') return undefined
  return {
    key: method === 'POST' ? `${key}/` : stripInOrderSuffix(key),
    value: refresh ? null : value,
  }
}

/**
 * Returns a node's value as a map from its key, without any in-order suffix. The map is empty for a
 * directory.
 */
export const valuesWrittenTo = ({ key, value }: V2Node): ReadonlyMap<string, string> =>
  new Map(value === undefined ? [] : [[stripInOrderSuffix(key), value]])

/**
 * Maps an in-order key to its directory, because the client does not know the generated name in
 * advance.
 */
const stripInOrderSuffix = (key: string): string => key.replace(/\/\d+$/, '/')

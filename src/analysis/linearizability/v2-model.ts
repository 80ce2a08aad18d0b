import { parseRequestForm } from '../../etcd/server/api/form.ts'
import { parseRequestTarget } from '../../etcd/server/api/request-target.ts'
import { parseKeysRequest, toV2LogRequest } from '../../etcd/server/api/v2-keys.ts'
import { applyToStore, V2_KEYS_ADAPTER, type V2LogRequest } from '../../etcd/server/apply/v2.ts'
import type { StoreEvent, StoreResult } from '../../etcd/v2store/event.ts'
import { normalizeKey } from '../../etcd/v2store/path.ts'
import { removeKey } from '../../etcd/v2store/remove.ts'
import type { Store } from '../../etcd/v2store/store.ts'
import type { Observation } from './observed-values.ts'
import type { ClientOperation, KnownChange } from './v2-history.ts'

/** An arbitrary wall clock. It only has to put TTL expirations after the year 2000. */
const CLOCK_US = 1_704_067_200_000_000
const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const
const PREFIX = '/v2/keys'

/** A v2 request parsed for the model store. */
export interface V2ModelRequest {
  readonly request: V2LogRequest
  /** True for a non-quorum read, which may be stale. */
  readonly isLocal: boolean
  readonly nowUs: number
  /** True if the response to a write contains only the action. */
  readonly isSilent: boolean
}

/** Parses a client request. Returns undefined if it does not read or write keys. */
export function parseV2Operation(operation: ClientOperation): V2ModelRequest | undefined {
  const { url, body } = operation
  const target = parseRequestTarget(url.replace(/^\w+:\/\/[^/]*/, ''))
  const method = METHODS.find((known) => known === operation.method)
  if (target.kind !== 'target' || !target.path.startsWith(PREFIX) || method === undefined) {
    return undefined
  }
  const httpRequest = { method, path: target.path, headers: FORM, body }
  const parsed = parseRequestForm(httpRequest, target.query)
  if (parsed.kind === 'error') return undefined
  const nowUs = CLOCK_US + operation.calledAt
  const keys = parseKeysRequest({ method, form: parsed.form, nowUs })
  if (keys.kind === 'invalid') return undefined
  const { isQuorum, isWaiting, isSilent } = keys.request
  if (isWaiting && !isQuorum) return undefined
  const path = normalizeKey(V2_KEYS_ADAPTER.namespace + target.path.slice(PREFIX.length))
  const where = { method: method === 'GET' ? 'QGET' : method, path } as const
  const request = toV2LogRequest(where, { ...keys.request, isSorted: true })
  return { request, isLocal: method === 'GET' && !isQuorum, nowUs, isSilent }
}

/** HEAD is omitted because it has no body to compare. */
const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

export function applyV2ModelRequest(store: Store, { request, nowUs }: V2ModelRequest): StoreResult {
  return applyToStore(store, request, { nowUs, draw: (low) => low })
}

/** Returns every value in a response body, with the index that wrote it. */
export function extractObservations(body: string): readonly Observation[] {
  const { node, prevNode } = JSON.parse(body)
  return [node, prevNode].flatMap(valuesBelow)
}

function valuesBelow(node: ResponseNode | undefined): readonly Observation[] {
  const { key = '', value, modifiedIndex: at, nodes = [] } = node ?? {}
  const below = nodes.flatMap(valuesBelow)
  return value === undefined || at === undefined
    ? below
    : [{ at, key: stripInOrderSuffix(key), value }, ...below]
}

/**
 * Returns the key and value that a request writes, or undefined if it writes none. The value is
 * null for a TTL refresh.
 */
export function findWrittenValue({ request }: V2ModelRequest): Omit<Observation, 'at'> | undefined {
  const { method, path, value, isRefresh, isDirectory } = request
  if (isDirectory || (method !== 'PUT' && method !== 'POST')) return undefined
  const key = path.slice(V2_KEYS_ADAPTER.namespace.length)
  return {
    key: method === 'POST' ? `${key}/` : stripInOrderSuffix(key),
    value: isRefresh ? null : value,
  }
}

/** Returns the value that a store event wrote, by key. */
export function valuesWrittenBy({ node: { key, value } }: StoreEvent): ReadonlyMap<string, string> {
  return new Map(
    value === null
      ? []
      : [[stripInOrderSuffix(key.slice(V2_KEYS_ADAPTER.namespace.length)), value]],
  )
}

/**
 * Maps an in-order key to its directory, because the client does not know the generated name in
 * advance.
 */
const stripInOrderSuffix = (key: string): string => key.replace(/\/\d{20}$/, '/')

/**
 * Normalizes a response body for comparison, removing TTLs and expirations and sorting listings.
 */
export function normalizeV2Response(body: string): string {
  const { errorCode, action, node, prevNode } = JSON.parse(body)
  return errorCode === undefined ? serialize(action, node, prevNode) : `error ${errorCode}`
}

/** Normalizes a model result for comparison with `normalizeV2Response`. */
export function normalizeV2Result(result: StoreResult, isSilent: boolean): string {
  if (result.kind === 'error') return `error ${result.error.code}`
  if (isSilent && !/get|elete/.test(result.event.action)) return serialize(result.event.action)
  return normalizeV2Response(V2_KEYS_ADAPTER.render(result.event))
}

/** A node as it appears in a response body. */
interface ResponseNode {
  readonly key?: string
  readonly value?: string
  readonly modifiedIndex?: number
  readonly nodes?: readonly ResponseNode[]
}

function serialize(action: string, node?: ResponseNode, prevNode?: ResponseNode): string {
  return JSON.stringify([action, node, prevNode], (name, value) => {
    if (name === 'ttl' || name === 'expiration') return undefined
    return name === 'nodes' ? [...value].sort(byKey) : value
  })
}

const byKey = ({ key: a = '' }: ResponseNode, { key: b = '' }: ResponseNode): number =>
  a < b ? -1 : a > b ? 1 : 0

/** Expires a key. Returns false if it does not exist or has no TTL. */
export function expireKey(store: Store, { key }: KnownChange): boolean {
  const path = normalizeKey(V2_KEYS_ADAPTER.namespace + key)
  const isExpiring = store.expiries.entries.some((expiry) => expiry.path === path)
  if (!isExpiring) return false
  const how = { isDirectory: true, isRecursive: true, nowUs: CLOCK_US }
  return removeKey(store, path, how).kind === 'event'
}

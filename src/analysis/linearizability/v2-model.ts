import { readForm } from '../../etcd/server/api/form.ts'
import { readTarget } from '../../etcd/server/api/request-target.ts'
import { readKeysRequest, requestFor } from '../../etcd/server/api/v2-keys.ts'
import { applyToStore, KEYS, type LogRequest } from '../../etcd/server/apply/v2.ts'
import type { StoreEvent, StoreResult } from '../../etcd/v2store/event.ts'
import { normalizeKey } from '../../etcd/v2store/path.ts'
import { removeKey } from '../../etcd/v2store/remove.ts'
import type { Store } from '../../etcd/v2store/store.ts'
import type { Sighting } from './observed-values.ts'
import type { ClientOperation, KnownChange } from './v2-history.ts'

/** Any wall clock will do, if lifetimes that clients ask for end after the year 2000. */
const CLOCK_US = 1_704_067_200_000_000
const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const
const PREFIX = '/v2/keys'

/** A request as a single key space, to which everybody turns, takes it. */
export interface Asked {
  readonly request: LogRequest
  /** A read of one member's own key space, which may be behind. */
  readonly isLocal: boolean
  readonly nowUs: number
  /** The answer names the action of a write only. */
  readonly isSilent: boolean
}

/** Reads a client's request; undefined for one that does not read or write keys. */
export function readOperation(operation: ClientOperation): Asked | undefined {
  const { url, body } = operation
  const target = readTarget(url.replace(/^\w+:\/\/[^/]*/, ''))
  const method = METHODS.find((known) => known === operation.method)
  if (target.kind !== 'target' || !target.path.startsWith(PREFIX) || method === undefined) {
    return undefined
  }
  const asked = { method, path: target.path, headers: FORM, body }
  const reading = readForm(asked, target.query)
  if (reading.kind === 'error') return undefined
  const nowUs = CLOCK_US + operation.calledAt
  const keys = readKeysRequest({ method, form: reading.form, nowUs })
  if (keys.kind === 'refused') return undefined
  const { isQuorum, isWaiting, isSilent } = keys.request
  if (isWaiting && !isQuorum) return undefined
  const path = normalizeKey(KEYS.namespace + target.path.slice(PREFIX.length))
  const where = { method: method === 'GET' ? 'QGET' : method, path } as const
  const request = requestFor(where, { ...keys.request, isSorted: true })
  return { request, isLocal: method === 'GET' && !isQuorum, nowUs, isSilent }
}

/** HEAD tells nothing that could be compared. */
const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/** Carries out a request on a key space. */
export function carryOutAsked(store: Store, { request, nowUs }: Asked): StoreResult {
  return applyToStore(store, request, { nowUs, draw: (low) => low })
}

/** All values that an answer shows, with the indexes of their changes. */
export function valuesIn(body: string): readonly Sighting[] {
  const { node, prevNode } = JSON.parse(body)
  return [node, prevNode].flatMap(valuesBelow)
}

function valuesBelow(node: ShownNode | undefined): readonly Sighting[] {
  const { key = '', value, modifiedIndex: at, nodes = [] } = node ?? {}
  const below = nodes.flatMap(valuesBelow)
  return value === undefined || at === undefined
    ? below
    : [{ at, key: drawer(key), value }, ...below]
}

/** The value that a request writes, null for the one that is there; undefined for what writes none. */
export function valueWritten({ request }: Asked): Omit<Sighting, 'at'> | undefined {
  const { method, path, value, isRefresh, isDirectory } = request
  if (isDirectory || (method !== 'PUT' && method !== 'POST')) return undefined
  const key = path.slice(KEYS.namespace.length)
  return { key: method === 'POST' ? `${key}/` : drawer(key), value: isRefresh ? null : value }
}

/** The value that a change has left, by its key. */
export function valueLeft({ node: { key, value } }: StoreEvent): ReadonlyMap<string, string> {
  return new Map(value === null ? [] : [[drawer(key.slice(KEYS.namespace.length)), value]])
}

/** Keys that a member has numbered are known by their directory: who asks for one does not know its number. */
const drawer = (key: string): string => key.replace(/\/\d{20}$/, '/')

/** What an answer says, without what depends on clocks and on the order of listings. */
export function meaningOfAnswer(body: string): string {
  const { errorCode, action, node, prevNode } = JSON.parse(body)
  return errorCode === undefined ? say(action, node, prevNode) : `error ${errorCode}`
}

/** The same of a result. */
export function meaningOfResult(result: StoreResult, isSilent: boolean): string {
  if (result.kind === 'error') return `error ${result.error.code}`
  if (isSilent && !/get|elete/.test(result.event.action)) return say(result.event.action)
  return meaningOfAnswer(KEYS.render(result.event))
}

/** A node as it stands in an answer. */
interface ShownNode {
  readonly key?: string
  readonly value?: string
  readonly modifiedIndex?: number
  readonly nodes?: readonly ShownNode[]
}

function say(action: string, node?: ShownNode, prevNode?: ShownNode): string {
  return JSON.stringify([action, node, prevNode], (name, value) => {
    if (name === 'ttl' || name === 'expiration') return undefined
    return name === 'nodes' ? [...value].sort(byKey) : value
  })
}

const byKey = ({ key: a = '' }: ShownNode, { key: b = '' }: ShownNode): number =>
  a < b ? -1 : a > b ? 1 : 0

/** Lets a key expire; false when there is none that could. */
export function expireKey(store: Store, { key }: KnownChange): boolean {
  const path = normalizeKey(KEYS.namespace + key)
  const isExpiring = store.expiries.entries.some((expiry) => expiry.path === path)
  if (!isExpiring) return false
  const how = { isDirectory: true, isRecursive: true, nowUs: CLOCK_US }
  return removeKey(store, path, how).kind === 'event'
}

import type { System } from '../../../sim/host/system.ts'
import { type Face, tellChange, tellExpired } from '../../shared/store-events.ts'
import type { StoreResult } from '../../v2store/event.ts'
import type { ComparedIndex, ListingDraw } from '../../v2store/options.ts'
import { getKey } from '../../v2store/read.ts'
import { compareAndDelete, expireKeys, removeKey } from '../../v2store/remove.ts'
import { renderEvent } from '../../v2store/render.ts'
import type { Store } from '../../v2store/store.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../v2store/write.ts'
import { attributesPath, setClusterVersion, updateAttributes, VERSION_PATH } from './membership.ts'
import type { Applied, Replica } from './state-machine.ts'

/** The namespace of clients' keys in the store: cut from all they see. */
export const KEYS_NAMESPACE = '/1'

/** Clients see their namespace; each event is a line. */
export const KEYS: Face = {
  namespace: KEYS_NAMESPACE,
  render: (event) => `${renderEvent(event, KEYS_NAMESPACE)}\n`,
}

/** What a request in the log does. */
export type LogMethod = 'PUT' | 'POST' | 'DELETE' | 'QGET' | 'SYNC'

/** What a client may ask of a key, as it stands in the log. */
export interface KeyOptions {
  readonly value: string
  readonly isDirectory: boolean
  /** Empty: not compared. */
  readonly prevValue: string
  /** 0: not compared. */
  readonly prevIndex: ComparedIndex
  readonly prevExist: boolean | null
  /** Wall clock, microseconds since 1970; null: lives for ever. */
  readonly expirationUs: number | null
  readonly isRecursive: boolean
  readonly isSorted: boolean
  readonly isRefresh: boolean
}

/**
 * A request of version 2 as it stands in the log: everything a member needs to carry it out, clocks
 * included.
 *
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/etcdserver.proto, Request.
 */
export interface LogRequest extends KeyOptions {
  readonly method: LogMethod
  /** Place in the store, namespace included: `/1/message`. Bytes. */
  readonly path: string
  /** SYNC: wall clock of the leader, microseconds since 1970; what is due then goes. */
  readonly timeUs: number
}

/** A request that asks for nothing beyond method and path but what is given. */
export function logRequest({
  method,
  path,
  value = '',
  isDirectory = false,
  prevValue = '',
  prevIndex = 0,
  prevExist = null,
  expirationUs = null,
  isRecursive = false,
  isSorted = false,
  isRefresh = false,
  timeUs = 0,
}: Partial<LogRequest> & Pick<LogRequest, 'method' | 'path'>): LogRequest {
  return {
    method,
    path,
    value,
    isDirectory,
    prevValue,
    prevIndex,
    prevExist,
    expirationUs,
    isRecursive,
    isSorted,
    isRefresh,
    timeUs,
  }
}

/** A request with its name in the log. */
export interface LoggedRequest {
  /** Unique within the cluster; who waits for the outcome knows it. */
  readonly id: string
  readonly request: LogRequest
}

/** The request as the payload of an entry: what it does not ask for is left out. */
export function encodeRequest({ id, request }: LoggedRequest): string {
  const written: { -readonly [Name in keyof LogRequest]?: LogRequest[Name] } & { id: string } = {
    id,
    method: request.method,
    path: request.path,
  }
  if (request.value !== '') written.value = request.value
  if (request.isDirectory) written.isDirectory = true
  if (request.prevValue !== '') written.prevValue = request.prevValue
  if (request.prevIndex !== 0) written.prevIndex = request.prevIndex
  if (request.prevExist !== null) written.prevExist = request.prevExist
  if (request.expirationUs !== null) written.expirationUs = request.expirationUs
  if (request.isRecursive) written.isRecursive = true
  if (request.isSorted) written.isSorted = true
  if (request.isRefresh) written.isRefresh = true
  if (request.timeUs !== 0) written.timeUs = request.timeUs
  return JSON.stringify(written)
}

/** Reads back what `encodeRequest` wrote. */
export function decodeRequest(data: string): LoggedRequest {
  const asked = JSON.parse(data)
  return { id: asked.id, request: logRequest(asked) }
}

/**
 * Applies a request of version 2: a client's, the leader's clock, or what members say of themselves
 * and the cluster.
 *
 * Source: etcd v3.4.23, etcdserver/apply_v2.go.
 */
export function applyRequest(replica: Replica, request: LogRequest, system: System): Applied {
  const { store } = replica
  const { method, path } = request
  if (method === 'SYNC') return expireDue(replica, request, system)
  if (method === 'PUT' && path.startsWith('/0/') && applyToCluster(replica, request, system)) {
    return { kind: 'done' }
  }
  const draw = (low: number, high: number) => system.draw('listing-order', low, high)
  const result = applyToStore(store, request, { nowUs: system.wallClock(), draw })
  const { index } = store
  if (result.kind === 'event' && method !== 'QGET') tellChange(replica, KEYS, result.event, system)
  return { kind: 'stored', result, index }
}

function expireDue(replica: Replica, { timeUs: loggedUs }: LogRequest, system: System): Applied {
  const nowUs = system.wallClock()
  const cutoffUs = replica.rules.expiry.dueBy({ loggedUs, ownUs: nowUs })
  const events = expireKeys(replica.store, { cutoffUs, nowUs })
  tellExpired(replica, KEYS, { events, clockUs: loggedUs }, system)
  return { kind: 'done' }
}

/** Gives false for a path that means nothing to the cluster: then it is a key as any other. */
function applyToCluster(
  { membership, store }: Replica,
  { path, value }: LogRequest,
  system: System,
): boolean {
  const [, id] = /^\/0\/members\/([0-9a-f]+)\/attributes$/.exec(path) ?? []
  if (id !== undefined && path === attributesPath(id)) {
    updateAttributes(membership, store, { id, value })
    return true
  }
  if (path !== VERSION_PATH) return false
  setClusterVersion(membership, store, value, system)
  return true
}

/** What the member that carries out a request adds to it. */
export interface Surroundings {
  /** Its wall clock, microseconds since 1970; for `ttl` only. */
  readonly nowUs: number
  readonly draw: ListingDraw
}

/** Carries out a client's request on a key space. Source: etcd v3.4.23, etcdserver/apply_v2.go. */
export function applyToStore(
  store: Store,
  request: LogRequest,
  { nowUs, draw }: Surroundings,
): StoreResult {
  const { path, isDirectory, isRecursive, prevValue, prevIndex } = request
  switch (request.method) {
    case 'POST':
      return createKey(store, path, writtenBy(request, nowUs))
    case 'PUT':
      return put(store, request, nowUs)
    case 'DELETE':
      return prevIndex !== 0 || prevValue !== ''
        ? compareAndDelete(store, path, { prevValue, prevIndex, nowUs })
        : removeKey(store, path, { isDirectory, isRecursive, nowUs })
    default:
      return getKey(store, path, { isRecursive, isSorted: request.isSorted, draw, nowUs })
  }
}

/** What any of the writes takes from a request. One object for all of them: every write makes three. */
function writtenBy(request: LogRequest, nowUs: number) {
  const { value, expirationUs, isRefresh, isDirectory, prevValue, prevIndex, method } = request
  const isInOrder = method === 'POST'
  return { value, expirationUs, isRefresh, nowUs, isDirectory, isInOrder, prevValue, prevIndex }
}

/** Source: etcd v3.4.23, etcdserver/apply_v2.go, Put. */
function put(store: Store, request: LogRequest, nowUs: number): StoreResult {
  const { path, prevExist, prevIndex, prevValue } = request
  const written = writtenBy(request, nowUs)
  const isComparing = prevIndex !== 0 || prevValue !== ''
  if (prevExist !== null) {
    if (!prevExist) return createKey(store, path, written)
    if (!isComparing) return updateKey(store, path, written)
  }
  return isComparing ? compareAndSwap(store, path, written) : setKey(store, path, written)
}

import type { System } from '../../../sim/host/system.ts'
import { applySyncClocks } from '../../shared/expiry-rules.ts'
import { emitExpiredKeys, emitStoreChange, type V2StoreAdapter } from '../../shared/store-events.ts'
import { createStoreError } from '../../v2store/error.ts'
import type { StoreResult } from '../../v2store/event.ts'
import type { ComparedIndex, ListingDraw } from '../../v2store/options.ts'
import { getKey } from '../../v2store/read.ts'
import { compareAndDelete, expireKeys, removeKey } from '../../v2store/remove.ts'
import { renderStoreEvent } from '../../v2store/render.ts'
import type { Store } from '../../v2store/store.ts'
import { findNode } from '../../v2store/tree.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../v2store/write.ts'
import { profileOf } from '../profile.ts'
import { applyAttributes } from './cluster-request.ts'
import { setClusterVersion } from './cluster-version.ts'
import { CLUSTER_VERSION_PATH, memberAttributesPath } from './membership.ts'
import type { ApplyResult, Replica } from './state-machine.ts'

/** Prefix of client keys in the v2 store. It is stripped from all responses. */
export const KEYS_NAMESPACE = '/1'

/** Renders v2 events for clients: one JSON line each, with the namespace stripped. */
export const V2_KEYS_ADAPTER: V2StoreAdapter = {
  namespace: KEYS_NAMESPACE,
  render: (event) => `${renderStoreEvent(event, KEYS_NAMESPACE)}\n`,
}

/** The method of a v2 request in the Raft log. */
export type V2LogMethod = 'PUT' | 'POST' | 'DELETE' | 'QGET' | 'SYNC'

/** The options of a v2 key request, as stored in the Raft log. */
export interface KeyOptions {
  readonly value: string
  readonly isDirectory: boolean
  /** Empty means no comparison. */
  readonly prevValue: string
  /** 0 means no comparison. */
  readonly prevIndex: ComparedIndex
  readonly prevExist: boolean | null
  /** Wall-clock time in Unix microseconds; null means no TTL. */
  readonly expirationUs: number | null
  readonly isRecursive: boolean
  readonly isSorted: boolean
  readonly isRefresh: boolean
}

/**
 * A v2 request in the Raft log. It includes all timestamps, so that every member applies it
 * identically.
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/etcdserver.proto, Request.
 */
export interface V2LogRequest extends KeyOptions {
  readonly method: V2LogMethod
  /** The store path as a byte string, including the namespace: `/1/message`. */
  readonly path: string
  /**
   * For SYNC, the leader's wall clock in Unix microseconds. Keys that expire by then are deleted.
   */
  readonly timeUs: number
}

/** Creates a v2 log request, with zero values for omitted fields. */
export function createV2LogRequest({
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
}: Partial<V2LogRequest> & Pick<V2LogRequest, 'method' | 'path'>): V2LogRequest {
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

/** A v2 request with its request ID. */
export interface V2Proposal {
  /** Unique within the cluster. The proposer uses it to match the result to the pending request. */
  readonly id: string
  readonly request: V2LogRequest
}

/** Encodes a request as an entry payload, omitting zero values. */
export function encodeV2Proposal({ id, request }: V2Proposal): string {
  const fields: { -readonly [Name in keyof V2LogRequest]?: V2LogRequest[Name] } & { id: string } = {
    id,
    method: request.method,
    path: request.path,
  }
  if (request.value !== '') fields.value = request.value
  if (request.isDirectory) fields.isDirectory = true
  if (request.prevValue !== '') fields.prevValue = request.prevValue
  if (request.prevIndex !== 0) fields.prevIndex = request.prevIndex
  if (request.prevExist !== null) fields.prevExist = request.prevExist
  if (request.expirationUs !== null) fields.expirationUs = request.expirationUs
  if (request.isRecursive) fields.isRecursive = true
  if (request.isSorted) fields.isSorted = true
  if (request.isRefresh) fields.isRefresh = true
  if (request.timeUs !== 0) fields.timeUs = request.timeUs
  return JSON.stringify(fields)
}

export function decodeV2Proposal(data: string): V2Proposal {
  const fields = JSON.parse(data)
  return { id: fields.id, request: createV2LogRequest(fields) }
}

/**
 * Applies a v2 request: a client operation, a SYNC, or an update of member attributes or the
 * cluster version.
 * Source: etcd v3.4.23, etcdserver/apply_v2.go.
 */
export function applyV2Request(
  replica: Replica,
  request: V2LogRequest,
  system: System,
): ApplyResult {
  const { store } = replica
  const { method, path } = request
  if (method === 'SYNC') return applySync(replica, request, system)
  if (method === 'PUT' && path.startsWith('/0/') && applyToCluster(replica, request, system)) {
    return { kind: 'done' }
  }
  const draw = (low: number, high: number) => system.randomInt('listing-order', low, high)
  const result =
    rejectDirectoryUpdate(store, request, system) ??
    applyToStore(store, request, { nowUs: system.wallClock(), draw })
  const { index } = store
  if (result.kind === 'event' && method !== 'QGET')
    emitStoreChange(replica, V2_KEYS_ADAPTER, result.event, system)
  return { kind: 'stored', result, index }
}

/**
 * Returns an error for an update of a directory's TTL, in releases without `updatesV2Directories`.
 * As upstream, the store statistics still count a success.
 * Source: etcd v3.5.30, v2store/store.go, Update.
 */
function rejectDirectoryUpdate(
  store: Store,
  request: V2LogRequest,
  system: System,
): StoreResult | undefined {
  const { method, path, prevExist, prevIndex, prevValue, value } = request
  if (method !== 'PUT' || !prevExist || profileOf(system).updatesV2Directories) return undefined
  if (prevIndex !== 0 || prevValue !== '' || value !== '' || path === KEYS_NAMESPACE)
    return undefined
  const lookup = findNode(store, path)
  if (lookup.kind !== 'found' || lookup.node.kind !== 'directory') return undefined
  store.counters.updateSuccess += 1
  return { kind: 'error', error: createStoreError(300, `nodePath ${path} : Not a file ()`, 0) }
}

function applySync(
  replica: Replica,
  { timeUs: loggedUs }: V2LogRequest,
  system: System,
): ApplyResult {
  const nowUs = system.wallClock()
  const cutoffUs = applySyncClocks(replica, { loggedUs, localUs: nowUs })
  const events = expireKeys(replica.store, { cutoffUs, nowUs })
  emitExpiredKeys(replica, V2_KEYS_ADAPTER, { events, clockUs: loggedUs }, system)
  return { kind: 'done' }
}

/**
 * Applies a write of member attributes or the cluster version. Returns false for any other path,
 * which is then treated as an ordinary key.
 */
function applyToCluster(replica: Replica, { path, value }: V2LogRequest, system: System): boolean {
  const [, id] = /^\/0\/members\/([0-9a-f]+)\/attributes$/.exec(path) ?? []
  if (id !== undefined && path === memberAttributesPath(id)) {
    applyAttributes(replica, id, value, system)
    return true
  }
  if (path !== CLUSTER_VERSION_PATH) return false
  setClusterVersion(replica, value, system)
  return true
}

/** Member-local inputs for applying a v2 request. */
export interface V2ApplyContext {
  /** The local wall clock in Unix microseconds, used only to report `ttl`. */
  readonly nowUs: number
  readonly draw: ListingDraw
}

/** Applies a client's request to a v2 store. Source: etcd v3.4.23, etcdserver/apply_v2.go. */
function applyToStore(
  store: Store,
  request: V2LogRequest,
  { nowUs, draw }: V2ApplyContext,
): StoreResult {
  const { path, isDirectory, isRecursive, prevValue, prevIndex } = request
  switch (request.method) {
    case 'POST':
      return createKey(store, path, toWriteOptions(request, nowUs))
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

/** Builds the options for any kind of write. A single object shape keeps this hot path fast. */
function toWriteOptions(request: V2LogRequest, nowUs: number) {
  const { value, expirationUs, isRefresh, isDirectory, prevValue, prevIndex, method } = request
  const isInOrder = method === 'POST'
  return { value, expirationUs, isRefresh, nowUs, isDirectory, isInOrder, prevValue, prevIndex }
}

/** Source: etcd v3.4.23, etcdserver/apply_v2.go, Put. */
function put(store: Store, request: V2LogRequest, nowUs: number): StoreResult {
  const { path, prevExist, prevIndex, prevValue } = request
  const options = toWriteOptions(request, nowUs)
  const isComparing = prevIndex !== 0 || prevValue !== ''
  if (prevExist !== null) {
    if (!prevExist) return createKey(store, path, options)
    if (!isComparing) return updateKey(store, path, options)
  }
  return isComparing ? compareAndSwap(store, path, options) : setKey(store, path, options)
}

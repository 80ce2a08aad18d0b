import type { StoreResult } from '../../../src/etcd/v2store/event.ts'
import { getKey } from '../../../src/etcd/v2store/read.ts'
import { compareAndDelete, removeKey } from '../../../src/etcd/v2store/remove.ts'
import type { Store } from '../../../src/etcd/v2store/store.ts'
import { watchKey } from '../../../src/etcd/v2store/watch.ts'
import type { WatchResult } from '../../../src/etcd/v2store/watcher-hub.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../../src/etcd/v2store/write.ts'

/** The parts of a valid v2 keys request that matter to the store. */
export interface KeysRequest {
  readonly method: string
  /** Absolute path, as a byte string. */
  readonly key: string
  readonly parameters: ReadonlyMap<string, string>
}

/** The times with which a request is applied. */
export interface RequestTimes {
  readonly nowUs: number
  /** Expiration of a write with a `ttl`, as recorded in its log entry. */
  readonly expirationUs: number | null
}

/** Parses a request. As upstream, form values take precedence over the query. */
export function parseKeysRequest(method: string, target: string, body: string | null): KeysRequest {
  const [path = '', query = ''] = target.split('?', 2)
  const key = unescapeBytes(path.replace('/v2/keys', ''))
  const parameters = new Map<string, string>()
  for (const pair of [...(body ?? '').split('&'), ...query.split('&')]) {
    const equals = pair.indexOf('=')
    const name = unescapeForm(equals < 0 ? pair : pair.slice(0, equals))
    const value = equals < 0 ? '' : unescapeForm(pair.slice(equals + 1))
    if (name !== '' && !parameters.has(name)) parameters.set(name, value)
  }
  return { method, key: key === '' ? '/' : key, parameters }
}

export function beginWatch(store: Store, key: string, request: KeysRequest): WatchResult {
  return watchKey(store, {
    path: key,
    isRecursive: isParameterTrue(request, 'recursive'),
    isStream: isParameterTrue(request, 'stream'),
    sinceIndex: Number(request.parameters.get('waitIndex') ?? '0'),
  })
}

/** Applies any request other than a watch. */
export function applyRequest(
  store: Store,
  key: string,
  { request, times }: { readonly request: KeysRequest; readonly times: RequestTimes },
): StoreResult {
  const { nowUs } = times
  switch (request.method) {
    case 'GET':
    case 'HEAD':
      return getKey(store, key, {
        nowUs,
        isRecursive: isParameterTrue(request, 'recursive'),
        isSorted: isParameterTrue(request, 'sorted'),
        draw: (low) => low,
      })
    case 'POST':
      return createKey(store, key, { ...toWriteOptions(request, times), isInOrder: true })
    case 'DELETE':
      return applyDelete(store, key, { request, nowUs })
    default:
      return applyPut(store, key, { request, times })
  }
}

function applyDelete(
  store: Store,
  key: string,
  { request, nowUs }: { readonly request: KeysRequest; readonly nowUs: number },
): StoreResult {
  const comparison = parseComparison(request)
  if (comparison !== null) return compareAndDelete(store, key, { ...comparison, nowUs })
  const isDirectory = isParameterTrue(request, 'dir')
  return removeKey(store, key, {
    isDirectory,
    isRecursive: isParameterTrue(request, 'recursive'),
    nowUs,
  })
}

function applyPut(
  store: Store,
  key: string,
  { request, times }: { readonly request: KeysRequest; readonly times: RequestTimes },
): StoreResult {
  const options = toWriteOptions(request, times)
  const mustExist = request.parameters.get('prevExist')
  const comparison = parseComparison(request)
  if (mustExist !== undefined && !TRUE.has(mustExist)) {
    return createKey(store, key, { ...options, isInOrder: false })
  }
  if (comparison !== null) return compareAndSwap(store, key, { ...options, ...comparison })
  if (mustExist !== undefined) return updateKey(store, key, options)
  return setKey(store, key, options)
}

function toWriteOptions(request: KeysRequest, { nowUs, expirationUs }: RequestTimes) {
  const value = request.parameters.get('value') ?? ''
  const isDirectory = isParameterTrue(request, 'dir')
  const hasTtl = (request.parameters.get('ttl') ?? '') !== ''
  const isRefresh = isParameterTrue(request, 'refresh') && request.method === 'PUT'
  return { value, isDirectory, expirationUs: hasTtl ? expirationUs : null, nowUs, isRefresh }
}

function parseComparison(request: KeysRequest) {
  const prevValue = request.parameters.get('prevValue') ?? ''
  const index = request.parameters.get('prevIndex') ?? '0'
  const prevIndex = Number.isSafeInteger(Number(index)) ? Number(index) : index
  return prevValue === '' && prevIndex === 0 ? null : { prevValue, prevIndex }
}

const TRUE = new Set(['1', 't', 'T', 'TRUE', 'true', 'True'])

export function isParameterTrue(request: KeysRequest, name: string): boolean {
  return TRUE.has(request.parameters.get(name) ?? '')
}

function unescapeForm(text: string): string {
  return unescapeBytes(text.replaceAll('+', ' '))
}

function unescapeBytes(text: string): string {
  const bytes = Buffer.from(text, 'utf8').toString('latin1')
  return bytes.replace(/%([0-9a-fA-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)))
}

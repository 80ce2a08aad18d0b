import { type NodeView, type StoreResult, ZERO_TIME_US } from './event.ts'
import { rewriteExpiration } from './history.ts'
import { createDirectory, createFile, type FileNode, type StoreNode } from './node.ts'
import { toNodeView } from './node-extern.ts'
import type {
  Comparison,
  CreateOptions,
  SetOptions,
  SwapOptions,
  UpdateOptions,
} from './options.ts'
import { failOperation, READ_ONLY_FAILURE, recordChange, toLookupFailure } from './outcome.ts'
import { joinPath, normalizeKey } from './path.ts'
import type { Store } from './store.ts'
import { findNode, insertNode, reinsertFile, replaceNode, updateDirectoryTtl } from './tree.ts'
import { storeTraits } from './version-profile.ts'

/**
 * Creates a key or directory, replacing any existing key. The node gets new created and modified
 * indexes.
 *
 * Errors: 100 (refresh only), 102 (is a directory), 104, 107.
 *
 * Source: etcd v0.4.9, store/store.go, Set.
 */
export function setKey(store: Store, path: string, options: SetOptions): StoreResult {
  const key = normalizeKey(path)
  const lookup = findNode(store, key)
  const isRefresh = options.isRefresh === true
  if (lookup.kind === 'blocked' || (lookup.kind === 'missing' && isRefresh)) {
    return failOperation(store, 'sets', toLookupFailure(lookup))
  }
  if (isReadOnly(store, key)) return failOperation(store, 'sets', READ_ONLY_FAILURE)
  if (lookup.kind === 'missing')
    return putNode(store, key, { options, action: 'set', before: null })
  if (lookup.node.kind === 'directory') {
    return failOperation(store, 'sets', { code: 102, cause: key })
  }
  return putNode(store, key, { options, action: 'set', before: lookup.node })
}

/**
 * Creates a key or directory that must not exist yet. An in-order key is created under `path` and
 * named after its index.
 *
 * Errors: 104, 105, 107.
 *
 * Source: etcd v0.4.9, store/store.go, Create.
 */
export function createKey(store: Store, path: string, options: CreateOptions): StoreResult {
  const digits = storeTraits(store.etcdVersion).inOrderDigits
  const name = String(store.index + 1).padStart(digits, '0')
  const key = options.isInOrder ? joinPath(normalizeKey(path), name) : normalizeKey(path)
  if (isReadOnly(store, key)) return failOperation(store, 'create', READ_ONLY_FAILURE)
  const lookup = findNode(store, key)
  if (lookup.kind === 'blocked') return failOperation(store, 'create', toLookupFailure(lookup))
  if (lookup.kind === 'found') {
    return failOperation(store, 'create', { code: 105, cause: key })
  }
  return putNode(store, key, { options, action: 'create', before: null })
}

/**
 * Updates a key's value and TTL, or a directory's TTL. The created index is unchanged.
 *
 * Errors: 100, 102 (value given for a directory), 104, 107.
 *
 * Source: etcd v0.4.9, store/store.go, Update.
 */
export function updateKey(store: Store, path: string, options: UpdateOptions): StoreResult {
  const key = normalizeKey(path)
  if (isReadOnly(store, key)) return failOperation(store, 'update', READ_ONLY_FAILURE)
  const lookup = findNode(store, key)
  if (lookup.kind !== 'found') return failOperation(store, 'update', toLookupFailure(lookup))
  const { node } = lookup
  if (node.kind === 'directory' && options.value !== '') {
    return failOperation(store, 'update', { code: 102, cause: key })
  }
  return updateNode(store, node, { options, action: 'update' })
}

/**
 * Updates a key's value and TTL if all the given conditions hold. The created index is unchanged.
 *
 * Errors: 100, 101 (cause: the failed comparisons), 102, 104, 107.
 *
 * Source: etcd v0.4.9, store/store.go, CompareAndSwap.
 */
export function compareAndSwap(store: Store, path: string, options: SwapOptions): StoreResult {
  const key = normalizeKey(path)
  if (isReadOnly(store, key)) return failOperation(store, 'compareAndSwap', READ_ONLY_FAILURE)
  const lookup = findNode(store, key)
  if (lookup.kind !== 'found') {
    return failOperation(store, 'compareAndSwap', toLookupFailure(lookup))
  }
  const { node } = lookup
  if (node.kind === 'directory') {
    return failOperation(store, 'compareAndSwap', { code: 102, cause: key })
  }
  const difference = formatCompareFailure(node, options)
  if (difference !== '') {
    return failOperation(store, 'compareAndSwap', { code: 101, cause: difference })
  }
  return updateNode(store, node, { options, action: 'compareAndSwap' })
}

/**
 * Formats each failed comparison as `[expected != actual]`. Returns an empty string if all hold.
 *
 * Source: etcd v0.4.9, store/store.go, getCompareFailCause.
 */
export function formatCompareFailure(node: FileNode, expected: Comparison): string {
  const differences: string[] = []
  if (expected.prevValue !== '' && expected.prevValue !== node.value) {
    differences.push(`[${expected.prevValue} != ${node.value}]`)
  }
  if (expected.prevIndex !== 0 && expected.prevIndex !== node.modifiedIndex) {
    differences.push(`[${expected.prevIndex} != ${node.modifiedIndex}]`)
  }
  return differences.join(' ')
}

/** An expiration before 2000-01-01T00:00:00Z is treated as no TTL. */
const EARLIEST_EXPIRATION_US = 946_684_800_000_000

interface PutParams {
  readonly options: SetOptions
  readonly action: 'set' | 'create'
  readonly before: FileNode | null
}

function putNode(store: Store, key: string, { options, action, before }: PutParams): StoreResult {
  const index = store.index + 1
  store.index = index
  const isRefresh = options.isRefresh === true && action === 'set'
  const isPermanent = (options.expirationUs ?? 0) < EARLIEST_EXPIRATION_US
  const expirationUs = isPermanent ? null : options.expirationUs
  const init = { path: key, createdIndex: index, modifiedIndex: index, expirationUs }
  const value = isRefresh && before !== null ? before.value : options.value
  const node = options.isDirectory ? createDirectory(init, store.owner) : createFile(init, value)
  const prevNode = before === null ? null : toNodeView(before, options.nowUs)
  if (before === null) insertNode(store, node)
  else reinsertFile(store, before, node)
  const event = { action, node: toNodeView(node, options.nowUs), prevNode, isRefresh }
  return recordChange(store, event, action === 'set' ? 'setsSuccess' : 'createSuccess')
}

interface UpdateParams {
  readonly options: UpdateOptions
  readonly action: 'update' | 'compareAndSwap'
}

function updateNode(store: Store, node: StoreNode, { options, action }: UpdateParams): StoreResult {
  const modifiedIndex = store.index + 1
  store.index = modifiedIndex
  const { expirationUs, nowUs } = options
  const isRefresh = options.isRefresh === true
  const value = isRefresh && node.kind === 'file' ? node.value : options.value
  const prevNode = propagateExpiration(store, toNodeView(node, nowUs), expirationUs)
  const after = writeNode(store, node, { modifiedIndex, expirationUs, value })
  // The directory keeps its old modified index; only this event shows the new one.
  const view = { ...toNodeView(after, nowUs), modifiedIndex }
  const counter = action === 'update' ? 'updateSuccess' : 'compareAndSwapSuccess'
  return recordChange(store, { action, node: view, prevNode, isRefresh }, counter)
}

interface NodeUpdate {
  readonly modifiedIndex: number
  readonly expirationUs: number | null
  readonly value: string
}

function writeNode(store: Store, node: StoreNode, update: NodeUpdate): StoreNode {
  const { modifiedIndex, expirationUs, value } = update
  if (node.kind === 'directory') return updateDirectoryTtl(store, node, expirationUs)
  const { path, createdIndex } = node
  const file = createFile({ path, createdIndex, modifiedIndex, expirationUs }, value)
  replaceNode(store, node, file)
  return file
}

/**
 * Simulates the shared expiration pointer of 0.4: a TTL update also alters the history and
 * `prevNode`.
 */
function propagateExpiration(
  store: Store,
  before: NodeView,
  expirationUs: number | null,
): NodeView {
  if (!storeTraits(store.etcdVersion).sharesExpiration) return before
  if (before.expirationUs === expirationUs) return before
  const shownUs = expirationUs ?? ZERO_TIME_US
  store.history = rewriteExpiration(store.history, before, shownUs)
  return before.expirationUs === null ? before : { ...before, expirationUs: shownUs }
}

function isReadOnly(store: Store, key: string): boolean {
  return storeTraits(store.etcdVersion).readOnlyPaths.has(key)
}

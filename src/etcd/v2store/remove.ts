import { assert } from '../../base/assert.ts'
import type { StoreEvent, StoreResult } from './event.ts'
import type { StoreNode } from './node.ts'
import { toDeletedNodeView, toNodeView } from './node-extern.ts'
import type { CompareAndDeleteOptions, ExpireOptions, RemoveOptions } from './options.ts'
import {
  failOperation,
  READ_ONLY_FAILURE,
  recordChange,
  type StoreFailure,
  toLookupFailure,
} from './outcome.ts'
import { normalizeKey } from './path.ts'
import type { Store } from './store.ts'
import { findNode, removeNode } from './tree.ts'
import { storeTraits } from './version-profile.ts'
import { notifyRemoval } from './watcher-hub.ts'
import { formatCompareFailure } from './write.ts'

/**
 * Deletes a key, or a directory if the options allow it.
 *
 * Errors: 100, 102 (is a directory), 104, 107, 108 (not empty).
 *
 * Source: etcd v0.4.9, store/store.go, Delete.
 */
export function removeKey(store: Store, path: string, options: RemoveOptions): StoreResult {
  const key = normalizeKey(path)
  if (storeTraits(store.etcdVersion).readOnlyPaths.has(key)) {
    return failOperation(store, 'delete', READ_ONLY_FAILURE)
  }
  const lookup = findNode(store, key)
  if (lookup.kind !== 'found') return failOperation(store, 'delete', toLookupFailure(lookup))
  const failure = validateRemoval(lookup.node, options)
  if (failure !== null) return failOperation(store, 'delete', failure)
  const event = deleteAndNotify(store, lookup.node, { action: 'delete', nowUs: options.nowUs })
  return recordChange(store, event, 'deleteSuccess')
}

/**
 * Deletes a key if all the given conditions hold.
 *
 * Errors: 100, 101 (cause: the failed comparisons), 102 (is a directory, including the root), 104.
 *
 * Source: etcd v0.4.9, store/store.go, CompareAndDelete.
 */
export function compareAndDelete(
  store: Store,
  path: string,
  options: CompareAndDeleteOptions,
): StoreResult {
  const key = normalizeKey(path)
  const lookup = findNode(store, key)
  if (lookup.kind !== 'found') {
    return failOperation(store, 'compareAndDelete', toLookupFailure(lookup))
  }
  const { node } = lookup
  if (node.kind === 'directory') {
    return failOperation(store, 'compareAndDelete', { code: 102, cause: key })
  }
  const difference = formatCompareFailure(node, options)
  if (difference !== '') {
    return failOperation(store, 'compareAndDelete', { code: 101, cause: difference })
  }
  const event = deleteAndNotify(store, node, { action: 'compareAndDelete', nowUs: options.nowUs })
  return recordChange(store, event, 'compareAndDeleteSuccess')
}

/**
 * Deletes every node that expires at or before the cutoff, earliest first, and returns one event
 * for each. The contents of an expired directory get no events of their own. O(1) if nothing has
 * expired.
 *
 * Source: etcd v0.4.9, store/store.go, DeleteExpiredKeys.
 */
export function expireKeys(store: Store, options: ExpireOptions): readonly StoreEvent[] {
  if ((store.expiries.entries[0]?.expirationUs ?? Infinity) > options.cutoffUs) return NONE
  const events: StoreEvent[] = []
  for (;;) {
    const first = store.expiries.entries[0]
    if (first === undefined || first.expirationUs > options.cutoffUs) return events
    const lookup = findNode(store, first.path)
    assert(lookup.kind === 'found', 'every expiry entry refers to an existing node')
    const event = deleteAndNotify(store, lookup.node, { action: 'expire', nowUs: options.nowUs })
    recordChange(store, event, 'expireCount')
    events.push(event)
  }
}

const NONE: readonly StoreEvent[] = []

function validateRemoval(node: StoreNode, options: RemoveOptions): StoreFailure | null {
  if (node.kind === 'file') return null
  if (!options.isDirectory && !options.isRecursive) return { code: 102, cause: node.path }
  if (node.children.size > 0 && !options.isRecursive) return { code: 108, cause: node.path }
  return null
}

interface Removal {
  readonly action: 'delete' | 'expire' | 'compareAndDelete'
  readonly nowUs: number
}

/** Deletes a node and notifies the watchers of every path deleted with it. */
function deleteAndNotify(store: Store, node: StoreNode, { action, nowUs }: Removal): StoreEvent {
  const index = store.index + 1
  store.index = index
  const setsDirFlag = action === 'delete' || storeTraits(store.etcdVersion).expireSetsDirFlag
  const event: StoreEvent = {
    action,
    node: toDeletedNodeView(node, { index, setsDirFlag }),
    prevNode: toNodeView(node, nowUs),
    isRefresh: false,
  }
  removeNode(store, node, (path) => {
    store.notifications.push(...notifyRemoval(store.watchers, event, path))
  })
  return event
}

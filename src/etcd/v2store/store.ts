// The v2 store: a tree of directories and keys with TTLs, an event history and watchers.
//
// `Store` is plain data. `read.ts`, `write.ts`, `remove.ts` and `watch.ts` implement the
// operations, on top of `tree.ts` and `node.ts`. Reads and writes return a `StoreResult`, which
// `render.ts` and `error.ts` encode as JSON. Structures are copy-on-write (see `Owner`), so forking
// a simulation is cheap. `version-profile.ts` lists the differences between etcd 0.4 and 3.4.
//
// Upstream: `store` in etcd v0.4.9, `etcdserver/api/v2store` in v3.4.

import { foldNumber } from '../../base/hash.ts'
import { createExpiryList, type ExpiryList } from './expiry.ts'
import { createHistory, type History } from './history.ts'
import {
  addChild,
  createDirectory,
  type Directory,
  digestNode,
  type Owner,
  visitPostOrder,
} from './node.ts'
import { baseName } from './path.ts'
import { type Counters, createCounters, type StoreStatistics } from './statistics.ts'
import { type StoreProfile, storeTraits } from './version-profile.ts'
import {
  cloneWatcherHub,
  createWatcherHub,
  type Notification,
  type WatcherHub,
} from './watcher-hub.ts'

/**
 * One member's v2 store, mutated in place by the operations in this folder. The caller supplies
 * time and randomness.
 */
export interface Store {
  readonly etcdVersion: StoreProfile
  /** The store index, incremented by every write. */
  index: number
  root: Directory
  expiries: ExpiryList
  history: History
  readonly watchers: WatcherHub
  /** Watch events that have not been delivered yet. */
  notifications: Notification[]
  readonly counters: Counters
  /** Sum of the digests of all nodes except the root. Null until `digestStore` needs it. */
  cachedDigest: number | null
  owner: Owner
}

/** Creates an empty store with the namespace directories of the given etcd version. */
export function createStore(etcdVersion: StoreProfile): Store {
  const owner: Owner = { kind: 'owner' }
  const defaults = { createdIndex: 0, modifiedIndex: 0, expirationUs: null }
  const root = createDirectory({ path: '/', ...defaults }, owner)
  for (const path of storeTraits(etcdVersion).namespaces) {
    const namespace = createDirectory({ path, ...defaults }, owner)
    addChild(root, baseName(path), namespace)
  }
  return {
    etcdVersion,
    index: 0,
    root,
    expiries: createExpiryList(owner),
    history: createHistory(),
    watchers: createWatcherHub(),
    notifications: [],
    counters: createCounters(),
    cachedDigest: null,
    owner,
  }
}

/**
 * Returns an independent copy, including watchers. The cost does not depend on the number of keys:
 * both stores share all nodes and copy a directory on its first write.
 */
export function cloneStore(store: Store): Store {
  // The original needs a new token too, or it would mutate structures shared with the copy.
  store.owner = { kind: 'owner' }
  return {
    ...store,
    history: store.history.clone(),
    watchers: cloneWatcherHub(store.watchers),
    notifications: [...store.notifications],
    counters: { ...store.counters },
    owner: { kind: 'owner' },
  }
}

/**
 * Returns a 32-bit hash of the store index and all nodes. It is equal on members that applied the
 * same entries, since it excludes the history, watchers, counters and local time.
 */
export function digestStore(store: Store): number {
  if (store.cachedDigest === null) {
    let sum = 0
    visitPostOrder(store.root, (node) => {
      if (node !== store.root) sum = (sum + digestNode(node)) | 0
    })
    store.cachedDigest = sum
  }
  return foldNumber(store.cachedDigest, store.index)
}

/** The store index: `X-Etcd-Index`, and `index` in error bodies. */
export function storeIndex(store: Store): number {
  return store.index
}

/** Returns the counters of `/v2/stats/store`, in response order. */
export function storeStatistics(store: Store): StoreStatistics {
  return { ...store.counters, watchers: store.watchers.count }
}

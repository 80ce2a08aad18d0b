import { compareStrings } from '../../base/sorted.ts'
import type { StoreEvent } from './event.ts'
import { createExpiryList } from './expiry.ts'
import { createHistory, historyEvents } from './history.ts'
import { createDirectory, createFile, type NodeInit, visitPostOrder } from './node.ts'
import type { StoreStatistics } from './statistics.ts'
import { createStore, type Store, storeStatistics } from './store.ts'
import { insertNode } from './tree.ts'
import type { StoreProfile } from './version-profile.ts'

export interface SavedNode extends NodeInit {
  /** Byte string; null for a directory. */
  readonly value: string | null
}

/** An immutable snapshot of a store. Watchers are not included. */
export interface SavedStore {
  readonly etcdVersion: StoreProfile
  readonly index: number
  /** All nodes except the root, sorted by path, so a directory precedes its contents. */
  readonly nodes: readonly SavedNode[]
  /** Oldest first. */
  readonly events: readonly StoreEvent[]
  readonly statistics: StoreStatistics
}

/**
 * Takes a snapshot of the store, including its event history.
 *
 * Source: etcd v0.4.9, store/store.go, Save.
 */
export function saveStore(store: Store): SavedStore {
  const nodes: SavedNode[] = []
  visitPostOrder(store.root, (node) => {
    if (node === store.root) return
    const { path, createdIndex, modifiedIndex, expirationUs } = node
    const value = node.kind === 'file' ? node.value : null
    nodes.push({ path, createdIndex, modifiedIndex, expirationUs, value })
  })
  return {
    etcdVersion: store.etcdVersion,
    index: store.index,
    nodes: nodes.sort((a, b) => compareStrings(a.path, b.path)),
    events: historyEvents(store.history),
    statistics: storeStatistics(store),
  }
}

/**
 * Restores a store from a snapshot. Children are inserted in name order, as when upstream decodes
 * the JSON, so unsorted listings may change order.
 *
 * Source: etcd v0.4.9, store/store.go, Recovery.
 */
export function recoverStore(saved: SavedStore): Store {
  const store = createStore(saved.etcdVersion)
  const rootInit = { path: '/', createdIndex: 0, modifiedIndex: 0, expirationUs: null }
  store.root = createDirectory(rootInit, store.owner)
  store.index = saved.index
  store.expiries = createExpiryList(store.owner)
  store.history = createHistory(saved.events)
  for (const node of saved.nodes) {
    const directory = node.value === null ? createDirectory(node, store.owner) : null
    insertNode(store, directory ?? createFile(node, node.value ?? ''))
  }
  const { watchers: _, ...counters } = saved.statistics
  Object.assign(store.counters, counters)
  return store
}

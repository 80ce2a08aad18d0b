import { createStoreError, type StoreError } from './error.ts'
import { searchHistory } from './history.ts'
import type { WatchOptions } from './options.ts'
import { normalizeKey } from './path.ts'
import type { Store } from './store.ts'
import { storeTraits } from './version-profile.ts'
import {
  addWatcher,
  type Notification,
  unregisterWatcher,
  type WatchResult,
} from './watcher-hub.ts'

/**
 * Starts a watch: returns the first matching event from the history, or registers a watcher. A
 * stream served from the history is not registered either, so it receives no more events.
 *
 * Error: 401, with the cause `the requested history has been cleared [oldest/requested]`.
 *
 * Source: etcd v0.4.9, store/store.go, Watch; store/watcher_hub.go, watch.
 */
export function watchKey(store: Store, options: WatchOptions): WatchResult {
  const { isRecursive, isStream } = options
  const path = normalizeKey(options.path)
  const sinceIndex = options.sinceIndex === 0 ? store.index + 1 : options.sinceIndex
  const matchesAncestorDelete = storeTraits(store.etcdVersion).historyMatchesAncestorDelete
  const query = { path, isRecursive, sinceIndex, matchesAncestorDelete }
  const match = searchHistory(store.history, query)
  if (match.kind === 'event') return match
  if (match.kind === 'cleared') {
    const bounds = `[${match.oldestIndex}/${sinceIndex}]`
    const cause = `the requested history has been cleared ${bounds}`
    return { kind: 'error', error: createStoreError(401, cause, store.index) }
  }
  const watcherId = addWatcher(store.watchers, { path, isRecursive, isStream, sinceIndex })
  return { kind: 'waiting', watcherId }
}

/** Removes the watcher of a disconnected client, if it is still registered. */
export function removeWatcher(store: Store, watcherId: number): void {
  unregisterWatcher(store.watchers, watcherId)
}

/** Drains the pending notifications, in delivery order. */
export function takeNotifications(store: Store): readonly Notification[] {
  if (store.notifications.length === 0) return NONE
  const taken = store.notifications
  store.notifications = []
  return taken
}

const NONE: readonly Notification[] = []

/** A cancelled watcher and the error to send to its client. */
export interface ClearedWatcher {
  readonly watcherId: number
  readonly error: StoreError
}

/** Cancels all watchers with error 400, in ID order. Called before the store is replaced. */
export function clearWatchers(store: Store): readonly ClearedWatcher[] {
  const ids = [...store.watchers.byPath.values()].flat().map((watcher) => watcher.id)
  store.watchers.byPath.clear()
  store.watchers.count = 0
  const error = createStoreError(400, '', store.index)
  return ids.sort((a, b) => a - b).map((watcherId) => ({ watcherId, error }))
}

import type { StoreError } from './error.ts'
import type { StoreEvent } from './event.ts'
import { isHiddenBelow, joinPath, splitPath } from './path.ts'

/** A registered watch. Plain data: the caller maps its ID to the client connection. */
export interface Watcher {
  /** Unique within the store, starting at 1. */
  readonly id: number
  /** Normalized path. */
  readonly path: string
  /** Also watches the descendants of the path. */
  readonly isRecursive: boolean
  /** Stays registered after an event. */
  readonly isStream: boolean
  /** First index to report. */
  readonly sinceIndex: number
}

/**
 * The result of starting a watch: an event from the history, a registered watcher, or error 401.
 */
export type WatchResult =
  | { readonly kind: 'event'; readonly event: StoreEvent }
  | { readonly kind: 'waiting'; readonly watcherId: number }
  | { readonly kind: 'error'; readonly error: StoreError }

/** An event to deliver to a watcher. */
export interface Notification {
  readonly watcherId: number
  readonly event: StoreEvent
  /** Whether this event ends the watch. False only for streams. */
  readonly isLast: boolean
}

/** The registered watchers (upstream's `watcherHub`). */
export interface WatcherHub {
  /** Keyed by watched path; each list is in registration order. */
  readonly byPath: Map<string, readonly Watcher[]>
  count: number
  nextId: number
}

export function createWatcherHub(): WatcherHub {
  return { byPath: new Map(), count: 0, nextId: 1 }
}

export function cloneWatcherHub(hub: WatcherHub): WatcherHub {
  return { ...hub, byPath: new Map(hub.byPath) }
}

/** Registers a watcher and returns its ID. */
export function addWatcher(hub: WatcherHub, watcher: Omit<Watcher, 'id'>): number {
  const id = hub.nextId
  const others = hub.byPath.get(watcher.path) ?? []
  hub.byPath.set(watcher.path, [...others, { ...watcher, id }])
  hub.nextId += 1
  hub.count += 1
  return id
}

/** Unregisters a watcher, if it is still registered. */
export function unregisterWatcher(hub: WatcherHub, id: number): void {
  for (const [path, watchers] of hub.byPath) {
    if (watchers.some((watcher) => watcher.id === id)) {
      const others = watchers.filter((watcher) => watcher.id !== id)
      setWatchers(hub, path, others, watchers.length)
      return
    }
  }
}

/**
 * Notifies the watchers of the changed key and the recursive watchers of its ancestors, from the
 * root down and in registration order within each path.
 *
 * Source: etcd v0.4.9, store/watcher_hub.go, notify.
 */
export function notifyChange(hub: WatcherHub, event: StoreEvent): readonly Notification[] {
  if (hub.count === 0) return NONE
  const notifications: Notification[] = []
  let path = '/'
  notifyPath(hub, event, { path, isRemoval: false }, notifications)
  for (const component of splitPath(event.node.key)) {
    path = joinPath(path, component)
    notifyPath(hub, event, { path, isRemoval: false }, notifications)
  }
  return notifications
}

/**
 * Notifies the watchers of a path that the event deletes. As upstream, a stream on the deleted key
 * itself receives the event twice: here and from `notifyChange`.
 *
 * Source: etcd v0.4.9, store/store.go, the callback of Delete and DeleteExpiredKeys.
 */
export function notifyRemoval(
  hub: WatcherHub,
  event: StoreEvent,
  path: string,
): readonly Notification[] {
  if (hub.count === 0) return NONE
  const notifications: Notification[] = []
  notifyPath(hub, event, { path, isRemoval: true }, notifications)
  return notifications
}

const NONE: readonly Notification[] = []

interface NotifyTarget {
  readonly path: string
  readonly isRemoval: boolean
}

function notifyPath(
  hub: WatcherHub,
  event: StoreEvent,
  { path, isRemoval }: NotifyTarget,
  notifications: Notification[],
): void {
  const watchers = hub.byPath.get(path)
  if (watchers === undefined) return
  const isKeyItself = event.node.key === path
  if (!isKeyItself && isHiddenBelow(event.node.key, path)) return
  const remaining: Watcher[] = []
  for (const watcher of watchers) {
    const isMatch = watcher.isRecursive || isKeyItself || isRemoval
    const shouldNotify = isMatch && event.node.modifiedIndex >= watcher.sinceIndex
    const isLast = !watcher.isStream
    if (shouldNotify) notifications.push({ watcherId: watcher.id, event, isLast })
    if (!shouldNotify || !isLast) remaining.push(watcher)
  }
  if (remaining.length < watchers.length) setWatchers(hub, path, remaining, watchers.length)
}

function setWatchers(
  hub: WatcherHub,
  path: string,
  remaining: readonly Watcher[],
  previousCount: number,
): void {
  hub.count -= previousCount - remaining.length
  if (remaining.length === 0) hub.byPath.delete(path)
  else hub.byPath.set(path, remaining)
}

import type { V2WatchStartedEvent } from '../../etcd/shared/event.ts'

const isDescendant = (key: string, directory: string): boolean =>
  key !== directory && key.startsWith(directory === '/' ? directory : `${directory}/`)

/**
 * Returns true if a watch on `directory` does not see `key`, because a name below the directory
 * begins with an underscore.
 */
const isHiddenBelow = (key: string, directory: string): boolean =>
  key.includes('/_', directory === '/' ? 0 : directory.length)

/** A change to the v2 store. */
export interface StoreChange {
  readonly key: string
  readonly index: number
  readonly isRemoval: boolean
  readonly seq: number
}

/** A v2 watch and the events that it should receive. */
export interface TrackedWatch
  extends Pick<V2WatchStartedEvent, 'key' | 'isRecursive' | 'isStream' | 'from'> {
  /**
   * Whether the watched key exists now. Undefined after a snapshot, which may have created or
   * removed the key.
   */
  keyExists: boolean | undefined
  /**
   * The index of a change that may or may not be delivered, because it is not known whether the key
   * existed at the time.
   */
  optionalIndex?: number
  /** Changes that must be delivered immediately. */
  readonly pending: StoreChange[]
  /** Indexes, ascending, that were delivered before their store event was emitted. */
  readonly deliveredEarly: number[]
  /** Sequence number of the last event before the watch started. */
  readonly seq: number
}

export function cloneWatch(watch: TrackedWatch): TrackedWatch {
  return { ...watch, pending: [...watch.pending], deliveredEarly: [...watch.deliveredEarly] }
}

/**
 * Returns true if a change in the event history matches a watch. Hidden keys match here, unlike in
 * live notifications.
 */
export function matchesHistory(
  { key, isRecursive }: Pick<V2WatchStartedEvent, 'key' | 'isRecursive'>,
  change: StoreChange,
): boolean {
  return change.key === key || (isRecursive && isDescendant(change.key, key))
}

/**
 * Updates the events that a watch should receive with a new change.
 * @returns `fulfilled` if a one-shot watch has received its event; `unexpected` if this change was
 *   delivered but should not have been.
 */
export function applyChangeToWatch(
  watch: TrackedWatch,
  change: StoreChange,
): 'waiting' | 'fulfilled' | 'unexpected' {
  const { deliveredEarly, isStream } = watch
  if (!isStream && deliveredEarly[0] !== undefined && deliveredEarly[0] < change.index)
    return 'fulfilled'
  let missing = countNotifications(watch, change)
  if (watch.keyExists === undefined && removesAncestor(watch, change)) {
    if (deliveredEarly[0] === change.index) missing = 1
    else watch.optionalIndex = change.index
  }
  updateKeyExists(watch, change)
  while (deliveredEarly[0] === change.index) {
    deliveredEarly.shift()
    missing -= 1
    if (missing < 0) return 'unexpected'
    if (!isStream) return 'fulfilled'
  }
  for (; missing > 0; missing -= 1) watch.pending.push(change)
  return 'waiting'
}

/**
 * Returns how many times a change is delivered to a watch. A streaming watch on a deleted key is
 * notified twice.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store/store.go, Delete; watcher_hub.go, notify.
 */
function countNotifications(watch: TrackedWatch, change: StoreChange): number {
  const { key, index, isRemoval } = change
  if (index < watch.from) return 0
  if (key === watch.key) return isRemoval && watch.isStream ? 2 : 1
  if (isDescendant(key, watch.key))
    return watch.isRecursive && !isHiddenBelow(key, watch.key) ? 1 : 0
  // Removing an ancestor directory also removes the watched key.
  return watch.keyExists && removesAncestor(watch, change) ? 1 : 0
}

const removesAncestor = (watch: TrackedWatch, { key, isRemoval }: StoreChange): boolean =>
  isRemoval && isDescendant(watch.key, key)

function updateKeyExists(watch: TrackedWatch, { key, isRemoval }: StoreChange): void {
  if (key === watch.key) watch.keyExists = !isRemoval
  else if (isRemoval ? isDescendant(watch.key, key) : isDescendant(key, watch.key)) {
    watch.keyExists = !isRemoval
  }
}

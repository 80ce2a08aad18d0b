import type { WatchBegan } from '../../etcd/shared/event.ts'
import { isBelow, isHiddenBelow } from '../../etcd/v2store/path.ts'

/** A change of a key space. */
export interface Change {
  readonly key: string
  readonly index: number
  readonly isRemoval: boolean
  readonly seq: number
}

/** A client that waits. */
export interface Watch extends Pick<WatchBegan, 'key' | 'isRecursive' | 'isStream' | 'from'> {
  /** Whether the key exists now. */
  isThere: boolean
  /** Changes that it must be told of at once. */
  readonly owed: Change[]
  /** Indexes of changes that it was told of before they were announced, rising. */
  readonly ahead: number[]
  /** The last event before it began to wait. */
  readonly seq: number
}

/** A copy that goes on by itself. */
export function cloneWatch(watch: Watch): Watch {
  return { ...watch, owed: [...watch.owed], ahead: [...watch.ahead] }
}

/** Whether an old change answers who asks for it: hidden keys count, other than in live waits. */
export function isOfInterest(
  { key, isRecursive }: Pick<WatchBegan, 'key' | 'isRecursive'>,
  change: Change,
): boolean {
  return change.key === key || (isRecursive && isBelow(change.key, key))
}

/**
 * Takes a change into account for one who waits.
 *
 * @returns `fulfilled` for one who is told of no more; `unasked` for one who was told of this change
 * and should not have been.
 */
export function judgeChange(watch: Watch, change: Change): 'waiting' | 'fulfilled' | 'unasked' {
  const { ahead, isStream } = watch
  if (!isStream && ahead[0] !== undefined && ahead[0] < change.index) return 'fulfilled'
  let missing = timesTold(watch, change)
  noteExistence(watch, change)
  while (ahead[0] === change.index) {
    ahead.shift()
    missing -= 1
    if (missing < 0) return 'unasked'
    if (!isStream) return 'fulfilled'
  }
  for (; missing > 0; missing -= 1) watch.owed.push(change)
  return 'waiting'
}

/**
 * How often a change is told to one who waits. A stream on the very key that goes is told twice.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store/store.go, Delete; watcher_hub.go, notify.
 */
function timesTold(watch: Watch, { key, index, isRemoval }: Change): number {
  if (index < watch.from) return 0
  if (key === watch.key) return isRemoval && watch.isStream ? 2 : 1
  if (isBelow(key, watch.key)) return watch.isRecursive && !isHiddenBelow(key, watch.key) ? 1 : 0
  // The key goes with the directory above it.
  return isRemoval && watch.isThere && isBelow(watch.key, key) ? 1 : 0
}

function noteExistence(watch: Watch, { key, isRemoval }: Change): void {
  if (isRemoval) watch.isThere &&= key !== watch.key && !isBelow(watch.key, key)
  else watch.isThere ||= key === watch.key || isBelow(key, watch.key)
}

import { createStoreError, type StoreErrorCode } from './error.ts'
import type { StoreEvent, StoreResult } from './event.ts'
import { appendToHistory } from './history.ts'
import { type CountedOperation, type CounterName, countersForFailure } from './statistics.ts'
import type { Store } from './store.ts'
import { notifyChange } from './watcher-hub.ts'

/**
 * Records a successful write in the statistics and the history, and queues watcher notifications.
 */
export function recordChange(store: Store, event: StoreEvent, counter: CounterName): StoreResult {
  store.counters[counter] += 1
  appendToHistory(store.history, event)
  if (!event.isRefresh) store.notifications.push(...notifyChange(store.watchers, event))
  return { kind: 'event', event }
}

/** The error code and cause of a failed operation. */
export interface StoreFailure {
  readonly code: StoreErrorCode
  readonly cause: string
}

/** Counts a failed operation and returns its error. The store index does not change. */
export function failOperation(
  store: Store,
  operation: CountedOperation,
  { code, cause }: StoreFailure,
): StoreResult {
  for (const counter of countersForFailure(store.etcdVersion, operation, code)) {
    store.counters[counter] += 1
  }
  return { kind: 'error', error: createStoreError(code, cause, store.index) }
}

/** Maps a failed lookup to "Key not found" (100) or "Not a directory" (104). */
export function toLookupFailure(lookup: {
  readonly kind: 'missing' | 'blocked'
  readonly path: string
}): StoreFailure {
  return { code: lookup.kind === 'missing' ? 100 : 104, cause: lookup.path }
}

/** The error for a write to the root or to a namespace directory. */
export const READ_ONLY_FAILURE: StoreFailure = { code: 107, cause: '/' }

import type { System } from '../../sim/host/system.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { WatchOptions } from '../v2store/options.ts'
import { normalizeKey } from '../v2store/path.ts'
import { findNode } from '../v2store/tree.ts'
import { removeWatcher, watchKey } from '../v2store/watch.ts'
import type { WatchResult } from '../v2store/watcher-hub.ts'
import { emitTransientEvent } from './emit.ts'
import { toClientKey, type V2StoreAdapter, type V2WatchServer } from './store-events.ts'

/** Watch options that come from the server rather than from the request. */
interface ServerWatchOptions {
  readonly adapter: V2StoreAdapter
  /** The index from which events are actually delivered. Default: `sinceIndex`. */
  readonly effectiveSinceIndex?: number
}

/**
 * Starts a v2 watch. The request is registered unless the event history can serve it immediately.
 */
export function startV2Watch(
  server: V2WatchServer,
  exchange: ExchangeId,
  { adapter, effectiveSinceIndex, ...options }: WatchOptions & ServerWatchOptions,
  system: System,
): WatchResult {
  const { store, config } = server
  const { isRecursive, isStream, sinceIndex } = options
  const from = sinceIndex === 0 ? store.index + 1 : sinceIndex
  const result = watchKey(store, { ...options, sinceIndex: effectiveSinceIndex ?? sinceIndex })
  const { name } = config
  if (result.kind === 'error') {
    emitTransientEvent(system, { kind: 'v2watch.rejected', name, from, index: store.index })
    return result
  }
  const path = normalizeKey(options.path)
  const watch = result.kind === 'waiting' ? result.watcherId : 0
  if (watch !== 0) server.watches.set(watch, exchange)
  emitTransientEvent(system, {
    kind: 'v2watch.started',
    name,
    watch,
    key: toClientKey(adapter, path),
    isRecursive,
    isStream,
    from,
    keyExists: findNode(store, path).kind === 'found',
    immediateIndex: result.kind === 'event' ? result.event.node.modifiedIndex : null,
  })
  return result
}

/** Removes the watches of a client that disconnected. */
export function cancelV2Watches(server: V2WatchServer, exchange: ExchangeId, system: System): void {
  for (const [watch, watching] of server.watches) {
    if (watching !== exchange) continue
    server.watches.delete(watch)
    removeWatcher(server.store, watch)
    emitTransientEvent(system, { kind: 'v2watch.ended', name: server.config.name, watch })
  }
}

/** Drops all watches before the store is replaced. */
export function dropV2Watches(server: V2WatchServer, system: System): void {
  for (const watch of server.watches.keys()) {
    emitTransientEvent(system, { kind: 'v2watch.ended', name: server.config.name, watch })
  }
  server.watches.clear()
}

import type { System } from '../../sim/host/system.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { WatchOptions } from '../v2store/options.ts'
import { normalizeKey } from '../v2store/path.ts'
import { findNode } from '../v2store/tree.ts'
import { removeWatcher, watchKey } from '../v2store/watch.ts'
import type { WatchResult } from '../v2store/watcher-hub.ts'
import { tellRoutine } from './emit.ts'
import { type Face, keyIn, type Watched } from './store-events.ts'

/** What a member adds to a client's wish. */
interface WatchFace {
  readonly face: Face
  /** The change from which on it is really told, as `sinceIndex`; the same when left out. */
  readonly hearsFrom?: number
}

/** Begins a client's wait; it is registered when no answer is there yet. */
export function beginWatch(
  server: Watched,
  exchange: ExchangeId,
  { face, hearsFrom, ...options }: WatchOptions & WatchFace,
  system: System,
): WatchResult {
  const { store, config } = server
  const { isRecursive, isStream, sinceIndex } = options
  const from = sinceIndex === 0 ? store.index + 1 : sinceIndex
  const result = watchKey(store, { ...options, sinceIndex: hearsFrom ?? sinceIndex })
  const { name } = config
  if (result.kind === 'error') {
    tellRoutine(system, { kind: 'v2watch.rejected', name, from, index: store.index })
    return result
  }
  const path = normalizeKey(options.path)
  const watch = result.kind === 'waiting' ? result.watcherId : 0
  if (watch !== 0) server.watches.set(watch, exchange)
  tellRoutine(system, {
    kind: 'v2watch.started',
    name,
    watch,
    key: keyIn(face, path),
    isRecursive,
    isStream,
    from,
    isThere: findNode(store, path).kind === 'found',
    answer: result.kind === 'event' ? result.event.node.modifiedIndex : null,
  })
  return result
}

/** A client that may have waited for changes went away. */
export function endWatches(server: Watched, exchange: ExchangeId, system: System): void {
  for (const [watch, watching] of server.watches) {
    if (watching !== exchange) continue
    server.watches.delete(watch)
    removeWatcher(server.store, watch)
    tellRoutine(system, { kind: 'v2watch.ended', name: server.config.name, watch })
  }
}

/** Forgets all who wait, because the key space is about to be another. */
export function dropWatches(server: Watched, system: System): void {
  for (const watch of server.watches.keys()) {
    tellRoutine(system, { kind: 'v2watch.ended', name: server.config.name, watch })
  }
  server.watches.clear()
}

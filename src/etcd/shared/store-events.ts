import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { System } from '../../sim/host/system.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { StoreEvent } from '../v2store/event.ts'
import type { Store } from '../v2store/store.ts'
import { takeNotifications } from '../v2store/watch.ts'
import { emitEvent, emitTransientEvent } from './emit.ts'

/** The server state that v2 watches need. */
export interface V2WatchServer {
  readonly config: { readonly name: string }
  /** The member ID. Absent on etcd 0.4, where the name is the ID. */
  readonly id?: string
  readonly store: Store
  /** Open watch requests, keyed by the store's watcher ID. */
  readonly watches: Map<number, ExchangeId>
}

/** How an etcd version presents its v2 store to clients. */
export interface V2StoreAdapter {
  /** Prefix that is stripped from every key. */
  readonly namespace: string
  readonly render: (event: StoreEvent) => string
}

/** Converts a store path to the key that appears in responses and trace events. */
export function toClientKey({ namespace }: V2StoreAdapter, path: string): string {
  return path.slice(namespace.length) || '/'
}

/** Every member repeats the value in its event, so a longer one would multiply the size of a trace. */
const MAX_EVENT_VALUE_BYTES = 4096

/** Returns the field `value` of an event about a changed key. */
export const toValueField = (bytes: string | null) =>
  bytes === null || bytes.length > MAX_EVENT_VALUE_BYTES ? {} : { value: decodeUtf8(bytes) }

/** Emits the trace event for a store change and notifies watchers. */
export function emitStoreChange(
  server: V2WatchServer,
  adapter: V2StoreAdapter,
  event: StoreEvent,
  system: System,
): void {
  const { name } = server.config
  const { modifiedIndex: index } = event.node
  const key = toClientKey(adapter, event.node.key)
  if (event.isRefresh) emitTransientEvent(system, { kind: 'store.ttl-refreshed', name, index })
  const change = { name, memberId: server.id ?? name, key, storeIndex: index }
  if (event.action === 'expire') emitEvent(system, { kind: 'store.expired', ...change })
  else
    emitEvent(system, {
      kind: 'store.changed',
      ...change,
      operation: event.action,
      ...toValueField(event.node.value),
    })
  notifyWatchers(server, adapter, system)
}

/** The keys that a SYNC entry expired, and its time in microseconds since the Unix epoch. */
export interface ExpiredKeys {
  readonly events: readonly StoreEvent[]
  readonly clockUs: number
}

/** Emits the trace events for expired keys and notifies watchers. */
export function emitExpiredKeys(
  server: V2WatchServer,
  adapter: V2StoreAdapter,
  { events, clockUs }: ExpiredKeys,
  system: System,
): void {
  const { name } = server.config
  for (const event of events) {
    emitStoreChange(server, adapter, event, system)
    const key = toClientKey(adapter, event.node.key)
    const dueUs = event.prevNode?.expirationUs ?? null
    emitTransientEvent(system, { kind: 'store.ttl-elapsed', name, key, dueUs, clockUs })
  }
}

/**
 * Sends pending events to the watching clients. A non-streaming watch ends after its first event.
 *
 * Source: etcd v0.4.9, store/watcher_hub.go, notify; server/v2/get_handler.go, handleWatch.
 */
function notifyWatchers(server: V2WatchServer, { render }: V2StoreAdapter, system: System): void {
  const notifications = takeNotifications(server.store)
  if (server.watches.size === 0) return
  const notified: { readonly watch: number; readonly index: number }[] = []
  for (const { watcherId, event, isLast } of notifications) {
    const exchange = server.watches.get(watcherId)
    if (exchange === undefined) continue
    notified.push({ watch: watcherId, index: event.node.modifiedIndex })
    system.write(exchange, render(event))
    if (!isLast) continue
    system.end(exchange)
    server.watches.delete(watcherId)
  }
  emitTransientEvent(system, {
    kind: 'v2watch.notified',
    name: server.config.name,
    notifications: notified,
  })
}

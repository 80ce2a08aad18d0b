import type { System } from '../../sim/host/system.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { StoreEvent } from '../v2store/event.ts'
import type { Store } from '../v2store/store.ts'
import { takeNotifications } from '../v2store/watch.ts'
import { tell, tellRoutine } from './emit.ts'

/** The part of a member at which clients wait for changes. */
export interface Watched {
  readonly config: { readonly name: string }
  readonly store: Store
  /** Exchanges by the store's number of their watcher. */
  readonly watches: Map<number, ExchangeId>
}

/** How an edition shows its key space to clients. */
export interface Face {
  /** Taken off the front of every key. */
  readonly namespace: string
  readonly render: (event: StoreEvent) => string
}

/** A key as clients and events name it. */
export function keyIn({ namespace }: Face, path: string): string {
  return path.slice(namespace.length) || '/'
}

/** Tells the trace and all waiting clients of a change of the key space. */
export function tellChange(server: Watched, face: Face, event: StoreEvent, system: System): void {
  const { name } = server.config
  const { modifiedIndex: index } = event.node
  const key = keyIn(face, event.node.key)
  if (event.isRefresh) tellRoutine(system, { kind: 'store.ttl-refreshed', name, index })
  if (event.action === 'expire') tell(system, { kind: 'store.expired', name, key, index })
  else tell(system, { kind: 'store.changed', name, action: event.action, key, index })
  tellWatchers(server, face, system)
}

/** What a clock entry of the log let expire, and the clock in it, microseconds since 1970. */
export interface Expired {
  readonly events: readonly StoreEvent[]
  readonly clockUs: number
}

/** Tells the trace and all waiting clients of keys whose time is over. */
export function tellExpired(
  server: Watched,
  face: Face,
  { events, clockUs }: Expired,
  system: System,
): void {
  const { name } = server.config
  for (const event of events) {
    tellChange(server, face, event, system)
    const key = keyIn(face, event.node.key)
    const dueUs = event.prevNode?.expirationUs ?? null
    tellRoutine(system, { kind: 'store.ttl-elapsed', name, key, dueUs, clockUs })
  }
}

/**
 * Sends what happened to the clients that wait for it. One who asked for a single event gets no
 * other.
 *
 * Source: etcd v0.4.9, store/watcher_hub.go, notify; server/v2/get_handler.go, handleWatch.
 */
function tellWatchers(server: Watched, { render }: Face, system: System): void {
  const notifications = takeNotifications(server.store)
  if (server.watches.size === 0) return
  const told: { readonly watch: number; readonly index: number }[] = []
  for (const { watcherId, event, isLast } of notifications) {
    const exchange = server.watches.get(watcherId)
    if (exchange === undefined) continue
    told.push({ watch: watcherId, index: event.node.modifiedIndex })
    system.write(exchange, render(event))
    if (!isLast) continue
    system.end(exchange)
    server.watches.delete(watcherId)
  }
  tellRoutine(system, { kind: 'v2watch.notified', name: server.config.name, told })
}

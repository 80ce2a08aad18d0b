import type { NodeView, StoreEvent } from './event.ts'
import type { Owner } from './node.ts'
import { isDescendant } from './path.ts'

/** Maximum number of events in a store's history. */
const HISTORY_CAPACITY = 1000

/** The store's most recent events, one per index. */
export interface History {
  readonly owner: Owner
  /** A ring buffer. Events are immutable, so copies of the history share them. */
  readonly events: readonly StoreEvent[]
  /** Position of the oldest event. */
  readonly oldest: number
}

interface MutableHistory {
  readonly owner: Owner
  readonly events: StoreEvent[]
  oldest: number
}

export type HistoryMatch =
  | { readonly kind: 'event'; readonly event: StoreEvent }
  | { readonly kind: 'none' }
  | { readonly kind: 'cleared'; readonly oldestIndex: number }

export interface HistoryQuery {
  readonly path: string
  readonly isRecursive: boolean
  readonly sinceIndex: number
  /** Whether the deletion of an ancestor directory matches. */
  readonly matchesAncestorDelete: boolean
}

/** Creates a history from `events`, which are ordered oldest first. */
export function createHistory(owner: Owner, events: readonly StoreEvent[] = []): History {
  return { owner, events: events.slice(-HISTORY_CAPACITY), oldest: 0 }
}

/** Copy-on-write: returns the history if `owner` owns it, otherwise a copy owned by `owner`. */
export function toMutableHistory(history: History, owner: Owner): MutableHistory {
  // A matching owner token means that the history is not shared.
  if (history.owner === owner) return history as MutableHistory
  return { owner, events: history.events.slice(), oldest: history.oldest }
}

/** Appends an event, evicting the oldest one if the history is full. */
export function appendToHistory(history: MutableHistory, event: StoreEvent): void {
  const { events, oldest } = history
  if (events.length < HISTORY_CAPACITY) {
    events.push(event)
    return
  }
  events[oldest] = event
  history.oldest = (oldest + 1) % HISTORY_CAPACITY
}

/** Returns all events, oldest first. */
export function historyEvents({ events, oldest }: History): readonly StoreEvent[] {
  return [...events.slice(oldest), ...events.slice(0, oldest)]
}

/**
 * Finds the first matching event at or after `sinceIndex`. Unlike live notifications, this includes
 * hidden keys. TTL refreshes never match.
 *
 * Source: etcd v0.4.9, store/event_history.go, scan.
 */
export function searchHistory(history: History, query: HistoryQuery): HistoryMatch {
  const count = history.events.length
  const first = eventAt(history, 0)?.node.modifiedIndex ?? 0
  const last = eventAt(history, count - 1)?.node.modifiedIndex ?? 0
  if (query.sinceIndex < first) return { kind: 'cleared', oldestIndex: first }
  if (query.sinceIndex > last) return NO_MATCH
  for (let position = query.sinceIndex - first; position < count; position += 1) {
    const event = eventAt(history, position)
    if (event !== undefined && matchesQuery(event, query)) return { kind: 'event', event }
  }
  return NO_MATCH
}

/**
 * Overwrites the node's expiration in every retained event that has one for it.
 *
 * Source: etcd v0.4.9, store/node.go, ExpirationAndTTL: events hold a pointer to the node's
 * expiration time.
 */
export function rewriteExpiration(
  { events }: MutableHistory,
  { key, createdIndex }: NodeView,
  expirationUs: number,
): void {
  const sharesExpiration = (node: NodeView | null): node is NodeView =>
    node?.createdIndex === createdIndex && node.key === key && node.expirationUs !== null
  for (const [position, event] of events.entries()) {
    let { node, prevNode } = event
    if (sharesExpiration(node)) node = { ...node, expirationUs }
    if (sharesExpiration(prevNode)) prevNode = { ...prevNode, expirationUs }
    if (node !== event.node || prevNode !== event.prevNode) {
      events[position] = { ...event, node, prevNode }
    }
  }
}

const NO_MATCH: HistoryMatch = { kind: 'none' }

/** Returns the event that is `position` places after the oldest, or undefined if there is none. */
function eventAt({ events, oldest }: History, position: number): StoreEvent | undefined {
  if (position < 0 || position >= events.length) return undefined
  return events[(oldest + position) % HISTORY_CAPACITY]
}

function matchesQuery(event: StoreEvent, query: HistoryQuery): boolean {
  if (event.isRefresh) return false
  const { key } = event.node
  if (key === query.path || (query.isRecursive && isDescendant(key, query.path))) return true
  if (!query.matchesAncestorDelete || event.prevNode?.isDirectory !== true) return false
  const isRemoval = event.action === 'delete' || event.action === 'expire'
  // Upstream compares string prefixes, not path components: deleting /a also triggers a watch on
  // /ab.
  return isRemoval && query.path.startsWith(event.prevNode.key)
}

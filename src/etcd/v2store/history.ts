import { AppendOnlyList } from '../../base/append-only-list.ts'
import type { NodeView, StoreEvent } from './event.ts'
import { isDescendant } from './path.ts'

/** Maximum number of events in a store's history. */
const HISTORY_CAPACITY = 1000

/**
 * The store's events, one per index, of which only the last `HISTORY_CAPACITY` count. Older ones
 * are dropped in batches, because a log that only grows can be fast-forwarded.
 */
export type History = AppendOnlyList<StoreEvent>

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
export function createHistory(events: readonly StoreEvent[] = []): History {
  const history = new AppendOnlyList<StoreEvent>(0)
  for (const event of events) history.push(event)
  return history
}

const oldestOf = ({ next }: History): number => Math.max(0, next - HISTORY_CAPACITY)

/** Appends an event, evicting the oldest one if the history is full. */
export function appendToHistory(history: History, event: StoreEvent): void {
  history.push(event)
  if (history.next % HISTORY_CAPACITY === 0) history.dropBefore(oldestOf(history))
}

/** Returns all events, oldest first. */
export function historyEvents(history: History): readonly StoreEvent[] {
  return history.slice(oldestOf(history), history.next)
}

/**
 * Finds the first matching event at or after `sinceIndex`. Unlike live notifications, this includes
 * hidden keys. TTL refreshes never match.
 *
 * Source: etcd v0.4.9, store/event_history.go, scan.
 */
export function searchHistory(history: History, query: HistoryQuery): HistoryMatch {
  const count = history.next - oldestOf(history)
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
 * Returns a history with the node's expiration replaced in every event that has one for it.
 *
 * Source: etcd v0.4.9, store/node.go, ExpirationAndTTL: events hold a pointer to the node's
 * expiration time.
 */
export function rewriteExpiration(
  history: History,
  { key, createdIndex }: NodeView,
  expirationUs: number,
): History {
  const sharesExpiration = (node: NodeView | null): node is NodeView =>
    node?.createdIndex === createdIndex && node.key === key && node.expirationUs !== null
  const events = historyEvents(history).map((event) => {
    let { node, prevNode } = event
    if (sharesExpiration(node)) node = { ...node, expirationUs }
    if (sharesExpiration(prevNode)) prevNode = { ...prevNode, expirationUs }
    return node === event.node && prevNode === event.prevNode ? event : { ...event, node, prevNode }
  })
  return createHistory(events)
}

const NO_MATCH: HistoryMatch = { kind: 'none' }

/** Returns the event that is `position` places after the oldest, or undefined if there is none. */
function eventAt(history: History, position: number): StoreEvent | undefined {
  return history.at(oldestOf(history) + position)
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

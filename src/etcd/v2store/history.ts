import type { NodeView, StoreEvent } from './event.ts'
import type { Owner } from './node.ts'
import { isDescendant } from './path.ts'

/** Maximum number of events in a store's history. */
const HISTORY_CAPACITY = 1000

/**
 * The store's most recent events, one per index. Their fields are flattened into one array, because
 * three objects per event would live just long enough to burden the garbage collector.
 */
export interface History {
  readonly owner: Owner
  /** Ring buffer with `EVENT_CELLS` cells per event. */
  readonly cells: readonly unknown[]
  readonly count: number
  /** Position of the oldest event. */
  readonly oldest: number
}

interface MutableHistory {
  readonly owner: Owner
  readonly cells: unknown[]
  count: number
  oldest: number
}

/** Cells per node. An event takes one cell each for `action` and `isRefresh`, plus two nodes. */
const NODE_CELLS = 7
const EVENT_CELLS = 2 + 2 * NODE_CELLS

function writeEvent(cells: unknown[], position: number, event: StoreEvent): void {
  const at = position * EVENT_CELLS
  cells[at] = event.action
  cells[at + 1] = event.isRefresh
  writeNode(cells, at + 2, event.node)
  writeNode(cells, at + 2 + NODE_CELLS, event.prevNode)
}

/**
 * A null node is stored as a null key. `nodes` is not stored, since write events have no listing.
 */
function writeNode(cells: unknown[], at: number, node: NodeView | null): void {
  cells[at] = node === null ? null : node.key
  cells[at + 1] = node === null ? null : node.value
  cells[at + 2] = node === null ? false : node.isDirectory
  cells[at + 3] = node === null ? null : node.expirationUs
  cells[at + 4] = node === null ? 0 : node.ttlSeconds
  cells[at + 5] = node === null ? 0 : node.modifiedIndex
  cells[at + 6] = node === null ? 0 : node.createdIndex
}

function readEvent(cells: readonly unknown[], position: number): StoreEvent {
  const at = position * EVENT_CELLS
  const [action, isRefresh] = [cells[at], cells[at + 1]]
  const node = readNode(cells, at + 2)
  const prevNode = readNode(cells, at + 2 + NODE_CELLS)
  return { action, node, prevNode, isRefresh } as StoreEvent
}

function readNode(cells: readonly unknown[], at: number): NodeView | null {
  if (cells[at] === null) return null
  const [key, value, isDirectory, expirationUs, ttlSeconds, modifiedIndex, createdIndex] =
    cells.slice(at, at + NODE_CELLS)
  const indexes = { modifiedIndex, createdIndex }
  return { key, value, isDirectory, expirationUs, ttlSeconds, nodes: null, ...indexes } as NodeView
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
  const history: MutableHistory = { owner, cells: [], count: 0, oldest: 0 }
  for (const event of events) appendToHistory(history, event)
  return history
}

/** Copy-on-write: returns the history if `owner` owns it, otherwise a copy owned by `owner`. */
export function toMutableHistory(history: History, owner: Owner): MutableHistory {
  // A matching owner token means that the history is not shared.
  if (history.owner === owner) return history as MutableHistory
  return { owner, cells: history.cells.slice(), count: history.count, oldest: history.oldest }
}

/** Appends an event, evicting the oldest one if the history is full. */
export function appendToHistory(history: MutableHistory, event: StoreEvent): void {
  const { cells, count, oldest } = history
  if (count < HISTORY_CAPACITY) {
    writeEvent(cells, count, event)
    history.count = count + 1
    return
  }
  writeEvent(cells, oldest, event)
  history.oldest = (oldest + 1) % HISTORY_CAPACITY
}

/** Returns all events, oldest first. */
export function historyEvents(history: History): readonly StoreEvent[] {
  return Array.from({ length: history.count }, (_, position) => eventAt(history, position)).filter(
    (event) => event !== undefined,
  )
}

/**
 * Finds the first matching event at or after `sinceIndex`. Unlike live notifications, this includes
 * hidden keys. TTL refreshes never match.
 *
 * Source: etcd v0.4.9, store/event_history.go, scan.
 */
export function searchHistory(history: History, query: HistoryQuery): HistoryMatch {
  const { count } = history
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
  { cells, count }: MutableHistory,
  { key, createdIndex }: NodeView,
  expirationUs: number,
): void {
  for (let node = 0; node < count * 2; node += 1) {
    const at = (node >> 1) * EVENT_CELLS + 2 + (node & 1) * NODE_CELLS
    if (cells[at + 6] !== createdIndex || cells[at] !== key || cells[at + 3] === null) continue
    cells[at + 3] = expirationUs
  }
}

const NO_MATCH: HistoryMatch = { kind: 'none' }

function eventAt({ cells, count, oldest }: History, position: number): StoreEvent | undefined {
  if (position < 0 || position >= count) return undefined
  return readEvent(cells, (oldest + position) % HISTORY_CAPACITY)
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

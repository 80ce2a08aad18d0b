import type { NodeView, StoreEvent } from './event.ts'
import type { Owner } from './node.ts'
import { isBelow } from './path.ts'

/** How many events a store remembers. */
export const HISTORY_CAPACITY = 1000

/**
 * The last events of a store, one per index. They stand in columns: as objects, three for each event,
 * they would live just long enough to be a burden to the garbage collector.
 */
export interface History {
  readonly owner: Owner
  /** Fields of one event after the other; a ring once it is full. */
  readonly cells: readonly unknown[]
  readonly count: number
  /** Position of the oldest event. */
  readonly oldest: number
}

interface OwnHistory {
  readonly owner: Owner
  readonly cells: unknown[]
  count: number
  oldest: number
}

/** Cells of a node, and of an event: what it did, whether it is a renewal, and two nodes. */
const NODE_CELLS = 7
const EVENT_CELLS = 2 + 2 * NODE_CELLS

function writeEvent(cells: unknown[], position: number, event: StoreEvent): void {
  const at = position * EVENT_CELLS
  cells[at] = event.action
  cells[at + 1] = event.isRefresh
  writeNode(cells, at + 2, event.node)
  writeNode(cells, at + 2 + NODE_CELLS, event.prevNode)
}

/** No node is one without a key. Changes show no listings. */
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

/** What a search of the history gives. */
export type HistoryMatch =
  | { readonly kind: 'event'; readonly event: StoreEvent }
  | { readonly kind: 'none' }
  | { readonly kind: 'cleared'; readonly oldestIndex: number }

/** What a search of the history asks for. */
export interface HistoryQuery {
  readonly path: string
  readonly isRecursive: boolean
  readonly sinceIndex: number
  /** Whether the removal of a directory above the path counts. */
  readonly showsRemovalAbove: boolean
}

/** A history of the given events, oldest first. */
export function createHistory(owner: Owner, events: readonly StoreEvent[] = []): History {
  const history: OwnHistory = { owner, cells: [], count: 0, oldest: 0 }
  for (const event of events) remember(history, event)
  return history
}

/** The history itself if it is the owner's, else a copy that is. */
export function ownHistory(history: History, owner: Owner): OwnHistory {
  // The token proves that nobody else holds this history.
  if (history.owner === owner) return history as OwnHistory
  return { owner, cells: history.cells.slice(), count: history.count, oldest: history.oldest }
}

/** Adds an event; the oldest makes room. */
export function remember(history: OwnHistory, event: StoreEvent): void {
  const { cells, count, oldest } = history
  if (count < HISTORY_CAPACITY) {
    writeEvent(cells, count, event)
    history.count = count + 1
    return
  }
  writeEvent(cells, oldest, event)
  history.oldest = (oldest + 1) % HISTORY_CAPACITY
}

/** All events, oldest first. */
export function eventsOf(history: History): readonly StoreEvent[] {
  return Array.from({ length: history.count }, (_, position) => eventAt(history, position)).filter(
    (event) => event !== undefined,
  )
}

/**
 * Finds the first event at or after an index that concerns a path. Hidden keys count here, other
 * than in live watches; renewals never do.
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
    if (event !== undefined && concerns(event, query)) return { kind: 'event', event }
  }
  return NO_MATCH
}

/**
 * Shows a node's new expiration in all remembered events that showed its former one.
 *
 * Source: etcd v0.4.9, store/node.go, ExpirationAndTTL: events point at the node's own time.
 */
export function rewriteExpiration(
  { cells, count }: OwnHistory,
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

function concerns(event: StoreEvent, query: HistoryQuery): boolean {
  if (event.isRefresh) return false
  const { key } = event.node
  if (key === query.path || (query.isRecursive && isBelow(key, query.path))) return true
  if (!query.showsRemovalAbove || event.prevNode?.isDirectory !== true) return false
  const isRemoval = event.action === 'delete' || event.action === 'expire'
  // Upstream compares texts, not components: the removal of /a answers a watch on /ab, too.
  return isRemoval && query.path.startsWith(event.prevNode.key)
}

import type { StoreError } from './error.ts'

/** The `action` field of a v2 API response. */
export type StoreAction =
  | 'get'
  | 'set'
  | 'create'
  | 'update'
  | 'delete'
  | 'expire'
  | 'compareAndSwap'
  | 'compareAndDelete'

/** A node as it appears in a response (upstream's `NodeExtern`). */
export interface NodeView {
  /** Absolute path, as a byte string. */
  readonly key: string
  /** Byte string; null for a directory or a deleted node. */
  readonly value: string | null
  readonly isDirectory: boolean
  /** Unix time in microseconds; null without a TTL. May be `ZERO_TIME_US`. */
  readonly expirationUs: number | null
  /**
   * Remaining TTL, rounded up, by the local clock when the view was created. Zero is omitted from
   * the JSON. Negative if the node is past its expiration but not yet deleted.
   */
  readonly ttlSeconds: number
  /** The children in listing order; null if the node is not being listed. */
  readonly nodes: readonly NodeView[] | null
  readonly modifiedIndex: number
  readonly createdIndex: number
}

/** The result of a successful store operation: a write, or a read (action `get`). */
export interface StoreEvent {
  readonly action: StoreAction
  readonly node: NodeView
  /** The node before the write; null if it did not exist. */
  readonly prevNode: NodeView | null
  /**
   * True for a TTL refresh (3.4), which consumes an index but notifies no watchers. Not serialized.
   */
  readonly isRefresh: boolean
}

export type StoreResult =
  | { readonly kind: 'event'; readonly event: StoreEvent }
  | { readonly kind: 'error'; readonly error: StoreError }

/** Go's zero time, 0001-01-01T00:00:00Z, in microseconds since 1970. Exact in a double. */
export const ZERO_TIME_US = -62_135_596_800_000_000

/**
 * Returns true if the event created a key, so the response status is 201 instead of 200.
 *
 * Source: etcd v0.4.9, store/event.go, IsCreated.
 */
export function isCreation(event: StoreEvent): boolean {
  return event.action === 'create' || (event.action === 'set' && event.prevNode === null)
}

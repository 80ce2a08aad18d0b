/** A 64-bit integer as a decimal string, to avoid losing precision: `-5`, `7587862094072345864`. */
export type Int64Text = string

/** The zero ID: a key without a lease, or an ID that a request leaves unset. */
export const NO_ID: Int64Text = '0'

/** One version of a key. Keys and values are byte strings, with one character per byte. */
export interface KeyValue {
  readonly key: string
  /** Revision at which the key was last created. */
  readonly createRevision: number
  readonly modRevision: number
  /** Number of puts since the key was last created, including this one. */
  readonly version: number
  readonly value: string
  readonly lease: Int64Text
}

/**
 * An immutable put or delete of one key. A delete (tombstone) has only the key and revision.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, put and delete; mvcc/revision.go.
 */
export interface Change extends KeyValue {
  /** Sub-revision: the position within the revision, starting at 0. */
  readonly sub: number
  readonly isDelete: boolean
}

/** A linked list of one key's changes, newest first. */
export interface Version {
  readonly change: Change
  readonly before: Version | null
}

/** A 64-bit number as decimal text, so that it is exact: `-5`, `7587862094072345864`. */
export type Int64Text = string

/** Of a key without lease, and of ids that are not given. */
export const NONE: Int64Text = '0'

/** A key as it stood after one of its changes. Keys and values are bytes, one character each. */
export interface KeyValue {
  readonly key: string
  /** Revision of the first put of this life of the key. */
  readonly createRevision: number
  readonly modRevision: number
  /** How many puts this life has seen, this one included. */
  readonly version: number
  readonly value: string
  readonly lease: Int64Text
}

/**
 * One change of a key; immutable. A delete carries the key and its revision, nothing else.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, put and delete; mvcc/revision.go.
 */
export interface Change extends KeyValue {
  /** Place within its revision, from 0. */
  readonly sub: number
  readonly isDelete: boolean
}

/** The changes of one key, latest first. */
export interface Version {
  readonly change: Change
  readonly before: Version | null
}

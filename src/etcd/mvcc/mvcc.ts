import { foldNumber, hashCombine, hashText } from '../../base/hash.ts'
import type { Change, Version } from './event.ts'
import { addToKeyIndex, cloneKeyIndex, createKeyIndex, type KeyIndex } from './key-index.ts'

// The v3 multi-version key-value store (MVCC), as plain data and functions without I/O.
//
// This file defines the `Mvcc` state and its snapshots. `range.ts` reads it, `write.ts` and
// `transaction.ts` modify it, `compaction.ts` drops old revisions, and `watch.ts` selects events
// for watchers. `validate.ts` has the request checks that do not depend on the store's state.
//
// Upstream: etcd v3.4.23, package `mvcc`, and the KV parts of `etcdserver/apply.go`.

/**
 * A key-value store with its revision history, mutated in place by the functions in this folder.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go.
 */
export interface Mvcc {
  /** Revision of the last request that changed a key. Starts at 1. */
  revision: number
  /** Revisions below this one cannot be read; -1 before the first compaction. */
  compacted: number
  /** All retained changes, in revision order. */
  changes: Change[]
  /** The latest change of each key, including tombstones. */
  readonly latest: Map<string, Version>
  readonly order: KeyIndex
  /** 32-bit hash of the history; 0 before the first change. */
  digest: number
}

export function createMvcc(): Mvcc {
  return {
    revision: 1,
    compacted: -1,
    changes: [],
    latest: new Map(),
    order: createKeyIndex(),
    digest: 0,
  }
}

/** Returns an independent copy that shares the immutable changes. */
export function cloneMvcc(store: Mvcc): Mvcc {
  const { changes, latest, order } = store
  return {
    ...store,
    changes: [...changes],
    latest: new Map(latest),
    order: cloneKeyIndex(order),
  }
}

/** Appends a change to the history and updates the key index and the digest. */
export function appendChange(store: Mvcc, change: Change): void {
  const { latest, order, changes } = store
  const { key, value, lease, modRevision } = change
  const before = latest.get(key)
  if (before === undefined) addToKeyIndex(order, key)
  latest.set(key, { change, before: before ?? null })
  changes.push(change)
  const content = hashText(value, hashText(key))
  store.digest = foldNumber(hashCombine(store.digest, content), modRevision + lease.length)
}

/** A snapshot of the store. */
export interface SavedMvcc {
  readonly revision: number
  readonly compacted: number
  /** Shared with the store, which goes on appending. Only the first `count` changes belong here. */
  readonly changes: readonly Change[]
  readonly count: number
  readonly digest: number
}

export function saveMvcc({ revision, compacted, changes, digest }: Mvcc): SavedMvcc {
  return { revision, compacted, changes, count: changes.length, digest }
}

export function recoverMvcc({ revision, compacted, changes, count, digest }: SavedMvcc): Mvcc {
  const store = createMvcc()
  for (const change of changes.slice(0, count)) appendChange(store, change)
  return Object.assign(store, { revision, compacted, digest })
}

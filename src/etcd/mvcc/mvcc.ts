import { fold32, foldNumber, hashText } from '../../base/hash.ts'
import type { Change, Version } from './event.ts'
import { cloneOrder, createOrder, type KeyOrder, noteKey } from './key-index.ts'

// The key space of version 3, a pure core. What it holds: this file. Reading it: `range.ts`. Changing it:
// `write.ts` and, many things at once, `transaction.ts`. Forgetting its past: `compaction.ts`. What changes
// watchers see: `watch.ts`. What requests are refused for their form alone: `form.ts`.

/**
 * A key space with its history. Its owner changes it by the functions of this folder.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go.
 */
export interface Mvcc {
  /** Of the last request that changed a key; 1 at the beginning. */
  revision: number
  /** What lies before this revision cannot be read; -1 before the first compaction. */
  compacted: number
  /** All changes that are kept, in their order. */
  changes: Change[]
  /** The latest change of each key, deleted ones included. */
  readonly latest: Map<string, Version>
  readonly order: KeyOrder
  /** 32-bit hash of the history; 0 before the first change. */
  digest: number
}

/** An empty key space. */
export function createMvcc(): Mvcc {
  return {
    revision: 1,
    compacted: -1,
    changes: [],
    latest: new Map(),
    order: createOrder(),
    digest: 0,
  }
}

/** A copy that goes its own way; changes are shared. */
export function cloneMvcc(store: Mvcc): Mvcc {
  const { changes, latest, order } = store
  return {
    ...store,
    changes: [...changes],
    latest: new Map(latest),
    order: cloneOrder(order),
  }
}

/** Adds a change to the history of its key. */
export function keepChange(store: Mvcc, change: Change): void {
  const { latest, order, changes } = store
  const { key, value, lease, modRevision } = change
  const before = latest.get(key)
  if (before === undefined) noteKey(order, key)
  latest.set(key, { change, before: before ?? null })
  changes.push(change)
  const content = hashText(value, hashText(key))
  store.digest = foldNumber(fold32(store.digest, content), modRevision + lease.length)
}

/** Everything of a key space, as plain data. */
export interface SavedMvcc {
  readonly revision: number
  readonly compacted: number
  readonly changes: readonly Change[]
  readonly digest: number
}

/** What a snapshot holds of a key space. */
export function saveMvcc({ revision, compacted, changes, digest }: Mvcc): SavedMvcc {
  return { revision, compacted, changes, digest }
}

/** The key space that was saved. */
export function recoverMvcc({ revision, compacted, changes, digest }: SavedMvcc): Mvcc {
  const store = createMvcc()
  for (const change of changes) keepChange(store, change)
  return Object.assign(store, { revision, compacted, digest })
}

import { type Change, type Int64Text, type KeyValue, NONE } from './event.ts'
import type { KeyRange } from './key-range.ts'
import { keepChange, type Mvcc } from './mvcc.ts'
import { keysAt } from './range.ts'

/** Writes that share one revision. */
export interface Writing {
  readonly store: Mvcc
  /** Revision before the first write. */
  readonly base: number
  /** What was written so far, in order. */
  readonly written: Change[]
}

/** Begins to write; `endWriting` makes it the present. */
export function beginWriting(store: Mvcc): Writing {
  return { store, base: store.revision, written: [] }
}

/** The revision that reads within the writing see, and that answers show. */
export function presentOf({ base, written }: Writing): number {
  return written.length > 0 ? base + 1 : base
}

/**
 * Puts a key. After a delete its life begins anew.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, put.
 */
export function putKey(
  { store, base, written }: Writing,
  {
    key,
    value,
    lease,
  }: { readonly key: string; readonly value: string; readonly lease: Int64Text },
): void {
  const modRevision = base + 1
  const before = store.latest.get(key)?.change
  const isNew = before === undefined || before.isDelete
  const change: Change = {
    key,
    createRevision: isNew ? modRevision : before.createRevision,
    modRevision,
    version: isNew ? 1 : before.version + 1,
    value,
    lease,
    sub: written.length,
    isDelete: false,
  }
  keepChange(store, change)
  written.push(change)
}

/**
 * Deletes the keys of a range, in byte order; gives them as they were.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, deleteRange.
 */
export function deleteKeys(writing: Writing, range: KeyRange): readonly KeyValue[] {
  const { store, base, written } = writing
  const found = keysAt(store, range, presentOf(writing))
  for (const { key } of found) {
    const change: Change = {
      key,
      createRevision: 0,
      modRevision: base + 1,
      version: 0,
      value: '',
      lease: NONE,
      sub: written.length,
      isDelete: true,
    }
    keepChange(store, change)
    written.push(change)
  }
  return found
}

/** Ends the writing: the store has its revision now, if anything was written. */
export function endWriting(writing: Writing): readonly Change[] {
  writing.store.revision = presentOf(writing)
  return writing.written
}

import { type Change, type Int64Text, type KeyValue, NO_ID } from './event.ts'
import type { KeyRange } from './key-range.ts'
import { appendChange, type Mvcc } from './mvcc.ts'
import { keysAt } from './range.ts'

/** A write transaction. All its changes share one revision. */
export interface WriteTxn {
  readonly store: Mvcc
  /** Revision before the first write. */
  readonly base: number
  /** The changes made so far, in order. */
  readonly written: Change[]
}

/** Starts a write transaction; `endWriteTxn` advances the store's revision. */
export function beginWriteTxn(store: Mvcc): WriteTxn {
  return { store, base: store.revision, written: [] }
}

/** Returns the revision that reads inside the transaction see and that response headers report. */
export function txnRevision({ base, written }: WriteTxn): number {
  return written.length > 0 ? base + 1 : base
}

/**
 * Puts a key. After a delete, its version restarts at 1 with a new create revision.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, put.
 */
export function putKey(
  { store, base, written }: WriteTxn,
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
  appendChange(store, change)
  written.push(change)
}

/**
 * Deletes the keys in a range, in byte order, and returns their previous key-values.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, deleteRange.
 */
export function deleteKeys(txn: WriteTxn, range: KeyRange): readonly KeyValue[] {
  const { store, base, written } = txn
  const found = keysAt(store, range, txnRevision(txn))
  for (const { key } of found) {
    const change: Change = {
      key,
      createRevision: 0,
      modRevision: base + 1,
      version: 0,
      value: '',
      lease: NO_ID,
      sub: written.length,
      isDelete: true,
    }
    appendChange(store, change)
    written.push(change)
  }
  return found
}

/** Advances the store's revision if anything was written, and returns the changes. */
export function endWriteTxn(txn: WriteTxn): readonly Change[] {
  txn.store.revision = txnRevision(txn)
  return txn.written
}

import { indexAfterRevision } from './compaction.ts'
import type { Change, KeyValue } from './event.ts'
import { isInRange, type KeyRange } from './key-range.ts'
import type { Mvcc } from './mvcc.ts'
import { keyAt } from './range.ts'

/** A watcher's key range and its NOPUT and NODELETE filters. */
export interface WatchFilter extends KeyRange {
  readonly isWithoutPuts: boolean
  readonly isWithoutDeletes: boolean
}

export function matchesWatchFilter(filter: WatchFilter, change: Change): boolean {
  if (change.isDelete ? filter.isWithoutDeletes : filter.isWithoutPuts) return false
  return isInRange(filter, change.key)
}

/** A batch of past changes for an unsynced watcher. */
export interface ChangeBatch {
  readonly changes: readonly Change[]
  /** Revision at which the next batch starts. */
  readonly next: number
}

/**
 * Returns the changes to a range, starting at revision `from` and covering at most `maxRevisions`
 * matching revisions. A revision is never split. Changes that the watcher filters out count too.
 *
 * Source: etcd v3.4.23, mvcc/watcher_group.go, eventBatch.add.
 */
export function readChangeBatch(
  { changes, revision }: Mvcc,
  range: KeyRange,
  { from, maxRevisions }: { readonly from: number; readonly maxRevisions: number },
): ChangeBatch {
  const found: Change[] = []
  let revisions = 0
  for (let index = indexAfterRevision(changes, from - 1); index < changes.length; index += 1) {
    const change = changes[index]
    if (change === undefined || !isInRange(range, change.key)) continue
    const isNewRevision = change.modRevision !== found.at(-1)?.modRevision
    if (isNewRevision && revisions === maxRevisions)
      return { changes: found, next: change.modRevision }
    if (isNewRevision) revisions += 1
    found.push(change)
  }
  return { changes: found, next: revision + 1 }
}

/**
 * Returns the `prevKv` of a watch event. Undefined if the change created the key or the previous
 * revision is compacted.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendLoop.
 */
export function findPrevKv(store: Mvcc, change: Change): KeyValue | undefined {
  const { isDelete, createRevision, modRevision, key } = change
  const isCreation = !isDelete && createRevision === modRevision
  if (isCreation || modRevision - 1 < store.compacted) return undefined
  return keyAt(store, key, modRevision - 1)
}

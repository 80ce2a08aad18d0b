import { placeAfter } from './compaction.ts'
import type { Change, KeyValue } from './event.ts'
import { isInRange, type KeyRange } from './key-range.ts'
import type { Mvcc } from './mvcc.ts'
import { keyAt } from './range.ts'

/** What somebody wants to hear of. */
export interface Interest extends KeyRange {
  readonly isWithoutPuts: boolean
  readonly isWithoutDeletes: boolean
}

/** Whether a change is of interest. */
export function isOfInterest(interest: Interest, change: Change): boolean {
  if (change.isDelete ? interest.isWithoutDeletes : interest.isWithoutPuts) return false
  return isInRange(interest, change.key)
}

/** Old changes for somebody who comes late, and where they end. */
export interface History {
  readonly changes: readonly Change[]
  /** Revision from which on the next part goes. */
  readonly next: number
}

/**
 * The changes of a range from a revision on, of so many revisions with any of them; none is cut in two. Kinds of
 * changes count that are of no interest, too.
 *
 * Source: etcd v3.4.23, mvcc/watcher_group.go, eventBatch.add.
 */
export function historyFrom(
  { changes, revision }: Mvcc,
  range: KeyRange,
  { from, mostRevisions }: { readonly from: number; readonly mostRevisions: number },
): History {
  const found: Change[] = []
  let revisions = 0
  for (let place = placeAfter(changes, from - 1); place < changes.length; place += 1) {
    const change = changes[place]
    if (change === undefined || !isInRange(range, change.key)) continue
    const isNext = change.modRevision !== found.at(-1)?.modRevision
    if (isNext && revisions === mostRevisions) return { changes: found, next: change.modRevision }
    if (isNext) revisions += 1
    found.push(change)
  }
  return { changes: found, next: revision + 1 }
}

/**
 * The key as it was in the revision before a change; undefined when the change made it, or when that
 * revision is forgotten.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendLoop.
 */
export function keyBefore(store: Mvcc, change: Change): KeyValue | undefined {
  const { isDelete, createRevision, modRevision, key } = change
  const isCreation = !isDelete && createRevision === modRevision
  if (isCreation || modRevision - 1 < store.compacted) return undefined
  return keyAt(store, key, modRevision - 1)
}

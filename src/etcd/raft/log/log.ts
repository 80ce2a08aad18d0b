/**
 * The Raft log of one node.
 *
 * A `RaftLog` overlays the application's `Storage` with the changes that are not yet known to be
 * durable: a tail of entries and, after the leader sent one, a snapshot. This file reads and edits
 * that combined view. Two consumers follow it independently: `writes.ts` collects the changes that
 * need to be written, and `apply-cursor.ts` the committed entries that need to be applied.
 *
 * The upstream counterparts are raftLog and unstable in etcd-io/raft.
 */

import { assert } from '../../../base/assert.ts'
import type { Snapshot } from '../message.ts'
import { RaftPanic } from '../panic.ts'
import { type Entry, type EntryId, NO_ENTRIES } from './entry.ts'
import { EntryList } from './entry-list.ts'
import { limitSize } from './entry-size.ts'
import { COMPACTED, type Storage, UNAVAILABLE } from './storage.ts'

export interface RaftLog {
  readonly storage: Storage
  /** The entries not yet known to be durable. Hides whatever storage has from `tail.first` on. */
  tail: EntryList
  /** A snapshot not yet known to be durable. Hides whatever storage has up to its index. */
  pendingSnapshot: Snapshot | undefined
  /**
   * The lowest index changed since writes were last collected; past the end if none has changed.
   * A snapshot counts as a change at its own index.
   */
  dirtyFrom: number
  committed: number
  /** The last result of `readBatch`, so that followers at the same position share one array. */
  cachedBatch: { readonly low: number; readonly entries: readonly Entry[] } | undefined
}

/** Creates a log over `storage`. Only its compacted prefix is known to be committed. */
export function createLog(storage: Storage): RaftLog {
  return {
    storage,
    tail: new EntryList(storage.lastIndex + 1),
    pendingSnapshot: undefined,
    dirtyFrom: storage.lastIndex + 1,
    committed: storage.firstIndex - 1,
    cachedBatch: undefined,
  }
}

/** @param storage - A clone of the log's storage. */
export function cloneLog(log: RaftLog, storage: Storage): RaftLog {
  return Object.assign(createLog(storage), log, { storage, tail: log.tail.clone() })
}

/** Returns the lowest index that has not been compacted. */
export function firstIndex({ pendingSnapshot, storage }: RaftLog): number {
  return pendingSnapshot === undefined ? storage.firstIndex : pendingSnapshot.index + 1
}

/** Returns the index of the last entry, which may have been compacted. */
export function lastIndex({ tail }: RaftLog): number {
  return tail.next - 1
}

/** Returns the term at `index`, or `COMPACTED` before the log, or `UNAVAILABLE` past its end. */
export function termAt({ tail, pendingSnapshot, storage }: RaftLog, index: number): number {
  if (index >= tail.first) return tail.at(index)?.term ?? UNAVAILABLE
  if (pendingSnapshot === undefined || index > pendingSnapshot.index) return storage.term(index)
  return index === pendingSnapshot.index ? pendingSnapshot.term : COMPACTED
}

export function lastEntryId(log: RaftLog): EntryId {
  const index = lastIndex(log)
  const term = termAt(log, index)
  assert(term >= 0, 'the term of the last entry is known')
  return { term, index }
}

/** Returns the fields that trace events use to describe the end of the log. */
export function summarizeLog(log: RaftLog) {
  const { term, index } = lastEntryId(log)
  return { commit: log.committed, lastIndex: index, lastTerm: term }
}

/**
 * Returns the last position, at or before `bound.index`, whose term is at most `bound.term`. A log
 * that contains `bound` cannot agree with this one any later. A position outside the log qualifies
 * and is returned with term 0.
 */
export function lastPossibleMatch(log: RaftLog, bound: EntryId): EntryId {
  // Terms never decrease along the log, so bisect. `low` qualifies and `high` does not.
  let high = bound.index
  let low = termAt(log, high) <= bound.term ? high : 0
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (termAt(log, middle) <= bound.term) low = middle
    else high = middle
  }
  return { index: low, term: Math.max(0, termAt(log, low)) }
}

/** Returns `entries` without the prefix that the log already contains. */
export function withoutKnownPrefix(log: RaftLog, entries: readonly Entry[]): readonly Entry[] {
  const known = entries.findIndex(({ index, term }) => termAt(log, index) !== term)
  if (known === -1) return NO_ENTRIES
  return known === 0 ? entries : entries.slice(known)
}

/** Returns the entries in `[low, high)` that fit in `maxSize` encoded bytes, but at least one. */
export function readEntries(
  { tail, storage }: RaftLog,
  low: number,
  high: number,
  maxSize: number,
): readonly Entry[] {
  if (low >= high) return NO_ENTRIES
  if (low >= tail.first) return limitSize(tail.slice(low, high), maxSize)
  const stored = storage.entries(low, Math.min(high, tail.first), maxSize)
  const reachesTail = high > tail.first && low + stored.length >= tail.first
  return reachesTail ? limitSize([...stored, ...tail.slice(tail.first, high)], maxSize) : stored
}

/**
 * Returns the entries for one append starting at `low`, or undefined if `low` has been compacted.
 *
 * @param maxSize - In encoded bytes. Must be the same in every call on a log.
 */
export function readBatch(
  log: RaftLog,
  low: number,
  maxSize: number,
): readonly Entry[] | undefined {
  if (low > lastIndex(log)) return NO_ENTRIES
  if (low < firstIndex(log)) return undefined
  if (log.cachedBatch?.low !== low) {
    log.cachedBatch = { low, entries: readEntries(log, low, log.tail.next, maxSize) }
  }
  return log.cachedBatch.entries
}

/** Puts consecutive entries at their indexes, discarding the log from the first of them on. */
export function putEntries(log: RaftLog, entries: readonly Entry[]): void {
  const first = entries[0]
  if (first === undefined) return
  assert(first.index > log.committed, 'a committed entry is never replaced')
  log.tail.put(entries)
  log.dirtyFrom = Math.min(log.dirtyFrom, first.index)
  log.cachedBatch = undefined
}

/** Replaces the whole log with a snapshot. */
export function putSnapshot(log: RaftLog, snapshot: Snapshot): void {
  log.pendingSnapshot = snapshot
  log.tail = new EntryList(snapshot.index + 1)
  log.dirtyFrom = snapshot.index
  log.committed = snapshot.index
  log.cachedBatch = undefined
}

/**
 * Raises the commit index to `commit` if it is lower.
 *
 * @throws {RaftPanic} if that would commit past the end of the log.
 */
export function raiseCommit(log: RaftLog, commit: number): void {
  if (commit > Math.max(log.committed, lastIndex(log))) {
    throw new RaftPanic({ kind: 'commit-beyond-log', commit, lastIndex: lastIndex(log) })
  }
  log.committed = Math.max(log.committed, commit)
}

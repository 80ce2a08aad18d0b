import { partitionPoint } from '../../base/sorted.ts'
import type { Change, Version } from './event.ts'
import { removeFromKeyIndex } from './key-index.ts'
import type { Mvcc } from './mvcc.ts'
import type { Rejected } from './response.ts'

interface CompactionOptions {
  /**
   * Whether the latest change of each key is kept. Only an injected bug sets this to false, which
   * makes compaction delete live keys.
   */
  readonly keepsLatest?: boolean
  /**
   * Whether a tombstone at exactly `revision` is kept, so that a watch that starts at that revision
   * reports the deletion.
   */
  readonly keepsTombstone?: boolean
}

/**
 * Compacts the history up to and including `revision`: drops superseded changes and tombstones.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go, Compact; mvcc/key_index.go, compact.
 */
export function compactTo(
  store: Mvcc,
  revision: number,
  { keepsLatest = true, keepsTombstone = false }: CompactionOptions = {},
): Rejected | undefined {
  if (revision <= store.compacted) return { error: 'compacted' }
  if (revision > store.revision) return { error: 'future-revision' }
  store.compacted = revision
  const { changes } = store
  const end = indexAfterRevision(changes, revision)
  const kept = keepsLatest
    ? findLiveChanges(changes, end, keepsTombstone ? revision : 0)
    : new Set<Change>()
  if (kept.size === end) return undefined
  const compactedKeys = new Set<string>()
  const remaining: Change[] = []
  for (let index = 0; index < changes.length; index += 1) {
    const change = changes[index]
    if (change === undefined) break
    if (index >= end || kept.has(change)) remaining.push(change)
    else compactedKeys.add(change.key)
  }
  store.changes = remaining
  compactVersions(
    store,
    compactedKeys,
    (change) => change.modRevision > revision || kept.has(change),
  )
  return undefined
}

/** Returns the index of the first change after `revision`. */
export function indexAfterRevision(changes: readonly Change[], revision: number): number {
  return partitionPoint(changes, ({ modRevision }) => modRevision <= revision)
}

/**
 * Returns the latest change of each key within the first `end` changes, excluding tombstones other
 * than those of `tombstoneRevision`.
 *
 * Source: etcd v3.4.23, mvcc/key_index.go, keep.
 */
export function findLiveChanges(
  changes: readonly Change[],
  end: number,
  tombstoneRevision = 0,
): ReadonlySet<Change> {
  const seen = new Set<string>()
  const kept = new Set<Change>()
  for (let index = end - 1; index >= 0; index -= 1) {
    const change = changes[index]
    if (change === undefined || seen.has(change.key)) continue
    seen.add(change.key)
    if (!change.isDelete || change.modRevision === tombstoneRevision) kept.add(change)
  }
  return kept
}

function compactVersions(
  store: Mvcc,
  keys: ReadonlySet<string>,
  isKept: (change: Change) => boolean,
): void {
  const removedKeys = new Set<string>()
  for (const key of keys) {
    const kept: Change[] = []
    for (let entry = store.latest.get(key) ?? null; entry !== null; entry = entry.before) {
      if (isKept(entry.change)) kept.push(entry.change)
    }
    let version: Version | null = null
    for (const change of kept.reverse()) version = { change, before: version }
    if (version !== null) store.latest.set(key, version)
    else {
      store.latest.delete(key)
      removedKeys.add(key)
    }
  }
  removeFromKeyIndex(store.order, removedKeys)
}

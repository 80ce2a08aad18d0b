import type { Change, Version } from './event.ts'
import { forgetKeys } from './key-index.ts'
import type { Mvcc } from './mvcc.ts'
import type { Refused } from './response.ts'

/**
 * Forgets what nobody needs who reads from a revision on: every change up to it that is not its key's last
 * one, and deletes, those at the revision included.
 *
 * @param keepsLatest False: the last ones go, too, and their keys with them.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go, Compact; mvcc/key_index.go, compact.
 */
export function compactTo(store: Mvcc, revision: number, keepsLatest = true): Refused | undefined {
  if (revision <= store.compacted) return { refused: 'compacted' }
  if (revision > store.revision) return { refused: 'future-revision' }
  store.compacted = revision
  const { changes } = store
  const end = placeAfter(changes, revision)
  const kept = keepsLatest ? keptAt(changes, end) : new Set<Change>()
  if (kept.size === end) return undefined
  const shortened = new Set<string>()
  const remaining: Change[] = []
  for (let place = 0; place < changes.length; place += 1) {
    const change = changes[place]
    if (change === undefined) break
    if (place >= end || kept.has(change)) remaining.push(change)
    else shortened.add(change.key)
  }
  store.changes = remaining
  shorten(store, shortened, (change) => change.modRevision > revision || kept.has(change))
  return undefined
}

/** How many changes there are up to a revision. */
export function placeAfter(changes: readonly Change[], revision: number): number {
  let low = 0
  let high = changes.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((changes[middle]?.modRevision ?? 0) <= revision) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Of the first changes of a history the last one of each key that is there then.
 *
 * Source: etcd v3.4.23, mvcc/key_index.go, keep.
 */
export function keptAt(changes: readonly Change[], end: number): ReadonlySet<Change> {
  const seen = new Set<string>()
  const kept = new Set<Change>()
  for (let place = end - 1; place >= 0; place -= 1) {
    const change = changes[place]
    if (change === undefined || seen.has(change.key)) continue
    seen.add(change.key)
    if (!change.isDelete) kept.add(change)
  }
  return kept
}

function shorten(
  store: Mvcc,
  keys: ReadonlySet<string>,
  isKept: (change: Change) => boolean,
): void {
  const gone = new Set<string>()
  for (const key of keys) {
    const kept: Change[] = []
    for (let one = store.latest.get(key) ?? null; one !== null; one = one.before) {
      if (isKept(one.change)) kept.push(one.change)
    }
    let version: Version | null = null
    for (const change of kept.reverse()) version = { change, before: version }
    if (version !== null) store.latest.set(key, version)
    else {
      store.latest.delete(key)
      gone.add(key)
    }
  }
  forgetKeys(store.order, gone)
}

import { findLiveChanges, indexAfterRevision } from './compaction.ts'
import { encodeKeyValue, encodeRevision } from './encoding.ts'
import type { Mvcc } from './mvcc.ts'
import type { Rejected } from './response.ts'

/** The CRC-32C polynomial, in reversed bit order. */
const CASTAGNOLI = 0x82f63b78

const TABLE: Uint32Array = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte
  for (let bit = 0; bit < 8; bit += 1) rest = (rest >>> 1) ^ (rest & 1 ? CASTAGNOLI : 0)
  return rest
})

/** Feeds bytes into a CRC-32C. The caller starts with 0xffffffff and inverts the final value. */
function updateCrc(crc: number, bytes: string): number {
  let rest = crc
  for (let index = 0; index < bytes.length; index += 1) {
    rest = (rest >>> 8) ^ (TABLE[(rest ^ bytes.charCodeAt(index)) & 0xff] ?? 0)
  }
  return rest
}

/** The result of HashKV, which members compare to detect corruption. */
export interface KeyHash {
  /** Unsigned 32-bit integer. */
  readonly hash: number
  readonly compactRevision: number
}

/**
 * Hashes the changes up to a revision. The result equals real etcd's.
 *
 * @param revision 0 for the current revision.
 * @param allowsCompacted Whether `revision` may be the compacted revision itself.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go, HashByRev.
 */
export function hashKeys(
  store: Mvcc,
  revision: number,
  allowsCompacted = false,
): KeyHash | Rejected {
  const { compacted, changes } = store
  if (revision > 0 && revision < compacted + (allowsCompacted ? 0 : 1))
    return { error: 'compacted' }
  if (revision > 0 && revision > store.revision) return { error: 'future-revision' }
  const end = indexAfterRevision(changes, revision === 0 ? store.revision : revision)
  const kept = findLiveChanges(changes, end)
  let crc = updateCrc(0xffffffff, 'key')
  for (const change of changes.slice(0, end)) {
    // Skips changes at or below the compacted revision that a compaction at `revision` would drop.
    const isDropped = change.modRevision <= compacted && kept.size > 0 && !kept.has(change)
    const isKeptTombstone = change.isDelete && change.modRevision === compacted
    if (!isDropped && !isKeptTombstone)
      crc = updateCrc(updateCrc(crc, encodeRevision(change)), encodeKeyValue(change))
  }
  return { hash: (crc ^ 0xffffffff) >>> 0, compactRevision: compacted }
}

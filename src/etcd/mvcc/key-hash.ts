import { keptAt, placeAfter } from './compaction.ts'
import { revisionBytes, valueBytes } from './encoding.ts'
import type { Mvcc } from './mvcc.ts'
import type { Refused } from './response.ts'

/** The bits of CRC-32C's polynomial, lowest first. */
const CASTAGNOLI = 0x82f63b78

const TABLE: Uint32Array = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte
  for (let bit = 0; bit < 8; bit += 1) rest = (rest >>> 1) ^ (rest & 1 ? CASTAGNOLI : 0)
  return rest
})

/** Goes on with a CRC-32C whose first value is 0xffffffff, and whose last one is inverted. */
function take(crc: number, bytes: string): number {
  let rest = crc
  for (let place = 0; place < bytes.length; place += 1) {
    rest = (rest >>> 8) ^ (TABLE[(rest ^ bytes.charCodeAt(place)) & 0xff] ?? 0)
  }
  return rest
}

/** What members compare to find out whether they hold the same. */
export interface KeyHash {
  /** 32 bits, unsigned. */
  readonly hash: number
  readonly compactRevision: number
}

/**
 * Hashes the changes up to a revision, to the number that the real program gives.
 *
 * @param revision 0: the present one.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go, HashByRev.
 */
export function hashKeys(store: Mvcc, revision: number): KeyHash | Refused {
  const { compacted, changes } = store
  if (revision > 0 && revision <= compacted) return { refused: 'compacted' }
  if (revision > 0 && revision > store.revision) return { refused: 'future-revision' }
  const end = placeAfter(changes, revision === 0 ? store.revision : revision)
  const kept = keptAt(changes, end)
  let crc = take(0xffffffff, 'key')
  for (const change of changes.slice(0, end)) {
    // What a compaction at this revision would drop is left out as far as one was ever asked for.
    const isDropped = change.modRevision <= compacted && kept.size > 0 && !kept.has(change)
    if (!isDropped) crc = take(take(crc, revisionBytes(change)), valueBytes(change))
  }
  return { hash: (crc ^ 0xffffffff) >>> 0, compactRevision: compacted }
}

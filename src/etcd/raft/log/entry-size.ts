import { varintSize } from '../../../base/varint.ts'
import type { ConfChange } from '../conf-change.ts'
import type { Entry } from './entry.ts'

/**
 * Bytes of an entry as etcd encodes it: what limits the size of appends and of what is applied at once.
 *
 * Source: etcd-io/raft, raftpb/raft.proto, Entry.
 */
export function encodedSize(entry: Entry): number {
  return 4 + varintSize(entry.term) + varintSize(entry.index) + bytesSize(payloadSize(entry))
}

/** Bytes of an entry's data alone: what limits the uncommitted tail and what is in flight. */
export function payloadSize({ kind, data, change }: Entry): number {
  if (change === undefined) return data.length
  return kind === 'conf-change' ? oldChangeSize(change) : changeSize(change)
}

/** Sum of `encodedSize`. */
export function encodedSizeOf(entries: readonly Entry[]): number {
  let size = 0
  for (const entry of entries) size += encodedSize(entry)
  return size
}

/** Sum of `payloadSize`. */
export function payloadSizeOf(entries: readonly Entry[]): number {
  let size = 0
  for (const entry of entries) size += payloadSize(entry)
  return size
}

/** The longest prefix of at most `maxSize` encoded bytes, but at least one entry of those there are. */
export function limitSize(entries: readonly Entry[], maxSize: number): readonly Entry[] {
  let size = 0
  let at = 0
  for (const entry of entries) {
    size += encodedSize(entry)
    if (size > maxSize && at > 0) return entries.slice(0, at)
    at += 1
  }
  return entries
}

function oldChangeSize({ operations, context }: ConfChange): number {
  return 5 + varintSize(operations[0]?.node ?? 0) + bytesSize(context.length)
}

/** An empty change that leaves a joint configuration by itself has no data at all. */
function changeSize({ transition, operations, context }: ConfChange): number {
  if (transition === 'auto' && operations.length === 0 && context === '') return 0
  let size = 2 + bytesSize(context.length)
  for (const { node } of operations) size += bytesSize(3 + varintSize(node))
  return size
}

/** A field of `count` bytes: its tag, its length and the bytes; left out when there are none. */
function bytesSize(count: number): number {
  return count === 0 ? 0 : 1 + varintSize(count) + count
}

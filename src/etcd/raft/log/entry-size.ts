import { varintSize } from '../../../base/varint.ts'
import type { ConfChange } from '../conf-change.ts'
import type { Entry } from './entry.ts'

/**
 * Returns the protobuf size of an entry, which counts toward the limits on appends and on applying.
 *
 * Source: etcd-io/raft, raftpb/raft.proto, Entry.
 */
export function encodedSize(entry: Entry): number {
  return 4 + varintSize(entry.term) + varintSize(entry.index) + bytesSize(payloadSize(entry))
}

/** Returns the size of an entry's data, which counts toward the uncommitted and in-flight limits. */
export function payloadSize({ kind, data, change }: Entry): number {
  if (change === undefined) return data.length
  return kind === 'conf-change' ? confChangeV1Size(change) : confChangeV2Size(change)
}

export function totalEncodedSize(entries: readonly Entry[]): number {
  let size = 0
  for (const entry of entries) size += encodedSize(entry)
  return size
}

export function totalPayloadSize(entries: readonly Entry[]): number {
  let size = 0
  for (const entry of entries) size += payloadSize(entry)
  return size
}

/** Returns the longest prefix that fits in `maxSize` encoded bytes, but at least one entry. */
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

function confChangeV1Size({ operations, context }: ConfChange): number {
  return 5 + varintSize(operations[0]?.node ?? 0) + bytesSize(context.length)
}

/** The change that automatically leaves a joint configuration has no data. */
function confChangeV2Size({ transition, operations, context }: ConfChange): number {
  if (transition === 'auto' && operations.length === 0 && context === '') return 0
  let size = 2 + bytesSize(context.length)
  for (const { node } of operations) size += bytesSize(3 + varintSize(node))
  return size
}

/** Returns the size of a protobuf bytes field with its tag and length. An empty field is omitted. */
function bytesSize(count: number): number {
  return count === 0 ? 0 : 1 + varintSize(count) + count
}

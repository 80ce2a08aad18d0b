import { encodeVarint } from '../../base/varint.ts'
import { type Change, NO_ID } from './event.ts'

// The backend (bbolt) encoding of changes, as byte strings with one character per byte.

/** Returns the backend key of a change. Source: etcd v3.4.23, mvcc/revision.go, revToBytes. */
export function encodeRevision({
  modRevision,
  sub,
  isDelete,
}: Pick<Change, 'modRevision' | 'sub' | 'isDelete'>): string {
  return `${encodeUint64BE(modRevision)}_${encodeUint64BE(sub)}${isDelete ? 't' : ''}`
}

/** Encodes a non-negative integer as eight big-endian bytes. */
export function encodeUint64BE(value: number): string {
  let bytes = ''
  let rest = value
  for (let index = 0; index < 8; index += 1) {
    bytes = String.fromCharCode(rest % 256) + bytes
    rest = Math.floor(rest / 256)
  }
  return bytes
}

/** Returns the backend value of a change: a protobuf `KeyValue`. Source: mvcc/mvccpb/kv.proto. */
export function encodeKeyValue({
  key,
  createRevision,
  modRevision,
  version,
  value,
  lease,
  isDelete,
}: Change): string {
  const keyField = `\x0a${encodeVarint(key.length)}${key}`
  if (isDelete) return keyField
  const revisions = `\x10${encodeVarint(createRevision)}\x18${encodeVarint(modRevision)}`
  const valueField = value === '' ? '' : `\x2a${encodeVarint(value.length)}${value}`
  const leaseField = lease === NO_ID ? '' : `\x30${encodeVarint(lease)}`
  return `${keyField}${revisions}\x20${encodeVarint(version)}${valueField}${leaseField}`
}

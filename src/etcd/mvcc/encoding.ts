import { encodeVarint } from '../../base/varint.ts'
import { type Change, NONE } from './event.ts'

// How the database of a member holds changes, in bytes with one character each.

/** The place of a change in the database. Source: etcd v3.4.23, mvcc/revision.go, revToBytes. */
export function revisionBytes({
  modRevision,
  sub,
  isDelete,
}: Pick<Change, 'modRevision' | 'sub' | 'isDelete'>): string {
  return `${bigEndian(modRevision)}_${bigEndian(sub)}${isDelete ? 't' : ''}`
}

/** Eight bytes of a whole number that is not negative. */
export function bigEndian(value: number): string {
  let bytes = ''
  let rest = value
  for (let place = 0; place < 8; place += 1) {
    bytes = String.fromCharCode(rest % 256) + bytes
    rest = Math.floor(rest / 256)
  }
  return bytes
}

/** A change as the database holds it: the message KeyValue. Source: mvcc/mvccpb/kv.proto. */
export function valueBytes({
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
  const leaseField = lease === NONE ? '' : `\x30${encodeVarint(lease)}`
  return `${keyField}${revisions}\x20${encodeVarint(version)}${valueField}${leaseField}`
}

import { type Change, type Int64Text, NONE } from './event.ts'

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
  const keyField = `\x0a${varint(key.length)}${key}`
  if (isDelete) return keyField
  const revisions = `\x10${varint(createRevision)}\x18${varint(modRevision)}`
  const valueField = value === '' ? '' : `\x2a${varint(value.length)}${value}`
  const leaseField = lease === NONE ? '' : `\x30${longVarint(lease)}`
  return `${keyField}${revisions}\x20${varint(version)}${valueField}${leaseField}`
}

/** A whole number that is not negative, as protobuf's messages have it. */
export function varint(value: number): string {
  let bytes = ''
  let rest = value
  while (rest > 127) {
    bytes += String.fromCharCode((rest % 128) | 128)
    rest = Math.floor(rest / 128)
  }
  return bytes + String.fromCharCode(rest)
}

/** The same of 64 bits; negative numbers take ten bytes. */
export function longVarint(value: Int64Text): string {
  let bytes = ''
  let rest = BigInt.asUintN(64, BigInt(value))
  while (rest > 127n) {
    bytes += String.fromCharCode(Number(rest & 127n) | 128)
    rest >>= 7n
  }
  return bytes + String.fromCharCode(Number(rest))
}

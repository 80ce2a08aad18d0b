// Base 128 varints, as used by protobuf and Go's encoding/binary. Bytes are strings with one
// character per byte. See https://protobuf.dev/programming-guides/encoding/#varints.

/** Encodes a 64-bit integer, which may be a decimal string. A negative value takes ten bytes. */
export function encodeVarint(value: number | string): string {
  let bytes = ''
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest >= 128n; rest >>= 7n) bytes += String.fromCharCode(128 + Number(rest % 128n))
  return bytes + String.fromCharCode(Number(rest))
}

/** Decodes the unsigned varint at the start of `bytes`; 0 if there are none. Exact up to 2^53. */
export function decodeVarint(bytes: string): number {
  let value = 0
  for (let offset = 0, weight = 1; offset < bytes.length; offset += 1, weight *= 128) {
    const byte = bytes.charCodeAt(offset)
    value += (byte % 128) * weight
    if (byte < 128) break
  }
  return value
}

/** Returns the length of `encodeVarint(value)` without encoding it. */
export function varintSize(value: number): number {
  if (value < 0) return 10
  let size = 1
  for (let bound = 128; value >= bound; bound *= 128) size += 1
  return size
}

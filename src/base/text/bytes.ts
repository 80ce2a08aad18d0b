// The simulator keeps bytes in strings, with one character per byte. utf8.ts converts them to text.

/** Keeps the low byte of each character. */
export function toByteArray(bytes: string): Uint8Array<ArrayBuffer> {
  const array = new Uint8Array(bytes.length)
  for (let at = 0; at < bytes.length; at += 1) array[at] = bytes.charCodeAt(at)
  return array
}

/** Engines limit the number of arguments of a call. */
const MAX_ARGUMENTS = 8192

export function toByteString(array: Uint8Array): string {
  let bytes = ''
  for (let at = 0; at < array.length; at += MAX_ARGUMENTS)
    bytes += String.fromCharCode(...array.subarray(at, at + MAX_ARGUMENTS))
  return bytes
}

/** Decodes pairs of hexadecimal digits. */
export const decodeHex = (digits: string): string =>
  digits.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)))

/** Returns the two lowercase hexadecimal digits of a byte. */
export const formatHexByte = (byte: string): string =>
  byte.charCodeAt(0).toString(16).padStart(2, '0')

/** Encodes a non-negative integer as `length` little-endian bytes. */
export function encodeLittleEndian(value: number, length: number): string {
  let bytes = ''
  for (let rest = value; bytes.length < length; rest = Math.floor(rest / 256))
    bytes += String.fromCharCode(rest % 256)
  return bytes
}

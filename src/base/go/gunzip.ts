import { gunzipSync, strFromU8 } from 'fflate'

export type GunzipResult =
  | { readonly kind: 'decompressed'; readonly bytes: Uint8Array }
  /** `problem` is Go's error message, such as "gzip: invalid header". */
  | { readonly kind: 'corrupt'; readonly problem: string }

const HEADER_LENGTH = 10
const TRAILER_LENGTH = 8
const DEFLATE = 8

/**
 * Returns true if the data starts with the gzip magic number, even after being decoded as UTF-8.
 */
export function isGzip(text: string): boolean {
  return text.startsWith('\x1f\x8b') || text.startsWith('\x1f\ufffd')
}

/**
 * Decompresses gzip data, given as one character per byte.
 *
 * Source: Go, compress/gzip/gunzip.go, readHeader and Read, for the error messages.
 */
export function gunzip(compressed: string): GunzipResult {
  const bytes = Uint8Array.from(compressed, (char) => char.charCodeAt(0) & 0xff)
  if (bytes.length < HEADER_LENGTH) {
    return { kind: 'corrupt', problem: bytes.length === 0 ? 'EOF' : 'unexpected EOF' }
  }
  if (!isGzip(compressed) || bytes[2] !== DEFLATE) {
    return { kind: 'corrupt', problem: 'gzip: invalid header' }
  }
  try {
    const output = gunzipSync(bytes)
    if (readTrailerLength(bytes) === output.length) return { kind: 'decompressed', bytes: output }
    return { kind: 'corrupt', problem: 'unexpected EOF' }
  } catch {
    return { kind: 'corrupt', problem: 'unexpected EOF' }
  }
}

/** Converts bytes to a string with one character per byte. */
export function decodeLatin1(bytes: Uint8Array): string {
  return strFromU8(bytes, true)
}

/** Reads ISIZE from the gzip trailer: the uncompressed length modulo 2^32. */
function readTrailerLength(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  return view.getUint32(bytes.length - TRAILER_LENGTH / 2, true)
}

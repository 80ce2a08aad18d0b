import { Gunzip } from 'fflate'
import { throwIssue } from '../errors.ts'
import { formatMebibytes, MAX_DECOMPRESSED_BYTES } from '../limits.ts'
import { toByteArray } from '../text/bytes.ts'

export type GunzipResult =
  | { readonly kind: 'decompressed'; readonly bytes: Uint8Array }
  /** `problem` is Go's error message, such as "gzip: invalid header". */
  | { readonly kind: 'corrupt'; readonly problem: string }

const HEADER_LENGTH = 10
const TRAILER_LENGTH = 8
const DEFLATE = 8
/** Compressed bytes per check of the limit. They expand at most a thousandfold. */
const STRIDE = 4096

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
 * @throws {SimError} GZIP_TOO_LARGE.
 */
export function gunzip(compressed: string): GunzipResult {
  const bytes = toByteArray(compressed)
  if (bytes.length < HEADER_LENGTH) {
    return { kind: 'corrupt', problem: bytes.length === 0 ? 'EOF' : 'unexpected EOF' }
  }
  if (!isGzip(compressed) || bytes[2] !== DEFLATE) {
    return { kind: 'corrupt', problem: 'gzip: invalid header' }
  }
  const output = inflate(bytes)
  return output?.length === readTrailerLength(bytes)
    ? { kind: 'decompressed', bytes: output }
    : { kind: 'corrupt', problem: 'unexpected EOF' }
}

/** Returns undefined for corrupt data. The length in the trailer cannot be trusted to bound the output. */
function inflate(bytes: Uint8Array): Uint8Array | undefined {
  const chunks: Uint8Array[] = []
  let size = 0
  const stream = new Gunzip((chunk) => {
    chunks.push(chunk)
    size += chunk.length
  })
  try {
    for (let at = 0; at < bytes.length && size <= MAX_DECOMPRESSED_BYTES; at += STRIDE)
      stream.push(bytes.subarray(at, at + STRIDE), at + STRIDE >= bytes.length)
  } catch {
    return undefined
  }
  if (size > MAX_DECOMPRESSED_BYTES)
    throwIssue({
      code: 'GZIP_TOO_LARGE',
      message: `Gzip data in the user-data expands to more than the limit of ${formatMebibytes(MAX_DECOMPRESSED_BYTES)}.`,
      hint: 'Leave large files out of the user-data that you simulate.',
    })
  const output = new Uint8Array(size)
  for (const chunk of chunks.toReversed()) {
    size -= chunk.length
    output.set(chunk, size)
  }
  return output
}

/** Reads ISIZE from the gzip trailer: the uncompressed length modulo 2^32. */
function readTrailerLength(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  return view.getUint32(bytes.length - TRAILER_LENGTH / 2, true)
}

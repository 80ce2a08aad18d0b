import { decodeLatin1, gunzip } from './gunzip.ts'

export type DecodedContent =
  | { readonly kind: 'decoded'; readonly content: string }
  | { readonly kind: 'failed'; readonly problem: string }

const BASE64 = new Set(['b64', 'base64'])
const GZIP = new Set(['gz', 'gzip'])
const GZIP_IN_BASE64 = new Set(['gz+base64', 'gzip+base64', 'gz+b64', 'gzip+b64'])

/**
 * Decodes the content of a `write_files` entry to a string with one character per byte.
 *
 * Source: coreos-cloudinit 1.14, config/decode.go, DecodeContent.
 */
export function decodeContent(content: string, encoding: string): DecodedContent {
  if (encoding === '') return { kind: 'decoded', content }
  if (BASE64.has(encoding)) return decodeBase64(content)
  if (GZIP.has(encoding)) return decodeGzip(content)
  if (GZIP_IN_BASE64.has(encoding)) {
    const compressed = decodeBase64(content)
    return compressed.kind === 'failed' ? compressed : decodeGzip(compressed.content)
  }
  return { kind: 'failed', problem: `Unsupported encoding "${encoding}"` }
}

function decodeGzip(compressed: string): DecodedContent {
  const result = gunzip(compressed)
  if (result.kind === 'decompressed')
    return { kind: 'decoded', content: decodeLatin1(result.bytes) }
  return { kind: 'failed', problem: `Unable to decode gzip: "${result.problem}"` }
}

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'

/** Decodes Base64 to a string with one character per byte. Newlines are ignored. */
export function decodeBase64(text: string): DecodedContent {
  const errorOffset = findBase64ErrorOffset(text)
  if (errorOffset !== undefined) {
    const problem = `Unable to decode base64: "illegal base64 data at input byte ${errorOffset}"`
    return { kind: 'failed', problem }
  }
  let bits = 0
  let bitCount = 0
  let content = ''
  for (const digit of text.replace(/[\r\n=]/g, '')) {
    bits = ((bits << 6) | ALPHABET.indexOf(digit)) & 0xffff
    bitCount += 6
    if (bitCount < 8) continue
    bitCount -= 8
    content += String.fromCharCode((bits >> bitCount) & 0xff)
  }
  return { kind: 'decoded', content }
}

/** Matches Base64 digits followed by up to two padding characters (RFC 4648). */
const LAYOUT = /^([A-Za-z0-9+/\r\n]*)(=[\r\n]*)?(=[\r\n]*)?/

/** Returns the offset in Go's "illegal base64 data" error; undefined for valid Base64. */
function findBase64ErrorOffset(text: string): number | undefined {
  const [, body = '', first = '', second = ''] = LAYOUT.exec(text) ?? []
  const leftover = body.replace(/[\r\n]/g, '').length % 4
  if (body === text) return leftover === 0 ? undefined : text.length - leftover
  if (first === '' || leftover < 2) return body.length
  const end = body.length + first.length + (leftover === 2 ? second.length : 0)
  if (leftover === 2 && second === '') return end === text.length ? end : end - 1
  return end === text.length ? undefined : end
}

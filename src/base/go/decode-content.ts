import { gunzip, latin1Of } from './gunzip.ts'

export type DecodedContent =
  | { readonly kind: 'decoded'; readonly content: string }
  | { readonly kind: 'failed'; readonly problem: string }

const BASE64 = new Set(['b64', 'base64'])
const GZIP = new Set(['gz', 'gzip'])
const GZIP_IN_BASE64 = new Set(['gz+base64', 'gzip+base64', 'gz+b64', 'gzip+b64'])

/**
 * The content of a `write_files` entry after its encoding; bytes come as one character each.
 *
 * Source: coreos-cloudinit 1.14, config/decode.go, DecodeContent.
 */
export function decodeContent(content: string, encoding: string): DecodedContent {
  if (encoding === '') return { kind: 'decoded', content }
  if (BASE64.has(encoding)) return decodeBase64(content)
  if (GZIP.has(encoding)) return decodeGzip(content)
  if (GZIP_IN_BASE64.has(encoding)) {
    const packed = decodeBase64(content)
    return packed.kind === 'failed' ? packed : decodeGzip(packed.content)
  }
  return { kind: 'failed', problem: `Unsupported encoding "${encoding}"` }
}

function decodeGzip(packed: string): DecodedContent {
  const unpacked = gunzip(packed)
  if (unpacked.kind === 'unpacked') return { kind: 'decoded', content: latin1Of(unpacked.bytes) }
  return { kind: 'failed', problem: `Unable to decode gzip: "${unpacked.problem}"` }
}

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'

/** Bytes written in Base64, with one character each; line ends do not matter. */
export function decodeBase64(text: string): DecodedContent {
  const wrong = wrongPosition(text)
  if (wrong !== undefined) {
    const problem = `Unable to decode base64: "illegal base64 data at input byte ${wrong}"`
    return { kind: 'failed', problem }
  }
  let bits = 0
  let held = 0
  let content = ''
  for (const digit of text.replace(/[\r\n=]/g, '')) {
    bits = ((bits << 6) | ALPHABET.indexOf(digit)) & 0xffff
    held += 6
    if (held < 8) continue
    held -= 8
    content += String.fromCharCode((bits >> held) & 0xff)
  }
  return { kind: 'decoded', content }
}

/** Digits, then as much padding as a final group of two or three digits could have (RFC 4648). */
const LAYOUT = /^([A-Za-z0-9+/\r\n]*)(=[\r\n]*)?(=[\r\n]*)?/

/** The offset in Go's "illegal base64 data" error; undefined for valid Base64. */
function wrongPosition(text: string): number | undefined {
  const [, body = '', first = '', second = ''] = LAYOUT.exec(text) ?? []
  const leftover = body.replace(/[\r\n]/g, '').length % 4
  if (body === text) return leftover === 0 ? undefined : text.length - leftover
  if (first === '' || leftover < 2) return body.length
  const end = body.length + first.length + (leftover === 2 ? second.length : 0)
  if (leftover === 2 && second === '') return end === text.length ? end : end - 1
  return end === text.length ? undefined : end
}

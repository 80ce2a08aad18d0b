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

/**
 * Position of the first character that is out of place; undefined when there is none. A group of four that
 * the text leaves open is wrong where it would begin if there were no line ends.
 *
 * Source: Go, encoding/base64/base64.go, decodeQuantum.
 */
function wrongPosition(text: string): number | undefined {
  let digits = 0
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at)
    if (character === '\n' || character === '\r') continue
    if (character === '=') return wrongPadding(text, at, digits % 4)
    if (!ALPHABET.includes(character)) return at
    digits += 1
  }
  return digits % 4 === 0 ? undefined : text.length - (digits % 4)
}

/** What is wrong from the first `=` on, which stands behind so many digits of its group. */
function wrongPadding(text: string, start: number, digits: number): number | undefined {
  if (digits < 2) return start
  let end = nextPosition(text, start + 1)
  if (digits === 2) {
    if (end === text.length) return end
    if (text.charAt(end) !== '=') return end - 1
    end = nextPosition(text, end + 1)
  }
  return end < text.length ? end : undefined
}

/** The next character that is no line end; the length of the text when there is none. */
function nextPosition(text: string, from: number): number {
  let at = from
  while (text.charAt(at) === '\n' || text.charAt(at) === '\r') at += 1
  return at
}

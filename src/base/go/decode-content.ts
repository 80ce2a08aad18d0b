import { toByteString } from '../text/bytes.ts'
import { type DecodedContent, decodeBase64 } from './base64.ts'
import { gunzip } from './gunzip.ts'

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
  if (BASE64.has(encoding)) return decodeBase64Content(content)
  if (GZIP.has(encoding)) return decodeGzip(content)
  if (GZIP_IN_BASE64.has(encoding)) {
    const compressed = decodeBase64Content(content)
    return compressed.kind === 'failed' ? compressed : decodeGzip(compressed.content)
  }
  return { kind: 'failed', problem: `Unsupported encoding "${encoding}"` }
}

function decodeGzip(compressed: string): DecodedContent {
  const result = gunzip(compressed)
  if (result.kind === 'decompressed')
    return { kind: 'decoded', content: toByteString(result.bytes) }
  return { kind: 'failed', problem: `Unable to decode gzip: "${result.problem}"` }
}

function decodeBase64Content(text: string): DecodedContent {
  const result = decodeBase64(text)
  if (result.kind === 'decoded') return result
  return { kind: 'failed', problem: `Unable to decode base64: "${result.problem}"` }
}

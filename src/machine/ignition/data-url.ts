import { gzipSync } from 'fflate'
import { decodeBase64 } from '../../base/go/base64.ts'
import { type GunzipResult, gunzip } from '../../base/go/gunzip.ts'
import { decodeHex, toByteArray, toByteString } from '../../base/text/bytes.ts'
import { decodeUtf8Lossless, encodeUtf8 } from '../../base/text/utf8.ts'

export interface DataUrl {
  readonly url: string
  readonly compression: '' | 'gzip'
}

/**
 * Encodes text as a `data:` URL, using the shortest of percent-encoding, base64, and gzip with
 * base64.
 *
 * @param mayCompress - False if the text is already compressed or the spec version has no
 *   `compression` field.
 *
 * Departure: the compressed bytes differ from those of Go's gzip, and their length may differ
 * slightly.
 * Source: Butane 0.19.0, base/util/url.go, MakeDataURL.
 */
export function encodeDataUrl(text: string, mayCompress: boolean): DataUrl {
  const bytes = new TextEncoder().encode(text)
  const escaped = `,${encodeURIComponent(text)}`
  const base64 = `;base64,${toBase64(bytes)}`
  const plain = base64.length < escaped.length ? base64 : escaped
  if (mayCompress) {
    // Without `mtime`, the gzip header would contain the current time.
    const compressed = `;base64,${toBase64(gzipSync(bytes, { level: 9, mtime: 0 }))}`
    // The 4 accounts for the word "gzip" that is added to the config.
    if (compressed.length + 4 < plain.length)
      return { url: `data:${compressed}`, compression: 'gzip' }
  }
  return { url: `data:${plain}`, compression: '' }
}

const toBase64 = (bytes: Uint8Array): string => btoa(toByteString(bytes))

/**
 * Decodes and decompresses a `data:` URL. Returns undefined for other schemes and for invalid data.
 *
 * @param compression - Ignition's `compression` field: "gzip" or empty.
 */
export function decodeDataUrl(url: string, compression: string): string | undefined {
  const data = readDataUrl(url, compression)
  return data?.kind === 'decompressed' ? decodeUtf8Lossless(data.bytes) : undefined
}

/** Like `decodeDataUrl`, but returns the bytes, or the error of gzip. */
export function readDataUrl(url: string, compression: string): GunzipResult | undefined {
  const match = /^data:[^,]*?(;base64)?,(.*)$/s.exec(url)
  if (match === null) return undefined
  const [, isBase64, data = ''] = match
  let characters: string
  try {
    characters = isBase64 === undefined ? percentDecode(data) : atob(data)
  } catch {
    return undefined
  }
  if (compression === 'gzip') return gunzip(characters)
  return { kind: 'decompressed', bytes: toByteArray(characters) }
}

/** Percent-decodes to a string with one character per byte. */
const percentDecode = (data: string): string =>
  encodeUtf8(data).replace(/%([\da-f]{2})/gi, (_, hex) => decodeHex(hex))

/**
 * Returns Ignition's error for an invalid `data:` URL, or undefined.
 *
 * Departure: a comma or semicolon inside a quoted parameter ends that parameter.
 * See `unsupported-configs` in docs/fidelity.md.
 * Source: vincent-petithory/dataurl, lex.go and dataurl.go, as used by Ignition 2.17.
 */
export function validateDataUrl(url: string): string | undefined {
  const match = /^data:([^,]*)(,?)(.*)$/s.exec(url)
  if (match === null) return 'missing data prefix'
  const [, head = '', comma = '', data = ''] = match
  const [media = '', ...parameters] = head.split(';')
  const isEnd = comma === ''
  return (
    validateMediaType(media, isEnd && parameters.length === 0) ??
    validateParameters(parameters, isEnd) ??
    (parameters.at(-1) === 'base64' ? validateBase64Data(data) : validateEscapedData(data))
  )
}

const NON_TOKEN_CHARACTER = /[^\w!#$%&^.+-]/

function validateMediaType(media: string, isEnd: boolean): string | undefined {
  if (media === '') return isEnd ? 'missing comma before data' : undefined
  const [, type = '', slash = '', subtype = ''] = /^([^/]*)(\/?)(.*)$/s.exec(media) ?? []
  if (type === '' || NON_TOKEN_CHARACTER.test(type.charAt(0)))
    return 'invalid character after data prefix'
  if (NON_TOKEN_CHARACTER.test(type)) return 'invalid character for media type'
  if (slash === '') return isEnd ? 'missing media type slash' : 'invalid character for media type'
  if (NON_TOKEN_CHARACTER.test(subtype)) return 'invalid character for media subtype'
  return isEnd ? 'incomplete media type' : undefined
}

function validateParameters(parameters: readonly string[], isEnd: boolean): string | undefined {
  for (const [position, parameter] of parameters.entries()) {
    const isLast = position === parameters.length - 1
    const [name = '', value] = parameter.split('=')
    if (name === '' || (isLast && isEnd)) return 'unterminated parameter sequence'
    if (value === '') return 'invalid character for parameter value'
    if (value !== undefined) continue
    if (!isLast) return 'invalid character for parameter attribute'
    if (name !== 'base64') return `expected base64, got ${name}`
  }
  return undefined
}

const BAD_CHARACTER = 'invalid data character'

function validateBase64Data(data: string): string | undefined {
  if (/[^A-Za-z0-9+/=]/.test(data)) return BAD_CHARACTER
  const decoded = decodeBase64(data)
  return decoded.kind === 'failed' ? decoded.problem : undefined
}

function validateEscapedData(data: string): string | undefined {
  if (/[^!$-;=?-Z_a-z~]/.test(data)) return BAD_CHARACTER
  const wrong = /%(?![\dA-Fa-f]{2})/.exec(data)
  if (wrong === null) return undefined
  return /^%[\dA-Fa-f]?$/.test(data.slice(wrong.index))
    ? 'rfc2396: unexpected end of unescape sequence'
    : 'rfc2396: invalid char 0x25 in unescape sequence'
}

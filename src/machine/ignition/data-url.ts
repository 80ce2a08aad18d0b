import { gzipSync } from 'fflate'
import { decodeBase64 } from '../../base/go/decode-content.ts'
import { gunzip } from '../../base/go/gunzip.ts'
import { textOfBytes } from '../../base/text/utf8.ts'

/** A text inside a URL. */
export interface DataUrl {
  readonly url: string
  readonly compression: '' | 'gzip'
}

/**
 * A text as a `data:` URL, the shortest of three: percent-encoded, in base64, or packed and in base64.
 *
 * Departure: the packed bytes are not those of Go's compressor, and may be a few more or less.
 *
 * @param mayPack False when the text is packed already, or the format has no word for it.
 *
 * Source: Butane 0.19.0, base/util/url.go, MakeDataURL.
 */
export function dataUrl(text: string, mayPack: boolean): DataUrl {
  const bytes = new TextEncoder().encode(text)
  const escaped = `,${encodeURIComponent(text)}`
  const base64 = `;base64,${toBase64(bytes)}`
  const plain = base64.length < escaped.length ? base64 : escaped
  if (mayPack) {
    // Without a time of its own the header would hold the current one.
    const packed = `;base64,${toBase64(gzipSync(bytes, { level: 9, mtime: 0 }))}`
    // The word "gzip" in the document counts, too.
    if (packed.length + 4 < plain.length) return { url: `data:${packed}`, compression: 'gzip' }
  }
  return { url: `data:${plain}`, compression: '' }
}

function toBase64(bytes: Uint8Array): string {
  let characters = ''
  for (const byte of bytes) characters += String.fromCharCode(byte)
  return btoa(characters)
}

/**
 * The text of a `data:` URL, unpacked; undefined for other URLs and for what cannot be decoded.
 *
 * @param compression As Ignition names it: "gzip", or empty.
 */
export function textOfDataUrl(url: string, compression: string): string | undefined {
  const match = /^data:[^,]*?(;base64)?,(.*)$/s.exec(url)
  if (match === null) return undefined
  const [, isBase64, data = ''] = match
  try {
    const characters = isBase64 === undefined ? unescaped(data) : atob(data)
    if (compression === 'gzip') {
      const unpacked = gunzip(characters)
      return unpacked.kind === 'unpacked' ? textOfBytes(unpacked.bytes) : undefined
    }
    return textOfBytes(Uint8Array.from(characters, (character) => character.charCodeAt(0)))
  } catch {
    return undefined
  }
}

/** Bytes with one character each. */
function unescaped(data: string): string {
  const bytes = new TextEncoder().encode(decodeURIComponent(data))
  let characters = ''
  for (const byte of bytes) characters += String.fromCharCode(byte)
  return characters
}

/**
 * Why Ignition refuses a `data:` URL; undefined when it takes it.
 *
 * Departure: a comma or semicolon within a quoted parameter is taken for its end.
 *
 * Source: vincent-petithory/dataurl, lex.go and dataurl.go, as used by Ignition 2.17.
 */
export function dataUrlProblem(url: string): string | undefined {
  const match = /^data:([^,]*)(,?)(.*)$/s.exec(url)
  if (match === null) return 'missing data prefix'
  const [, head = '', comma = '', data = ''] = match
  const [media = '', ...parameters] = head.split(';')
  const isEnd = comma === ''
  return (
    mediaProblem(media, isEnd && parameters.length === 0) ??
    parametersProblem(parameters, isEnd) ??
    (parameters.at(-1) === 'base64' ? base64Problem(data) : textProblem(data))
  )
}

const NO_TOKEN = /[^\w!#$%&^.+-]/

function mediaProblem(media: string, isEnd: boolean): string | undefined {
  if (media === '') return isEnd ? 'missing comma before data' : undefined
  const [, type = '', slash = '', subtype = ''] = /^([^/]*)(\/?)(.*)$/s.exec(media) ?? []
  if (type === '' || NO_TOKEN.test(type.charAt(0))) return 'invalid character after data prefix'
  if (NO_TOKEN.test(type)) return 'invalid character for media type'
  if (slash === '') return isEnd ? 'missing media type slash' : 'invalid character for media type'
  if (NO_TOKEN.test(subtype)) return 'invalid character for media subtype'
  return isEnd ? 'incomplete media type' : undefined
}

function parametersProblem(parameters: readonly string[], isEnd: boolean): string | undefined {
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

function base64Problem(data: string): string | undefined {
  if (/[^A-Za-z0-9+/=]/.test(data)) return BAD_CHARACTER
  const decoded = decodeBase64(data)
  return decoded.kind === 'failed' ? /illegal[^"]*/.exec(decoded.problem)?.[0] : undefined
}

function textProblem(data: string): string | undefined {
  if (/[^!$-;=?-Z_a-z~]/.test(data)) return BAD_CHARACTER
  const wrong = /%(?![\dA-Fa-f]{2})/.exec(data)
  if (wrong === null) return undefined
  return /^%[\dA-Fa-f]?$/.test(data.slice(wrong.index))
    ? 'rfc2396: unexpected end of unescape sequence'
    : 'rfc2396: invalid char 0x25 in unescape sequence'
}

import { toByteArray, toByteString } from './bytes.ts'

/**
 * An invalid byte maps to a lone surrogate, which valid text never contains: 0xe9 becomes U+DCE9.
 */
const SURROGATE_ESCAPE_BASE = 0xdc00

const TRAILING_COUNTS: readonly (readonly [lead: number, count: number])[] = [
  [0xf0, 3],
  [0xe0, 2],
  [0xc2, 1],
]

/**
 * Decodes UTF-8 losslessly, like Python's `surrogateescape`: each invalid byte becomes a lone
 * surrogate, so that errors can report its value. A byte order mark is kept.
 */
export function decodeUtf8Lossless(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  const text = decoder.decode(bytes)
  if (!text.includes('\ufffd')) return text
  let decoded = ''
  for (let at = 0; at < bytes.length; ) {
    const lead = bytes[at] ?? 0
    const trailing = TRAILING_COUNTS.find(([minLead]) => lead >= minLead)?.[1] ?? 0
    const character = decoder.decode(bytes.subarray(at, at + 1 + trailing))
    const isValid =
      [...character].length === 1 && (character !== '\ufffd' || isReplacement(bytes, at))
    decoded += isValid ? character : String.fromCharCode(SURROGATE_ESCAPE_BASE + lead)
    at += isValid ? 1 + trailing : 1
  }
  return decoded
}

/** Returns true if the bytes at `at` are a literal U+FFFD. */
function isReplacement(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 0xef && bytes[at + 1] === 0xbf && bytes[at + 2] === 0xbd
}

/**
 * Returns the invalid byte that `decodeUtf8Lossless` escaped at an offset; undefined for an
 * ordinary character.
 */
export function escapedByteAt(text: string, at: number): number | undefined {
  const unit = text.charCodeAt(at)
  if (unit < SURROGATE_ESCAPE_BASE + 0x80 || unit > SURROGATE_ESCAPE_BASE + 0xff) return undefined
  const before = text.charCodeAt(at - 1)
  return before >= 0xd800 && before < 0xdc00 ? undefined : unit - SURROGATE_ESCAPE_BASE
}

/** Encodes text as UTF-8, with one character per byte. A lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): string {
  return /[\x80-\uffff]/.test(text) ? toByteString(new TextEncoder().encode(text)) : text
}

/** Decodes UTF-8 that has one character per byte. An invalid sequence becomes U+FFFD. */
export function decodeUtf8(bytes: string): string {
  if (!/[\x80-\uffff]/.test(bytes)) return bytes
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  return decoder.decode(toByteArray(bytes))
}

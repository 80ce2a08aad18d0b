/** Where the stand-ins for single bytes begin: byte 0xe9 becomes U+DCE9, which no text holds by itself. */
const STAND_IN = 0xdc00

const TRAILING_COUNTS: readonly (readonly [lead: number, count: number])[] = [
  [0xf0, 3],
  [0xe0, 2],
  [0xc2, 1],
]

/**
 * Bytes as text in UTF-8. A byte that belongs to no character stays apart as a lone surrogate, so that
 * whoever reads the text can still tell which byte it was; a byte order mark stays, too.
 */
export function textOfBytes(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  const text = decoder.decode(bytes)
  if (!text.includes('\ufffd')) return text
  let kept = ''
  for (let at = 0; at < bytes.length; ) {
    const lead = bytes[at] ?? 0
    const more = TRAILING_COUNTS.find(([least]) => lead >= least)?.[1] ?? 0
    const character = decoder.decode(bytes.subarray(at, at + 1 + more))
    const isWhole =
      [...character].length === 1 && (character !== '\ufffd' || isReplacement(bytes, at))
    kept += isWhole ? character : String.fromCharCode(STAND_IN + lead)
    at += isWhole ? 1 + more : 1
  }
  return kept
}

/** U+FFFD itself, written in the file. */
function isReplacement(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 0xef && bytes[at + 1] === 0xbf && bytes[at + 2] === 0xbd
}

/** The byte that a character of `textOfBytes` stands for; undefined when it is a character like any other. */
export function loneByte(text: string, at: number): number | undefined {
  const unit = text.charCodeAt(at)
  if (unit < STAND_IN + 0x80 || unit > STAND_IN + 0xff) return undefined
  const before = text.charCodeAt(at - 1)
  return before >= 0xd800 && before < 0xdc00 ? undefined : unit - STAND_IN
}

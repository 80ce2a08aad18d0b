/** The decoded bytes, or the offset that Go reports as corrupt. */
export type Base64Result =
  | { readonly kind: 'bytes'; readonly bytes: string }
  | { readonly kind: 'corrupt'; readonly position: number }

const VALID_BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/

/** Decodes padded base64, ignoring newlines. */
export function decodePaddedBase64(text: string): Base64Result {
  if (VALID_BASE64.test(text)) return { kind: 'bytes', bytes: text === '' ? '' : atob(text) }
  const position = corruptPosition(text)
  if (position !== undefined) return { kind: 'corrupt', position }
  return { kind: 'bytes', bytes: atob(text.replace(/[\r\n]/g, '')) }
}

const isNewline = (text: string, offset: number): boolean =>
  text[offset] === '\n' || text[offset] === '\r'

/** Source: Go 1.19, encoding/base64/base64.go, decodeQuantum. */
function corruptPosition(text: string): number | undefined {
  let offset = 0
  // Number of characters read in the current group of four.
  let read = 0
  while (offset < text.length) {
    const character = text.charAt(offset)
    offset += 1
    if (/[A-Za-z0-9+/]/.test(character)) {
      read = (read + 1) % 4
      continue
    }
    if (isNewline(character, 0)) continue
    return character === '=' ? corruptPadding(text, offset, read) : offset - 1
  }
  return read === 0 ? undefined : offset - read
}

function corruptPadding(text: string, start: number, read: number): number | undefined {
  let offset = start
  if (read < 2) return offset - 1
  const skipNewlines = () => {
    while (isNewline(text, offset)) offset += 1
  }
  if (read === 2) {
    skipNewlines()
    if (offset === text.length) return offset
    if (text[offset] !== '=') return offset - 1
    offset += 1
  }
  skipNewlines()
  return offset < text.length ? offset : undefined
}

/** Reading of base64, or the position that Go complains about. */
export type Base64Reading =
  | { readonly kind: 'bytes'; readonly bytes: string }
  | { readonly kind: 'corrupt'; readonly position: number }

const WHOLE = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/

/** Reads base64 with its padding, line ends within it passed over. */
export function readBase64(text: string): Base64Reading {
  if (WHOLE.test(text)) return { kind: 'bytes', bytes: text === '' ? '' : atob(text) }
  const position = corruptPosition(text)
  if (position !== undefined) return { kind: 'corrupt', position }
  return { kind: 'bytes', bytes: atob(text.replace(/[\r\n]/g, '')) }
}

const isLineEnd = (text: string, place: number): boolean =>
  text[place] === '\n' || text[place] === '\r'

/** Source: Go 1.19, encoding/base64/base64.go, decodeQuantum. */
function corruptPosition(text: string): number | undefined {
  let place = 0
  // Characters of the present group of four.
  let read = 0
  while (place < text.length) {
    const character = text.charAt(place)
    place += 1
    if (/[A-Za-z0-9+/]/.test(character)) {
      read = (read + 1) % 4
      continue
    }
    if (isLineEnd(character, 0)) continue
    return character === '=' ? corruptPadding(text, place, read) : place - 1
  }
  return read === 0 ? undefined : place - read
}

function corruptPadding(text: string, behind: number, read: number): number | undefined {
  let place = behind
  if (read < 2) return place - 1
  const skipLineEnds = () => {
    while (isLineEnd(text, place)) place += 1
  }
  if (read === 2) {
    skipLineEnds()
    if (place === text.length) return place
    if (text[place] !== '=') return place - 1
    place += 1
  }
  skipLineEnds()
  return place < text.length ? place : undefined
}

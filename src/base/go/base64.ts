/** `content` has one character per byte. `problem` is the error message of the Go program. */
export type DecodedContent =
  | { readonly kind: 'decoded'; readonly content: string }
  | { readonly kind: 'failed'; readonly problem: string }

/**
 * Decodes padded Base64. Newlines are ignored.
 *
 * Source: Go 1.19, encoding/base64/base64.go, decodeQuantum.
 */
export function decodeBase64(text: string): DecodedContent {
  const offset = findBase64ErrorOffset(text)
  return offset === undefined
    ? { kind: 'decoded', content: atob(text) }
    : { kind: 'failed', problem: `illegal base64 data at input byte ${offset}` }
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

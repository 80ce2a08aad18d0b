import { goQuote } from '../../../../src/base/go/quote.ts'

/** Encodes text as a UTF-8 byte string (one character per byte). */
export function toByteString(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1')
}

/** Quotes a byte string like Go's `%q`: valid UTF-8 as text, other bytes as `\xNN`. */
export function quoteBytes(bytes: string): string {
  let quoted = ''
  let text = ''
  for (let position = 0; position < bytes.length; ) {
    const length = validLength(bytes, position)
    if (length === 0) {
      const code = bytes.charCodeAt(position).toString(16).padStart(2, '0')
      quoted += `${goQuote(text).slice(1, -1)}\\x${code}`
      text = ''
    } else {
      text += Buffer.from(bytes.slice(position, position + length), 'latin1').toString('utf8')
    }
    position += Math.max(1, length)
  }
  return `"${quoted}${goQuote(text).slice(1, -1)}"`
}

/** Returns the byte length of the UTF-8 character at a position, or 0 if it is invalid. */
function validLength(bytes: string, position: number): number {
  for (let length = 1; length <= 4; length += 1) {
    const slice = Buffer.from(bytes.slice(position, position + length), 'latin1')
    if (slice.length === length && Buffer.from(slice.toString('utf8'), 'utf8').equals(slice)) {
      return length
    }
  }
  return 0
}

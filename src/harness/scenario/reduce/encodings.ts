// Changes the text inside an encoding. Data that cannot be decoded is replaced by data that fails alike.

import { gzipSync } from 'fflate'
import { decodeBase64 } from '../../../base/go/base64.ts'
import { gunzip } from '../../../base/go/gunzip.ts'
import { formatHexByte, toByteArray, toByteString } from '../../../base/text/bytes.ts'
import { decodeDataUrl, validateDataUrl } from '../../../machine/ignition/data-url.ts'
import { decodeDocument, encodeDocument } from '../serialize/companion-files.ts'

/** Returns its argument if there is nothing to change. */
export type Change = (text: string) => string

const through = (data: string, decoded: string, change: Change, encode: Change): string => {
  const changed = change(decoded)
  return changed === decoded ? data : encode(changed)
}

/** Keeps the offset of each invalid character. */
const blank = (data: string): string =>
  data.replace(/%[\da-f]{2}|[a-z\d]/gi, (part) => 'X'.repeat(part.length))

/** The result takes and returns one character per byte. */
export const inUtf8 =
  (change: Change): Change =>
  (bytes) =>
    through(bytes, decodeDocument(bytes), change, encodeDocument)

export const inBase64 =
  (change: Change): Change =>
  (data) => {
    const decoded = decodeBase64(data)
    return decoded.kind === 'failed' ? blank(data) : through(data, decoded.content, change, btoa)
  }

const GZIP_HEADER_LENGTH = 10

export const inGzip =
  (change: Change): Change =>
  (data) => {
    const result = gunzip(data)
    if (result.kind !== 'decompressed') return blank(data.slice(0, GZIP_HEADER_LENGTH))
    return through(data, toByteString(result.bytes), change, (bytes) =>
      toByteString(gzipSync(toByteArray(bytes), { mtime: 0 })),
    )
  }

export const inDataUrl =
  (change: Change): Change =>
  (url) => {
    const head = url.slice(0, url.indexOf(',') + 1) || 'data:'
    const data = url.slice(head.length)
    if (validateDataUrl(url) !== undefined) return head + blank(data)
    if (head.endsWith(';base64,')) return head + inBase64(change)(data)
    const toEscape = (byte: string) => `%${formatHexByte(byte)}`
    const bytes = encodeDocument(decodeDataUrl(url, '') ?? '')
    return head + through(data, bytes, change, (text) => text.replace(/[^\w.-]/g, toEscape))
  }

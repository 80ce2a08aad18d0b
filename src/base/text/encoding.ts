// Files as editors and shells save them.

import { throwIssue } from '../errors.ts'

/**
 * Recognizes UTF-16 that was decoded as UTF-8: by its byte order mark, which is two invalid bytes,
 * or by the NUL in each ASCII character.
 */
export const isUtf16 = (text: string): boolean =>
  /^([\udcfe\udcff\ufffd]{2}[^\0]?\0|\0?[^\0]\0[^\0]\0[^\0])/.test(text.slice(0, 6))

export const UTF16_ISSUE = {
  code: 'TEXT_BINARY',
  message: 'The file is encoded in UTF-16, but must be UTF-8.',
  hint: 'Save it as UTF-8. In Windows PowerShell, `>` writes UTF-16.',
}

const DECODER = new TextDecoder()

/**
 * Decodes UTF-8, and drops a byte order mark. User-data must not be read this way, since a real
 * machine sees the mark.
 * @throws {SimError} TEXT_BINARY.
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const text = DECODER.decode(bytes)
  return isUtf16(text) ? throwIssue({ ...UTF16_ISSUE, file }) : text
}

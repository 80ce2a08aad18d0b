/** As the end of a range: all keys from its beginning on. */
export const TO_THE_END = '\0'

/** Keys from one on; without an end this one key. */
export interface KeyRange {
  readonly key: string
  /** Empty: one key. A zero byte: no end. Else the first key behind the range. */
  readonly rangeEnd: string
}

/** Whether a key lies in a range. */
export function isInRange({ key: from, rangeEnd }: KeyRange, key: string): boolean {
  if (rangeEnd === '') return key === from
  return key >= from && (rangeEnd === TO_THE_END || key < rangeEnd)
}

/** The range of all keys that begin with some bytes; all keys when there are none. */
export function prefixRange(prefix: string): KeyRange {
  let length = prefix.length
  // A last byte of 255 has no successor: the one before it counts up.
  while (length > 0 && prefix.charCodeAt(length - 1) >= 0xff) length -= 1
  if (length === 0) return { key: prefix === '' ? '\0' : prefix, rangeEnd: TO_THE_END }
  const next = String.fromCharCode(prefix.charCodeAt(length - 1) + 1)
  return { key: prefix, rangeEnd: prefix.slice(0, length - 1) + next }
}

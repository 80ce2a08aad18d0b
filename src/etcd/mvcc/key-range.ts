/** The `rangeEnd` that selects all keys greater than or equal to `key`. */
export const OPEN_RANGE_END = '\0'

/** The half-open interval [key, rangeEnd), or a single key. */
export interface KeyRange {
  readonly key: string
  /** Exclusive upper bound. Empty selects only `key`; a zero byte means no upper bound. */
  readonly rangeEnd: string
}

export function isInRange({ key: from, rangeEnd }: KeyRange, key: string): boolean {
  if (rangeEnd === '') return key === from
  return key >= from && (rangeEnd === OPEN_RANGE_END || key < rangeEnd)
}

/** Returns the range of all keys with the given prefix. An empty prefix selects all keys. */
export function prefixRange(prefix: string): KeyRange {
  let length = prefix.length
  // A trailing 0xff cannot be incremented, so carry into the previous byte.
  while (length > 0 && prefix.charCodeAt(length - 1) >= 0xff) length -= 1
  if (length === 0) return { key: prefix === '' ? '\0' : prefix, rangeEnd: OPEN_RANGE_END }
  const next = String.fromCharCode(prefix.charCodeAt(length - 1) + 1)
  return { key: prefix, rangeEnd: prefix.slice(0, length - 1) + next }
}

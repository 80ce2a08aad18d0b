/** Returns a zero-extended copy of twice the length. The array must not be empty. */
export function growArray(words: Int32Array): Int32Array<ArrayBuffer> {
  const copy = new Int32Array(words.length * 2)
  copy.set(words)
  return copy
}

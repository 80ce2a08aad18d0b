/** Compares two values without cycles by their contents. The order of the items of a Map or a Set matters. */
export function isDeepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (isCollection(a) || isCollection(b))
    return isCollection(a) && isCollection(b) && isDeepEqual([...a], [...b])
  const fields = Object.entries(a)
  if (fields.length !== Object.keys(b).length) return false
  return fields.every(([name, value]) => isDeepEqual(value, b[name as never]))
}

const isCollection = (value: object) => value instanceof Map || value instanceof Set

import { AppendOnlyList } from '../../src/base/append-only-list.ts'

/** Returns the objects reachable from both roots. Does not look inside functions. */
export function sharedBetween(a: object, b: object): readonly object[] {
  const ofA = reachable(a)
  return [...reachable(b)].filter((object) => ofA.has(object))
}

/**
 * Makes any later mutation of these objects throw.
 *
 * @throws {Error} For a typed array, which cannot be frozen.
 */
export function freezeAll(objects: ReadonlySet<object>): void {
  for (const object of objects) {
    if (ArrayBuffer.isView(object)) throw new Error('A typed array is shared.')
    if (object instanceof Map || object instanceof Set) forbidChanges(object)
    else Object.freeze(object)
  }
}

function forbidChanges(collection: object): void {
  for (const method of ['set', 'add', 'delete', 'clear']) {
    Object.defineProperty(collection, method, {
      configurable: true,
      value: () => {
        throw new Error(`A shared collection is changed by ${method}.`)
      },
    })
  }
}

/**
 * The stream-name table is shared by all clones of a PRNG. That is safe: it is append-only, and the
 * number assigned to a name does not affect the values drawn.
 */
const isStreamNames = (object: object): boolean => 'seedLeft' in object && 'names' in object

function reachable(root: object): Set<object> {
  const seen = new Set<object>()
  const stack: unknown[] = [root]
  while (stack.length > 0) {
    const value = stack.pop()
    if (typeof value !== 'object' || value === null || seen.has(value)) continue
    if (isStreamNames(value)) continue
    seen.add(value)
    if (ArrayBuffer.isView(value)) continue
    // Clones share the append-only backing array, so only its items must be immutable.
    if (value instanceof AppendOnlyList)
      stack.push(...value.slice(value.next - value.length, value.next))
    else if (value instanceof Map) stack.push(...value.keys(), ...value.values())
    else if (value instanceof Set) stack.push(...value)
    else stack.push(...Object.values(value))
  }
  return seen
}

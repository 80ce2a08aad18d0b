// Caches for pure functions. They are shared by all simulations in a process, so a memoized function
// must depend only on its argument, and callers must not modify its result.

/**
 * Caches the most recent call. Cheaper than `memoize` for an argument that rarely changes. Objects
 * are compared by identity.
 */
export function memoizeLast<Input, Result>(
  compute: (input: Input) => Result,
): (input: Input) => Result {
  let last: { readonly input: Input; readonly result: Result } | undefined
  return (input) => {
    if (last === undefined || last.input !== input) last = { input, result: compute(input) }
    return last.result
  }
}

/** Computes a value when it is first needed. */
export function once<T>(compute: () => T): () => T {
  let value: T | undefined
  return () => (value ??= compute())
}

interface MemoizeOptions<Input> {
  /** The cache is emptied when it would exceed this size. Default: 64. */
  readonly maxEntries?: number
  /** Returns the cache key. Default: the argument itself, so objects are compared by identity. */
  readonly key?: (input: Input) => unknown
}

/** Caches recent calls. A result of `undefined` is not cached. */
export function memoize<Input, Result>(
  compute: (input: Input) => Result,
  { maxEntries = 64, key = (input) => input }: MemoizeOptions<Input> = {},
): (input: Input) => Result {
  const cache = new Map<unknown, Result>()
  return (input) => {
    const cacheKey = key(input)
    const cached = cache.get(cacheKey)
    if (cached !== undefined) return cached
    const result = compute(input)
    if (cache.size >= maxEntries) cache.clear()
    cache.set(cacheKey, result)
    return result
  }
}

/** Up to so many new keys are put into their places one by one. */
const MAX_PLACED = 4

/** Keys in byte order. New ones wait until a range is read: a loop that only writes need not sort. */
export interface KeyOrder {
  sorted: string[]
  fresh: string[]
}

/** No keys. */
export function createOrder(): KeyOrder {
  return { sorted: [], fresh: [] }
}

/** A copy that goes its own way. */
export function cloneOrder({ sorted, fresh }: KeyOrder): KeyOrder {
  return { sorted: [...sorted], fresh: [...fresh] }
}

/** Takes in a key that is not there yet. */
export function noteKey(order: KeyOrder, key: string): void {
  order.fresh.push(key)
}

/** Takes keys out. */
export function forgetKeys(order: KeyOrder, keys: ReadonlySet<string>): void {
  if (keys.size === 0) return
  order.sorted = sortedKeys(order).filter((key) => !keys.has(key))
}

/** All keys in byte order. */
export function sortedKeys(order: KeyOrder): string[] {
  const { sorted, fresh } = order
  if (fresh.length === 0) return sorted
  order.fresh = []
  if (fresh.length > MAX_PLACED) {
    for (const key of fresh) sorted.push(key)
    // Without a function texts are compared by their units, which are bytes here.
    sorted.sort()
  } else for (const key of fresh) sorted.splice(placeOf(sorted, key), 0, key)
  return sorted
}

/** Position of the first key that is not before the given one. */
export function placeOf(sorted: readonly string[], key: string): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((sorted[middle] ?? '') < key) low = middle + 1
    else high = middle
  }
  return low
}

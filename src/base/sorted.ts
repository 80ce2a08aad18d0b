// Sorting and searching.

/** Orders strings by their UTF-16 code units. For byte strings, this is the order that Go uses. */
export const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/**
 * Returns the number of items for which `isBefore` holds, by binary search. Those items must come
 * first in the list, so the result is also the index of the first other item.
 */
export function partitionPoint<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(items[middle] as T)) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the entry of a history, oldest first, that was current at a time. */
export const findCurrentAt = <T extends { readonly since: number }>(
  history: readonly T[],
  time: number,
) => history.findLast(({ since }) => since <= time)

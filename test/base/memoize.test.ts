import { expect, test, vi } from 'vitest'
import { memoize, memoizeLast } from '../../src/base/memoize.ts'

test('memoizeLast recomputes only when the argument changes', () => {
  const compute = vi.fn((text: string) => text.length)

  const lengths = ['', '', 'one', 'one', 'three', 'one'].map(memoizeLast(compute))

  expect(lengths).toEqual([0, 0, 3, 3, 5, 3])
  expect(compute.mock.calls.flat()).toEqual(['', 'one', 'three', 'one'])
})

test('memoize caches alternating arguments, up to maxEntries', () => {
  const compute = vi.fn((value: number) => value * 2)

  const doubles = [1, 2, 1, 2, 3, 1].map(memoize(compute, { maxEntries: 2 }))

  expect(doubles).toEqual([2, 4, 2, 4, 6, 2])
  expect(compute.mock.calls.flat()).toEqual([1, 2, 3, 1])
})

test('memoize compares objects by identity unless it has a key function', () => {
  const first = [1, 2]
  const lists = [first, first, [1, 2]]
  const byIdentity = vi.fn((list: number[]) => list.length)
  const byKey = vi.fn((list: number[]) => list.length)

  lists.forEach(memoize(byIdentity))
  lists.forEach(memoize(byKey, { key: (list) => list.join() }))

  expect(byIdentity).toHaveBeenCalledTimes(2)
  expect(byKey).toHaveBeenCalledTimes(1)
})

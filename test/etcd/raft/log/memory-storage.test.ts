import { describe, expect, test } from 'vitest'
import { AssertionError } from '../../../../src/base/assert.ts'
import { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import { COMPACTED, UNAVAILABLE } from '../../../../src/etcd/raft/log/storage.ts'
import { confStateOf } from '../member.ts'
import { entriesOf } from '../single-node.ts'

const VOTERS = confStateOf([1, 2, 3])

/** Returns storage compacted at index 3 (term 3), with entries 4, 5 and 6 of terms 4, 5 and 6. */
function createTestStorage(): MemoryStorage {
  const created = new MemoryStorage()
  created.append(entriesOf(1, [1, 2, 3, 4, 5, 6]))
  created.compact(3)
  return created
}

function terms(store: MemoryStorage): number[] {
  const { firstIndex, lastIndex } = store
  const entries = store.entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY)
  return entries.map(({ term }) => term)
}

// Source: storage.go.
describe('MemoryStorage', () => {
  test('returns the terms of its entries and of the last compacted entry', () => {
    const store = createTestStorage()

    expect([2, 3, 4, 6, 7].map((index) => store.term(index))).toEqual([
      COMPACTED,
      3,
      4,
      6,
      UNAVAILABLE,
    ])
  })

  test.each([
    ['after the last index', 7, [7], [4, 5, 6, 7]],
    ['that replace the tail', 5, [9, 9], [4, 9, 9]],
    ['of which some are compacted', 2, [2, 3, 8], [8]],
    ['that are all compacted', 1, [1, 2, 3], [4, 5, 6]],
    ['from an empty list', 5, [], [4, 5, 6]],
  ])('appends entries %s', (_, first, added, expected) => {
    const store = createTestStorage()
    store.append(entriesOf(first, added))

    expect(terms(store)).toEqual(expected)
  })

  test('fails an assertion on an append that leaves a gap', () => {
    expect(() => createTestStorage().append(entriesOf(8, [8]))).toThrow(AssertionError)
  })

  test('returns at least one entry regardless of the size limit', () => {
    const store = createTestStorage()

    expect(store.entries(4, 7, 0)).toEqual(entriesOf(4, [4]))
  })

  test('rejects compacting an already compacted index, and fails an assertion past the last index', () => {
    const store = createTestStorage()

    expect([store.compact(3), store.compact(5)]).toEqual(['compacted', undefined])
    expect([store.firstIndex, store.term(5), terms(store)]).toEqual([6, 5, [6]])
    expect(() => store.compact(7)).toThrow(AssertionError)
  })

  test('creates only snapshots newer than the current one, and keeps its entries', () => {
    const store = createTestStorage()
    const created = store.createSnapshot(5, VOTERS, 'five')

    expect(created).toEqual({ index: 5, term: 5, confState: VOTERS, data: 'five' })
    expect(store.createSnapshot(5, undefined, 'again')).toBe('snapshot-out-of-date')
    expect(store.createSnapshot(6, undefined, 'six')).toMatchObject({ confState: VOTERS })
    expect(() => store.createSnapshot(7, undefined, '')).toThrow(AssertionError)
    expect(terms(store)).toEqual([4, 5, 6])
  })

  test('discards its log when applying a snapshot, and rejects an older snapshot', () => {
    const store = createTestStorage()
    const snapshot = { index: 9, term: 7, confState: VOTERS, data: '' }

    expect(store.applySnapshot(snapshot)).toBeUndefined()
    expect([store.firstIndex, store.lastIndex, store.term(9)]).toEqual([10, 9, 7])
    expect(store.applySnapshot({ ...snapshot, index: 8 })).toBe('snapshot-out-of-date')
    expect(store.snapshot()).toBe(snapshot)
  })

  test('clones into an independent copy', () => {
    const store = createTestStorage()
    const copy = store.clone()
    store.append(entriesOf(6, [9, 9]))
    copy.append(entriesOf(7, [7]))

    expect([terms(store), terms(copy)]).toEqual([
      [4, 5, 9, 9],
      [4, 5, 6, 7],
    ])
  })
})

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compactTo } from '../../../src/etcd/mvcc/compaction.ts'
import { hashKeys } from '../../../src/etcd/mvcc/key-hash.ts'
import {
  cloneMvcc,
  createMvcc,
  type Mvcc,
  recoverMvcc,
  saveMvcc,
} from '../../../src/etcd/mvcc/mvcc.ts'
import { keysAt, readRange } from '../../../src/etcd/mvcc/range.ts'
import { PLAIN_RANGE } from '../../../src/etcd/mvcc/request.ts'
import { historyFrom } from '../../../src/etcd/mvcc/watch.ts'
import { beginWriting, deleteKeys, endWriting, putKey } from '../../../src/etcd/mvcc/write.ts'

const ALL = { key: '\0', rangeEnd: '\0' }
const KEYS = ['a', 'ab', 'b', 'c'] as const

/** One transaction: keys that are put, or deleted with all behind them. */
const write = fc.record({
  key: fc.constantFrom(...KEYS),
  value: fc.constantFrom('', '1', '2'),
  isDelete: fc.boolean(),
})
const history = fc.array(fc.array(write, { minLength: 1, maxLength: 3 }), { maxLength: 12 })

type Content = Readonly<Record<string, string>>

/** Carries out transactions; gives what all keys held after each revision. */
function live(store: Mvcc, transactions: readonly (readonly Write[])[]): Content[] {
  const contents: Content[] = [{}, {}]
  const held = new Map<string, string>()
  for (const writes of transactions) {
    const before = store.revision
    const writing = beginWriting(store)
    for (const { key, value, isDelete } of writes) {
      if (!isDelete) {
        putKey(writing, { key, value, lease: '0' })
        held.set(key, value)
        continue
      }
      deleteKeys(writing, { key, rangeEnd: '\0' })
      for (const other of [...held.keys()]) if (other >= key) held.delete(other)
    }
    endWriting(writing)
    if (store.revision > before) contents.push(contentOf(held))
  }
  return contents
}

interface Write {
  readonly key: string
  readonly value: string
  readonly isDelete: boolean
}

const contentOf = (held: ReadonlyMap<string, string>): Content =>
  Object.fromEntries([...held].sort(([one], [other]) => (one < other ? -1 : 1)))

const readAll = (store: Mvcc, revision: number): Content =>
  Object.fromEntries(keysAt(store, ALL, revision).map(({ key, value }) => [key, value]))

test('every revision can be read as it was, until it is compacted', () => {
  fc.assert(
    fc.property(history, fc.nat(), (transactions, pick) => {
      const store = createMvcc()
      const contents = live(store, transactions)
      const compacted = 1 + (pick % store.revision)

      compactTo(store, compacted)

      for (let revision = compacted; revision <= store.revision; revision += 1) {
        expect(readAll(store, revision)).toEqual(contents[revision])
      }
      const old = readRange(store, { ...PLAIN_RANGE, ...ALL, revision: compacted - 1 })
      if (compacted > 1) expect(old).toEqual({ refused: 'compacted' })
    }),
  )
})

test('a compaction leaves the hash that it foretold, and so do a copy and a snapshot', () => {
  fc.assert(
    fc.property(history, fc.nat(), (transactions, pick) => {
      const store = createMvcc()
      live(store, transactions)
      compactTo(store, 1 + (pick % store.revision))
      const copy = cloneMvcc(store)
      const saved = recoverMvcc(JSON.parse(JSON.stringify(saveMvcc(store))))

      const hash = hashKeys(store, 0)

      expect(hashKeys(copy, 0)).toEqual(hash)
      expect(hashKeys(saved, 0)).toEqual(hash)
      expect(saved.digest).toBe(store.digest)
    }),
  )
})

test('whoever comes late hears of each change once, in its order, however it is cut', () => {
  fc.assert(
    fc.property(history, fc.integer({ min: 1, max: 4 }), (transactions, mostRevisions) => {
      const store = createMvcc()
      live(store, transactions)
      const heard = []

      for (let from = 1; from <= store.revision; ) {
        const { changes, next } = historyFrom(store, ALL, { from, mostRevisions })
        heard.push(...changes)
        from = next
      }

      expect(heard).toEqual(store.changes)
    }),
  )
})

test('versions count within one life of a key', () => {
  const store = createMvcc()
  const put = (value: string): void => {
    const writing = beginWriting(store)
    putKey(writing, { key: 'a', value, lease: '0' })
    endWriting(writing)
  }
  put('1')
  put('2')
  const writing = beginWriting(store)
  deleteKeys(writing, { key: 'a', rangeEnd: '' })
  endWriting(writing)
  put('3')

  const [found] = keysAt(store, { key: 'a', rangeEnd: '' }, store.revision)

  expect(found).toMatchObject({ createRevision: 5, modRevision: 5, version: 1, value: '3' })
})

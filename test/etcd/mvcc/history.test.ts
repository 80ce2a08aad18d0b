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
import { DEFAULT_RANGE_REQUEST, KV_RULES_3_4 } from '../../../src/etcd/mvcc/request.ts'
import { readChangeBatch } from '../../../src/etcd/mvcc/watch.ts'
import { beginWriteTxn, deleteKeys, endWriteTxn, putKey } from '../../../src/etcd/mvcc/write.ts'

const ALL = { key: '\0', rangeEnd: '\0' }
const KEYS = ['a', 'ab', 'b', 'c'] as const

/** One write in a transaction: puts a key, or deletes it and all greater keys. */
const write = fc.record({
  key: fc.constantFrom(...KEYS),
  value: fc.constantFrom('', '1', '2'),
  isDelete: fc.boolean(),
})
const history = fc.array(fc.array(write, { minLength: 1, maxLength: 3 }), { maxLength: 12 })

type Content = Readonly<Record<string, string>>

/** Applies the transactions and returns the expected contents at each revision. */
function applyAll(store: Mvcc, transactions: readonly (readonly Write[])[]): Content[] {
  const contents: Content[] = [{}, {}]
  const model = new Map<string, string>()
  for (const writes of transactions) {
    const before = store.revision
    const txn = beginWriteTxn(store)
    for (const { key, value, isDelete } of writes) {
      if (!isDelete) {
        putKey(txn, { key, value, lease: '0' })
        model.set(key, value)
        continue
      }
      deleteKeys(txn, { key, rangeEnd: '\0' })
      for (const other of [...model.keys()]) if (other >= key) model.delete(other)
    }
    endWriteTxn(txn)
    if (store.revision > before) contents.push(contentOf(model))
  }
  return contents
}

interface Write {
  readonly key: string
  readonly value: string
  readonly isDelete: boolean
}

const contentOf = (model: ReadonlyMap<string, string>): Content =>
  Object.fromEntries([...model].sort(([one], [other]) => (one < other ? -1 : 1)))

const readAll = (store: Mvcc, revision: number): Content =>
  Object.fromEntries(keysAt(store, ALL, revision).map(({ key, value }) => [key, value]))

test('every revision stays readable until it is compacted', () => {
  fc.assert(
    fc.property(history, fc.nat(), (transactions, pick) => {
      const store = createMvcc()
      const contents = applyAll(store, transactions)
      const compacted = 1 + (pick % store.revision)

      compactTo(store, compacted)

      for (let revision = compacted; revision <= store.revision; revision += 1) {
        expect(readAll(store, revision)).toEqual(contents[revision])
      }
      const old = readRange(
        store,
        { ...DEFAULT_RANGE_REQUEST, ...ALL, revision: compacted - 1 },
        KV_RULES_3_4,
      )
      if (compacted > 1) expect(old).toEqual({ error: 'compacted' })
    }),
  )
})

test('a clone and a restored snapshot have the same hash as the compacted store', () => {
  fc.assert(
    fc.property(history, fc.nat(), (transactions, pick) => {
      const store = createMvcc()
      applyAll(store, transactions)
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

test('an unsynced watcher receives each change once and in order, for any batch size', () => {
  fc.assert(
    fc.property(history, fc.integer({ min: 1, max: 4 }), (transactions, maxRevisions) => {
      const store = createMvcc()
      applyAll(store, transactions)
      const received = []

      for (let from = 1; from <= store.revision; ) {
        const { changes, next } = readChangeBatch(store, ALL, { from, maxRevisions })
        received.push(...changes)
        from = next
      }

      expect(received).toEqual(store.changes)
    }),
  )
})

test('the version of a key restarts at 1 after a delete', () => {
  const store = createMvcc()
  const put = (value: string): void => {
    const txn = beginWriteTxn(store)
    putKey(txn, { key: 'a', value, lease: '0' })
    endWriteTxn(txn)
  }
  put('1')
  put('2')
  const txn = beginWriteTxn(store)
  deleteKeys(txn, { key: 'a', rangeEnd: '' })
  endWriteTxn(txn)
  put('3')

  const [found] = keysAt(store, { key: 'a', rangeEnd: '' }, store.revision)

  expect(found).toMatchObject({ createRevision: 5, modRevision: 5, version: 1, value: '3' })
})

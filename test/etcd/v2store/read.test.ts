import { expect, test } from 'vitest'
import { getKey, listChildren, peekNode } from '../../../src/etcd/v2store/read.ts'
import { removeKey } from '../../../src/etcd/v2store/remove.ts'
import { createStore, type Store } from '../../../src/etcd/v2store/store.ts'
import { setKey } from '../../../src/etcd/v2store/write.ts'

function put(store: Store, ...paths: readonly string[]): void {
  for (const path of paths) {
    setKey(store, path, { value: path, isDirectory: false, expirationUs: null, nowUs: 0 })
  }
}

function remove(store: Store, path: string): void {
  removeKey(store, path, { isDirectory: false, isRecursive: true, nowUs: 0 })
}

/** Lists a directory with stubbed random numbers. Returns the names and the bounds of each draw. */
function list(store: Store, path: string, drawn: readonly number[]) {
  const bounds: [number, number][] = []
  const numbers = [...drawn]
  const draw = (low: number, high: number) => {
    bounds.push([low, high])
    return numbers.shift() ?? low
  }
  const result = getKey(store, path, { isRecursive: true, isSorted: false, nowUs: 0, draw })
  const nodes = result.kind === 'event' ? result.event.node.nodes : null
  return { names: (nodes ?? []).map(({ key }) => key.slice(path.length + 1)), bounds }
}

function listFrom(store: Store, path: string, slot: number): string {
  return list(store, path, [slot]).names.join(' ')
}

test('lists up to eight children in slot order, starting at a random slot', () => {
  const store = createStore('0.4')
  put(store, '/t/m1', '/t/_state', '/t/m2', '/t/m3')

  const orders = [0, 1, 2, 3, 4, 5, 6, 7].map((slot) => listFrom(store, '/t', slot))

  expect(orders).toEqual([
    'm1 m2 m3',
    'm2 m3 m1',
    'm2 m3 m1',
    'm3 m1 m2',
    'm1 m2 m3',
    'm1 m2 m3',
    'm1 m2 m3',
    'm1 m2 m3',
  ])
})

test('an overwritten key keeps its slot, and a new key reuses the slot of a deleted one', () => {
  const store = createStore('0.4')
  put(store, '/t/a', '/t/b', '/t/c', '/t/a', '/t/b')
  const before = listFrom(store, '/t', 0)

  remove(store, '/t/b')
  const gap = [listFrom(store, '/t', 0), listFrom(store, '/t', 1)]
  put(store, '/t/d')

  expect([before, ...gap, listFrom(store, '/t', 0)]).toEqual(['a b c', 'a c', 'c a', 'a d c'])
})

test('an overwritten key moves to an earlier free slot', () => {
  const store = createStore('0.4')
  put(store, '/t/a', '/t/b', '/t/c')
  remove(store, '/t/a')

  put(store, '/t/c')

  expect(listFrom(store, '/t', 0)).toBe('c b')
})

test('shuffles nine or more children with n - 1 random draws', () => {
  const store = createStore('0.4')
  put(store, ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((number) => `/t/${number}`))

  const { names, bounds } = list(store, '/t', [8, 0, 6, 0, 0, 0, 0, 1])

  expect(names.join('')).toBe('918234576')
  expect(bounds.map(([, high]) => high)).toEqual([8, 7, 6, 5, 4, 3, 2, 1])
})

test('draws the order of a directory before its subdirectories, and never for an empty one', () => {
  const store = createStore('0.4')
  put(store, '/t/a/x', '/t/b/y', '/t/b/z')
  setKey(store, '/t/c', { value: '', isDirectory: true, expirationUs: null, nowUs: 0 })

  const { names, bounds } = list(store, '/t', [1])

  expect({ names, bounds }).toEqual({
    names: ['b', 'c', 'a'],
    bounds: [
      [0, 7],
      [0, 7],
      [0, 7],
    ],
  })
})

test('internal reads include hidden keys and do not affect the statistics', () => {
  const store = createStore('0.4')
  put(store, '/t/b', '/t/_a')

  const children = listChildren(store, '/t').map(({ path }) => path)

  expect(children).toEqual(['/t/_a', '/t/b'])
  expect([listChildren(store, '/t/b'), listChildren(store, '/none')]).toEqual([[], []])
  expect([peekNode(store, 't//b/')?.path, peekNode(store, '/none')]).toEqual(['/t/b', undefined])
  expect([store.counters.getsSuccess, store.counters.getsFail]).toEqual([0, 0])
})

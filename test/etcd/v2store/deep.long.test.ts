import { expect, test } from 'vitest'
import { getKey } from '../../../src/etcd/v2store/read.ts'
import { removeKey } from '../../../src/etcd/v2store/remove.ts'
import { renderStoreEvent } from '../../../src/etcd/v2store/render.ts'
import { createStore } from '../../../src/etcd/v2store/store.ts'
import { setKey } from '../../../src/etcd/v2store/write.ts'

const LEVELS = 3000

test('lists and deletes a tree 3000 levels deep without overflowing the stack', () => {
  const store = createStore('0.4')
  const options = { expirationUs: null, nowUs: 0 }
  setKey(store, `${'/a'.repeat(LEVELS)}/b`, { ...options, value: '1', isDirectory: false })

  const listing = getKey(store, '/', { nowUs: 0, isRecursive: true, isSorted: true, draw: () => 0 })
  const text = listing.kind === 'event' ? renderStoreEvent(listing.event) : ''
  removeKey(store, '/a', { isDirectory: true, isRecursive: true, nowUs: 0 })

  expect(text.match(/"dir":true/g)).toHaveLength(LEVELS + 1)
  expect(text.slice(0, 61)).toBe('{"action":"get","node":{"key":"/","dir":true,"nodes":[{"key":')
  expect(store.root.children.size).toBe(0)
})

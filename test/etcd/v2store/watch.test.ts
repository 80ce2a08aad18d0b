import { expect, test } from 'vitest'
import { expireKeys, removeKey } from '../../../src/etcd/v2store/remove.ts'
import { renderStoreEvent } from '../../../src/etcd/v2store/render.ts'
import {
  cloneStore,
  createStore,
  type Store,
  storeStatistics,
} from '../../../src/etcd/v2store/store.ts'
import {
  clearWatchers,
  removeWatcher,
  takeNotifications,
  watchKey,
} from '../../../src/etcd/v2store/watch.ts'
import { setKey, updateKey } from '../../../src/etcd/v2store/write.ts'

const NOW_US = 1_407_628_800_000_000
const NO_TTL = { isDirectory: false, expirationUs: null, nowUs: NOW_US }
const ALL = { isDirectory: false, isRecursive: true, nowUs: NOW_US }

function put(store: Store, path: string, ttlSeconds?: number): void {
  const expirationUs = ttlSeconds === undefined ? null : NOW_US + ttlSeconds * 1_000_000
  setKey(store, path, { ...NO_TTL, value: '1', expirationUs })
}

function watch(store: Store, path: string, options: { recursive?: true; stream?: true } = {}) {
  const { recursive = false, stream = false } = options
  return watchKey(store, { path, isRecursive: recursive, isStream: stream, sinceIndex: 0 })
}

function notified(store: Store): string[] {
  return takeNotifications(store).map(
    ({ watcherId, event, isLast }) =>
      `${watcherId} ${event.action} ${event.node.key}${isLast ? '' : ' ...'}`,
  )
}

test('notifies watchers of the key and recursive watchers of its ancestors, from the root down', () => {
  const store = createStore('0.4')
  watch(store, '/a/b')
  watch(store, '/a')
  watch(store, '/', { recursive: true })
  watch(store, '/a', { recursive: true })

  put(store, '/a/b')

  expect(notified(store)).toEqual(['3 set /a/b', '4 set /a/b', '1 set /a/b'])
  expect(storeStatistics(store).watchers).toBe(1)
})

test('a hidden key notifies only watchers at or below the hidden component', () => {
  const store = createStore('0.4')
  watch(store, '/', { recursive: true })
  watch(store, '/a', { recursive: true })
  watch(store, '/a/_h', { recursive: true })
  watch(store, '/a/_h/k')

  put(store, '/a/_h/k')

  expect(notified(store)).toEqual(['3 set /a/_h/k', '4 set /a/_h/k'])
})

test('deleting a directory notifies the watchers of the keys in it', () => {
  const store = createStore('0.4')
  put(store, '/d/e/k')
  watch(store, '/d/e/k')
  watch(store, '/d/none', { recursive: true })
  watch(store, '/d')

  removeKey(store, '/d', ALL)

  expect(notified(store)).toEqual(['1 delete /d', '3 delete /d'])
})

test('a stream stays registered and receives the deletion of its own key twice', () => {
  const store = createStore('0.4')
  watch(store, '/k', { stream: true })

  put(store, '/k')
  removeKey(store, '/k', ALL)

  expect(notified(store)).toEqual(['1 set /k ...', '1 delete /k ...', '1 delete /k ...'])
})

test('a watch with a future waitIndex ignores earlier changes', () => {
  const store = createStore('0.4')
  watchKey(store, { path: '/k', isRecursive: false, isStream: false, sinceIndex: 3 })

  put(store, '/k')
  put(store, '/k')
  const early = notified(store)
  put(store, '/k')

  expect([early, notified(store)]).toEqual([[], ['1 set /k']])
})

test('rejects a waitIndex older than the last 1000 events with error 401', () => {
  const store = createStore('0.4')
  for (let count = 0; count < 1005; count += 1) put(store, `/k${count % 3}`)

  const options = { path: '/k0', isRecursive: false, isStream: false }
  const oldest = watchKey(store, { ...options, sinceIndex: 6 })

  expect(watchKey(store, { ...options, sinceIndex: 5 })).toEqual({
    kind: 'error',
    error: {
      code: 401,
      message: 'The event in requested index is outdated and cleared',
      cause: 'the requested history has been cleared [6/5]',
      index: 1005,
    },
  })
  expect(oldest.kind === 'event' && oldest.event.node.modifiedIndex).toBe(7)
})

test('removing a watcher is idempotent and does not affect a clone', () => {
  const store = createStore('0.4')
  watch(store, '/k')
  const clone = cloneStore(store)

  removeWatcher(store, 1)
  removeWatcher(store, 1)
  put(store, '/k')
  put(clone, '/k')

  expect([notified(store), notified(clone)]).toEqual([[], ['1 set /k']])
  expect([store, clone].map((each) => storeStatistics(each).watchers)).toEqual([0, 0])
})

test('clearWatchers cancels every watcher with error 400', () => {
  const store = createStore('0.4')
  watch(store, '/b')
  watch(store, '/a')

  const cleared = clearWatchers(store)
  put(store, '/a')

  const message = 'watcher is cleared due to etcd recovery'
  const error = { code: 400, message, cause: '', index: 0 }
  expect(cleared).toEqual([
    { watcherId: 1, error },
    { watcherId: 2, error },
  ])
  expect(notified(store)).toEqual([])
})

test('expires simultaneous keys in path order, and a directory with its contents', () => {
  const store = createStore('0.4')
  put(store, '/b', 1)
  put(store, '/d/k', 1)
  updateKey(store, '/d', { value: '', expirationUs: NOW_US + 1_000_000, nowUs: NOW_US })
  put(store, '/a', 1)
  put(store, '/0', 2)

  const cutoffUs = NOW_US + 1_000_000
  const early = expireKeys(store, { cutoffUs: cutoffUs - 1, nowUs: cutoffUs })
  const events = expireKeys(store, { cutoffUs, nowUs: NOW_US + 3_500_000 })

  const shown = events.map((event) => renderStoreEvent(event))
  expect(early).toEqual([])
  expect(shown).toEqual([
    '{"action":"expire","node":{"key":"/a","modifiedIndex":6,"createdIndex":4},"prevNode":{"key":"/a","value":"1","expiration":"2014-08-10T00:00:01Z","ttl":-2,"modifiedIndex":4,"createdIndex":4}}',
    '{"action":"expire","node":{"key":"/b","modifiedIndex":7,"createdIndex":1},"prevNode":{"key":"/b","value":"1","expiration":"2014-08-10T00:00:01Z","ttl":-2,"modifiedIndex":1,"createdIndex":1}}',
    '{"action":"expire","node":{"key":"/d","modifiedIndex":8,"createdIndex":2},"prevNode":{"key":"/d","dir":true,"expiration":"2014-08-10T00:00:01Z","ttl":-2,"modifiedIndex":2,"createdIndex":2}}',
  ])
})

test('a TTL update alters prevNode and the history in 0.4 but not in 3.4', () => {
  const [old, recent] = (['0.4', '3.4'] as const).map((etcdVersion) => {
    const store = createStore(etcdVersion)
    put(store, '/k', 100)
    const options = { value: '1', expirationUs: NOW_US + 50_000_000, nowUs: NOW_US }
    const changed = updateKey(store, '/k', options)
    updateKey(store, '/k', { ...options, expirationUs: null })
    const first = { path: '/k', isRecursive: false, isStream: false, sinceIndex: 1 }
    const fromHistory = watchKey(store, first)
    const dates = [changed, fromHistory].map((result) =>
      result.kind === 'event'
        ? renderStoreEvent(result.event).match(/201\d[^"]+|0001[^"]+/g)
        : null,
    )
    return dates
  })

  expect(old).toEqual([['2014-08-10T00:00:50Z', '2014-08-10T00:00:50Z'], ['0001-01-01T00:00:00Z']])
  expect(recent).toEqual([
    ['2014-08-10T00:00:50Z', '2014-08-10T00:01:40Z'],
    ['2014-08-10T00:01:40Z'],
  ])
})

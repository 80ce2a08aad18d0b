import { expect, test } from 'vitest'
import { v2WatchReliable } from '../../../src/analysis/invariants/v2-watch-reliable.ts'
import type { EtcdTransientEvent, V2WatchStartedEvent } from '../../../src/etcd/shared/event.ts'
import type { TraceEvent } from '../../../src/world/trace-record.ts'
import { toCheckerEvents } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const name = 'a'

const changed = (index: number, key = '/k', action = 'set'): TraceEvent => {
  return action === 'expire'
    ? { kind: 'store.expired', name, memberId: name, key, storeIndex: index }
    : { kind: 'store.changed', name, memberId: name, operation: action, key, storeIndex: index }
}

const started = (overrides: Partial<V2WatchStartedEvent> = {}): EtcdTransientEvent => ({
  kind: 'v2watch.started',
  name,
  watch: 1,
  key: '/k',
  isRecursive: false,
  isStream: false,
  from: 1,
  keyExists: true,
  immediateIndex: null,
  ...overrides,
})

const notified = (...indexes: readonly number[]): EtcdTransientEvent => ({
  kind: 'v2watch.notified',
  name,
  notifications: indexes.map((index) => ({ watch: 1, index })),
})

/** Returns the violation messages for the events of one member. */
const messagesOf = (...events: readonly (TraceEvent | EtcdTransientEvent)[]) => {
  const run = toCheckerEvents(...events.map((event, index) => [index, 'm1', event] as const))
  return violationsOf(v2WatchReliable, run).map(({ message }) => message)
}

test.each([
  ['the key itself', [started(), changed(1), notified(1), changed(2), notified()]],
  ['a future index', [started({ from: 2 }), changed(1), notified(), changed(2), notified(2)]],
  ['a stream', [started({ isStream: true }), changed(1), notified(1), changed(2), notified(2)]],
  [
    'a stream on a deleted key',
    [started({ isStream: true }), changed(1, '/k', 'delete'), notified(1, 1)],
  ],
  ['a directory', [started({ isRecursive: true }), changed(1, '/k/a/b'), notified(1)]],
  ['hidden keys below', [started({ isRecursive: true }), changed(1, '/k/_a/b'), notified()]],
  ['a non-recursive watch on a directory', [started(), changed(1, '/k/a'), notified()]],
  [
    'a key deleted with its directory',
    [started({ key: '/d/k' }), changed(1, '/d', 'delete'), notified(1)],
  ],
  [
    'a key deleted before its directory',
    [
      started({ key: '/d/k', from: 2 }),
      changed(1, '/d/k', 'delete'),
      notified(),
      changed(2, '/d', 'delete'),
      notified(),
    ],
  ],
  [
    'keys that expire together',
    [
      started({ isRecursive: true, isStream: true }),
      changed(1, '/k/a', 'expire'),
      notified(1, 2),
      changed(2, '/k/b', 'expire'),
      notified(),
    ],
  ],
  [
    'a TTL refresh',
    [started(), { kind: 'store.ttl-refreshed', name, index: 1 }, changed(1), notified()],
  ],
  [
    'a past index',
    [changed(1, '/x'), changed(2), changed(3), started({ watch: 0, immediateIndex: 2 })],
  ],
  ['a cleared index', [{ kind: 'v2watch.rejected', name, from: 1, index: 1001 }]],
  [
    'a disconnected client',
    [started(), { kind: 'v2watch.ended', name, watch: 1 }, changed(1), notified()],
  ],
] as const)('reports no violation for %s', (_, events) => {
  expect(messagesOf(...events)).toEqual([])
})

test.each([
  ['not notified', [started(), changed(1), notified()], 'missed the change to /k at index 1'],
  [
    'not notified when its directory is deleted',
    [started({ key: '/d/k' }), changed(1, '/d', 'delete'), notified()],
    'the watch on /d/k missed the change to /d at index 1',
  ],
  [
    'notified twice',
    [started({ isStream: true }), changed(1), notified(1, 1)],
    'unexpected or out-of-order event at index 1',
  ],
  [
    'notified about another key',
    [started(), changed(1, '/x'), notified(1)],
    'unexpected or out-of-order',
  ],
  [
    'notified in advance about another key',
    [started(), notified(1), changed(1, '/x')],
    'unexpected or out-of-order event at index 1',
  ],
  [
    'sent a later event than the first match',
    [changed(1), changed(2), started({ watch: 0, immediateIndex: 2 })],
    'the watch on /k from index 1 missed the change at index 1',
  ],
  [
    'left waiting for a past event',
    [changed(1), started()],
    'from index 1 missed the change at index 1',
  ],
  [
    'rejected although its index is in the history',
    [{ kind: 'v2watch.rejected', name, from: 2, index: 1001 }],
    'a watch from index 2 was rejected at index 1001',
  ],
] as const)('reports a watch that is %s', (_, events, message) => {
  expect(messagesOf(...events)).toEqual([expect.stringContaining(message)])
})

test.each([true, false])(
  'a snapshot may create or remove a watched key (existed: %s)',
  (keyExists) => {
    const restored: EtcdTransientEvent = { kind: 'raft.restored', name, index: 9 }
    const events = [started({ key: '/d/k', keyExists }), restored, changed(5, '/d', 'delete')]

    expect(messagesOf(...events, keyExists ? notified() : notified(5))).toEqual([])
  },
)

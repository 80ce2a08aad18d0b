import { expect, test } from 'vitest'
import { watchReliable } from '../../../src/analysis/invariants/watch-reliable.ts'
import type { V3TransientEvent, WatcherStartedEvent } from '../../../src/etcd/shared/event.ts'
import { toCheckerEvents } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const name = 'a'

const put = (modRevision: number, key = 'k') => ({ key, modRevision, isDelete: false, lease: '0' })

const changed = (revision: number, key = 'k'): V3TransientEvent => {
  return { kind: 'kv.changed', name, revision, changes: [put(revision, key)], revokedLease: null }
}

const started = (overrides: Partial<WatcherStartedEvent> = {}): V3TransientEvent => ({
  kind: 'watcher.started',
  name,
  watcher: 1,
  key: 'k',
  rangeEnd: '',
  next: 2,
  revision: 1,
  isWithoutPuts: false,
  isWithoutDeletes: false,
  ...overrides,
})

const notified = (...revisions: readonly number[]): V3TransientEvent => {
  return {
    kind: 'watcher.notified',
    name,
    watcher: 1,
    changes: revisions.map((revision) => put(revision)),
  }
}

const synced = (revision: number, watcher: number | null = null): V3TransientEvent => {
  return { kind: 'watcher.synced', name, watcher, revision }
}

const messagesOf = (...events: readonly V3TransientEvent[]) => {
  const run = toCheckerEvents(...events.map((event, index) => [index, 'm1', event] as const))
  return violationsOf(watchReliable, run).map(({ message }) => message)
}

test.each([
  ['the current revision', [started(), changed(2), notified(2), synced(2)]],
  ['another key', [started(), changed(2, 'other'), synced(2)]],
  ['a range', [started({ rangeEnd: 'l' }), changed(2), notified(2), synced(2)]],
  [
    'a future revision',
    [started({ next: 3 }), changed(2), synced(2), changed(3), notified(3), synced(3)],
  ],
  [
    'a past revision',
    [changed(2), changed(3), started({ revision: 3 }), notified(2, 3), synced(3, 1)],
  ],
  ['history restored from a snapshot', [started({ revision: 9 }), notified(5, 9), synced(9, 1)]],
  ['deletes only', [started({ isWithoutPuts: true }), changed(2), synced(2)]],
])('reports no violation for a watcher on %s', (_, events) => {
  expect(messagesOf(...events)).toEqual([])
})

test.each([
  ['not at all', 'missed revision 2', [started(), changed(2), synced(2)]],
  ['twice', 'out-of-order event at revision 2', [started(), changed(2), notified(2), notified(2)]],
  [
    'in the wrong order',
    'out-of-order event at revision 3',
    [changed(2), changed(3), started({ revision: 3 }), notified(3, 2)],
  ],
  [
    'for only part of the history',
    'missed revision 3',
    [changed(2), changed(3), started({ revision: 3 }), notified(2), synced(3, 1)],
  ],
])('reports events that are delivered %s', (_, message, events) => {
  expect(messagesOf(...events)).toEqual([expect.stringContaining(message)])
})

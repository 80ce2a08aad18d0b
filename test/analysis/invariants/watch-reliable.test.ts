import { expect, test } from 'vitest'
import { watchersHearAll } from '../../../src/analysis/invariants/watch-reliable.ts'
import type { KeysRoutine, WatcherBegan } from '../../../src/etcd/shared/event.ts'
import { heardOf } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const name = 'a'

const put = (modRevision: number, key = 'k') => ({ key, modRevision, isDelete: false, lease: '0' })

const changed = (revision: number, key = 'k'): KeysRoutine => {
  return { kind: 'kv.changed', name, revision, changes: [put(revision, key)], ends: null }
}

const began = (asked: Partial<WatcherBegan> = {}): KeysRoutine => ({
  kind: 'watcher.started',
  name,
  watcher: 1,
  key: 'k',
  rangeEnd: '',
  next: 2,
  revision: 1,
  isWithoutPuts: false,
  isWithoutDeletes: false,
  ...asked,
})

const told = (...revisions: readonly number[]): KeysRoutine => {
  return { kind: 'watcher.notified', name, watcher: 1, changes: revisions.map((one) => put(one)) }
}

const current = (revision: number, watcher: number | null = null): KeysRoutine => {
  return { kind: 'watcher.synced', name, watcher, revision }
}

const claimsOf = (...events: readonly KeysRoutine[]) => {
  const run = heardOf(...events.map((event, place) => [place, 'm1', event] as const))
  return violationsOf(watchersHearAll, run).map(({ claim }) => claim)
}

test.each([
  ['the present', [began(), changed(2), told(2), current(2)]],
  ['another key', [began(), changed(2, 'other'), current(2)]],
  ['a range', [began({ rangeEnd: 'l' }), changed(2), told(2), current(2)]],
  ['a time to come', [began({ next: 3 }), changed(2), current(2), changed(3), told(3), current(3)]],
  ['the past', [changed(2), changed(3), began({ revision: 3 }), told(2, 3), current(3, 1)]],
  ['a past that came with a snapshot', [began({ revision: 9 }), told(5, 9), current(9, 1)]],
  ['no puts', [began({ isWithoutPuts: true }), changed(2), current(2)]],
])('who watches %s is told all and nothing else', (_, events) => {
  expect(claimsOf(...events)).toEqual([])
})

test.each([
  ['not at all', 'not told of revision 2', [began(), changed(2), current(2)]],
  ['twice', 'told of revision 2 out of turn', [began(), changed(2), told(2), told(2)]],
  [
    'in the wrong order',
    'told of revision 3 out of turn',
    [changed(2), changed(3), began({ revision: 3 }), told(3, 2)],
  ],
  [
    'of the past only in part',
    'not told of revision 3',
    [changed(2), changed(3), began({ revision: 3 }), told(2), current(3, 1)],
  ],
])('to be told %s is a violation', (_, claim, events) => {
  expect(claimsOf(...events)).toEqual([expect.stringContaining(claim)])
})

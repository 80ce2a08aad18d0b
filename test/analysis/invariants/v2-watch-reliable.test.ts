import { expect, test } from 'vitest'
import { watchEventsComplete } from '../../../src/analysis/invariants/v2-watch-reliable.ts'
import type { EtcdRoutine, WatchBegan } from '../../../src/etcd/shared/event.ts'
import type { TraceEvent } from '../../../src/world/trace/event.ts'
import { heardOf } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const name = 'a'

const changed = (index: number, key = '/k', action = 'set'): TraceEvent => {
  return action === 'expire'
    ? { kind: 'store.expired', name, key, index }
    : { kind: 'store.changed', name, action, key, index }
}

const began = (asked: Partial<WatchBegan> = {}): EtcdRoutine => ({
  kind: 'v2watch.started',
  name,
  watch: 1,
  key: '/k',
  isRecursive: false,
  isStream: false,
  from: 1,
  isThere: true,
  answer: null,
  ...asked,
})

const told = (...indexes: readonly number[]): EtcdRoutine => ({
  kind: 'v2watch.notified',
  name,
  told: indexes.map((index) => ({ watch: 1, index })),
})

/** What is found wrong with a history of one member. */
const claimsOf = (...events: readonly (TraceEvent | EtcdRoutine)[]) => {
  const run = heardOf(...events.map((event, place) => [place, 'm1', event] as const))
  return violationsOf(watchEventsComplete, run).map(({ claim }) => claim)
}

test.each([
  ['the key itself', [began(), changed(1), told(1), changed(2), told()]],
  ['an index to come', [began({ from: 2 }), changed(1), told(), changed(2), told(2)]],
  ['a stream', [began({ isStream: true }), changed(1), told(1), changed(2), told(2)]],
  [
    'a stream on a key that goes',
    [began({ isStream: true }), changed(1, '/k', 'delete'), told(1, 1)],
  ],
  ['a directory', [began({ isRecursive: true }), changed(1, '/k/a/b'), told(1)]],
  ['hidden keys below', [began({ isRecursive: true }), changed(1, '/k/_a/b'), told()]],
  ['a directory, but not what is in it', [began(), changed(1, '/k/a'), told()]],
  [
    'a key that goes with its directory',
    [began({ key: '/d/k' }), changed(1, '/d', 'delete'), told(1)],
  ],
  [
    'a key that is gone before its directory',
    [
      began({ key: '/d/k', from: 2 }),
      changed(1, '/d/k', 'delete'),
      told(),
      changed(2, '/d', 'delete'),
      told(),
    ],
  ],
  [
    'keys that expire together',
    [
      began({ isRecursive: true, isStream: true }),
      changed(1, '/k/a', 'expire'),
      told(1, 2),
      changed(2, '/k/b', 'expire'),
      told(),
    ],
  ],
  ['a renewal', [began(), { kind: 'store.ttl-refreshed', name, index: 1 }, changed(1), told()]],
  ['the past', [changed(1, '/x'), changed(2), changed(3), began({ watch: 0, answer: 2 })]],
  ['a past that is forgotten', [{ kind: 'v2watch.rejected', name, from: 1, index: 1001 }]],
  [
    'a client that went away',
    [began(), { kind: 'v2watch.ended', name, watch: 1 }, changed(1), told()],
  ],
] as const)('nothing is wrong with %s', (_, events) => {
  expect(claimsOf(...events)).toEqual([])
})

test.each([
  ['not told', [began(), changed(1), told()], 'was not told of change 1 of /k'],
  [
    'not told with its directory',
    [began({ key: '/d/k' }), changed(1, '/d', 'delete'), told()],
    'who waits for /d/k was not told of change 1 of /d',
  ],
  [
    'told twice',
    [began({ isStream: true }), changed(1), told(1, 1)],
    'was told of change 1, out of turn or for nothing',
  ],
  ['told of another key', [began(), changed(1, '/x'), told(1)], 'out of turn or for nothing'],
  [
    'told ahead of another key',
    [began(), told(1), changed(1, '/x')],
    'was told of change 1, out of turn',
  ],
  [
    'answered with a later one',
    [changed(1), changed(2), began({ watch: 0, answer: 2 })],
    'who asks for /k from 1 on is not told of change 1',
  ],
  ['made to wait for what is past', [changed(1), began()], 'from 1 on is not told of change 1'],
  [
    'refused what is remembered',
    [{ kind: 'v2watch.rejected', name, from: 2, index: 1001 }],
    'changes from 2 on are refused at 1001',
  ],
] as const)('a client that is %s shows a violation', (_, events, claim) => {
  expect(claimsOf(...events)).toEqual([expect.stringContaining(claim)])
})

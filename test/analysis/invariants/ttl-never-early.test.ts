import { expect, test } from 'vitest'
import { ttlNeverEarly } from '../../../src/analysis/invariants/ttl-never-early.ts'
import type { EtcdTransientEvent } from '../../../src/etcd/shared/event.ts'
import { toCheckerEvents } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const expired = (dueUs: number | null, clockUs: number): EtcdTransientEvent => ({
  kind: 'store.ttl-elapsed',
  name: 'a',
  key: '/k',
  dueUs,
  clockUs,
})

test('reports a key that expires early or without a TTL', () => {
  const run = toCheckerEvents([4, 'm1', expired(1000, 900)], [5, 'm2', expired(null, 900)])

  expect(violationsOf(ttlNeverEarly, run).map(({ message }) => message)).toEqual([
    'On m1, key /k expired 100 us before its TTL elapsed.',
    'On m2, key /k expired although it has no TTL.',
  ])
})

test('allows a key to expire on time or late', () => {
  const run = toCheckerEvents([4, 'm1', expired(900, 900)], [5, 'm1', expired(100, 900)])

  expect(violationsOf(ttlNeverEarly, run)).toEqual([])
})

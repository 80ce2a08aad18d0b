import { expect, test } from 'vitest'
import { ttlNeverEarly } from '../../../src/analysis/invariants/ttl-never-early.ts'
import type { EtcdRoutine } from '../../../src/etcd/shared/event.ts'
import { heardOf } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const ended = (dueUs: number | null, clockUs: number): EtcdRoutine => ({
  kind: 'store.ttl-elapsed',
  name: 'a',
  key: '/k',
  dueUs,
  clockUs,
})

test('a key that goes before its time, or has none, is a violation', () => {
  const run = heardOf([4, 'm1', ended(1000, 900)], [5, 'm2', ended(null, 900)])

  expect(violationsOf(ttlNeverEarly, run).map(({ claim }) => claim)).toEqual([
    'On m1 the key /k expired 100 us before its time.',
    'On m2 the key /k expired although it was to live for ever.',
  ])
})

test('a key that goes at its time or later is none', () => {
  const run = heardOf([4, 'm1', ended(900, 900)], [5, 'm1', ended(100, 900)])

  expect(violationsOf(ttlNeverEarly, run)).toEqual([])
})

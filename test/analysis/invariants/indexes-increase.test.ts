import { expect, test } from 'vitest'
import { indexesIncrease } from '../../../src/analysis/invariants/indexes-increase.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const changed = (name: string, index: number): EventSpec[2] => ({
  kind: 'store.changed',
  name,
  memberId: name,
  operation: 'set',
  key: '/k',
  storeIndex: index,
})

test('reports an index that does not increase', () => {
  const run = runOf([1, 'm1', changed('a', 4)], [2, 'm1', changed('a', 4)])

  expect(
    violationsOf(indexesIncrease, run).map(({ message, causes }) => [message, causes]),
  ).toEqual([
    ['On m1, the store index did not increase: /k changed at index 4, after index 4.', [1, 2]],
  ])
})

test('tracks each member separately and resets on restart', () => {
  const run = runOf(
    [1, 'm1', { kind: 'process.started', process: 1, program: 'etcd' }],
    [2, 'm1', changed('a', 9)],
    [3, 'm2', changed('b', 5)],
    [4, 'm1', { kind: 'process.exited', process: 1, program: 'etcd', code: 1, signal: null }],
    [5, 'm1', { kind: 'process.started', process: 2, program: 'etcd' }],
    [6, 'm1', changed('a', 3)],
  )

  expect(violationsOf(indexesIncrease, run)).toEqual([])
})

test('resets when a standby is promoted', () => {
  const run = runOf(
    [1, 'm1', changed('a', 9)],
    [
      2,
      'm1',
      { kind: 'standby.promoted', name: 'a', memberId: 'a', via: 'http://10.10.10.2:7001' },
    ],
    [3, 'm1', changed('a', 1)],
    [4, 'm1', changed('a', 1)],
  )

  expect(violationsOf(indexesIncrease, run)).toHaveLength(1)
})

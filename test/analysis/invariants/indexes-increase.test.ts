import { expect, test } from 'vitest'
import { indexesIncrease } from '../../../src/analysis/invariants/indexes-increase.ts'
import { runOf, type Told } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const changed = (name: string, index: number): Told[2] => ({
  kind: 'store.changed',
  name,
  action: 'set',
  key: '/k',
  index,
})

test('an index that does not rise is a violation', () => {
  const run = runOf([1, 'm1', changed('a', 4)], [2, 'm1', changed('a', 4)])

  expect(violationsOf(indexesIncrease, run).map(({ claim, causes }) => [claim, causes])).toEqual([
    ['On m1 the change of /k has index 4, after 4.', [1, 2]],
  ])
})

test('each member counts for itself, and a new process begins anew', () => {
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

test('a standby that becomes a member has a new key space', () => {
  const run = runOf(
    [1, 'm1', changed('a', 9)],
    [2, 'm1', { kind: 'standby.promoted', name: 'a', via: 'http://10.10.10.2:7001' }],
    [3, 'm1', changed('a', 1)],
    [4, 'm1', changed('a', 1)],
  )

  expect(violationsOf(indexesIncrease, run)).toHaveLength(1)
})

import { expect, test } from 'vitest'
import { committedEntriesDurable } from '../../../src/analysis/invariants/committed-entries-durable.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { committed, exited, learnedClusterId, truncated } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

test('reports a different entry at a committed index', () => {
  const run = runOf(
    [1, 'm1', committed('a', [1, 1, 100])],
    [2, 'm1', committed('a', [2, 1, 101])],
    [3, 'm2', committed('b', [1, 1, 100])],
    [9, 'm2', committed('b', [2, 3, 102])],
  )

  expect(violationsOf(committedEntriesDurable, run)).toEqual([
    {
      invariant: 'committed-entries-durable',
      message:
        'm2 committed an entry of term 3 at index 2, where a different entry of term 1 was already committed.',
      data: { machines: ['m2'], term: 3, index: 2 },
      at: 9,
      seq: 4,
      causes: [2, 4],
    },
  ])
})

test('reports the truncation of a committed entry', () => {
  const run = runOf(
    [1, 'm1', committed('a', [1, 1, 100])],
    [2, 'm1', committed('a', [2, 1, 101])],
    [3, 'm1', truncated('a', 2)],
  )

  expect(violationsOf(committedEntriesDurable, run).map(({ message }) => message)).toEqual([
    'm1 truncated its log from index 2, although its commit index is 2.',
  ])
})

test('checks earlier commits once the member learns its cluster ID', () => {
  const run = runOf(
    [1, 'm1', committed('a', [1, 1, 100])],
    [2, 'm2', committed('b', [1, 1, 555], '')],
    [3, 'm2', learnedClusterId('b')],
  )

  expect(violationsOf(committedEntriesDurable, run).map(({ causes }) => causes)).toEqual([
    [1, 2, 3],
  ])
})

test('allows truncating uncommitted entries, recommitting after a restart, and other clusters', () => {
  const run = runOf(
    [1, 'm1', committed('a', [1, 1, 100])],
    [2, 'm1', committed('a', [2, 1, 101])],
    [3, 'm1', truncated('a', 3)],
    [4, 'm1', exited('curl')],
    [5, 'm1', exited('etcd')],
    [6, 'm1', truncated('a', 2)],
    [7, 'm1', committed('a', [1, 1, 100])],
    [8, 'm1', committed('a', [2, 1, 101])],
    [9, 'm2', committed('b', [2, 1, 999], 'm2@9')],
  )

  expect(violationsOf(committedEntriesDurable, run)).toEqual([])
})

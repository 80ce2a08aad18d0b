import { expect, test } from 'vitest'
import { electionSafety } from '../../../src/analysis/invariants/election-safety.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { becameLeader, clusterCreated, learnedClusterId } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

test('reports two leaders in the same term of a cluster', () => {
  const run = runOf(
    [1, 'm1', becameLeader('a', 4)],
    [2, 'm2', becameLeader('b', 5)],
    [9, 'm3', becameLeader('c', 4)],
  )

  expect(violationsOf(electionSafety, run)).toEqual([
    {
      invariant: 'election-safety',
      message: 'm1 and m3 both became leader in term 4 of cluster m1@1.',
      summary: 'm1 and m3 both became leader in term 4.',
      data: { machines: ['m1', 'm3'], term: 4 },
      at: 9,
      seq: 3,
      causes: [1, 3],
    },
  ])
})

test('checks a leader once it learns its cluster ID', () => {
  const run = runOf(
    [1, 'm1', becameLeader('a', 4)],
    [2, 'm2', becameLeader('b', 4, '')],
    [3, 'm2', learnedClusterId('b')],
  )

  expect(violationsOf(electionSafety, run).map(({ causes }) => causes)).toEqual([[1, 2, 3]])
})

test('allows other clusters, later terms and repeated events from the same leader', () => {
  const run = runOf(
    [1, 'm1', becameLeader('a', 0, '')],
    [1, 'm1', clusterCreated('a', 'm1@1', 't')],
    [2, 'm1', becameLeader('a', 0)],
    [3, 'm2', becameLeader('b', 1)],
    [4, 'm9', becameLeader('z', 1, 'm9@4')],
  )

  expect(violationsOf(electionSafety, run)).toEqual([])
})

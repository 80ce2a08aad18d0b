import { expect, test } from 'vitest'
import { appliedStateAgrees } from '../../../src/analysis/invariants/state-machine-safety.ts'
import { runOf, type Told } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const applied = (name: string, index: number, store: number, clusterId = 'c'): Told[2] => ({
  kind: 'raft.applied',
  name,
  clusterId,
  index,
  term: 1,
  digest: 0,
  store,
})

test('two key spaces at one index are a violation, told once per member', () => {
  const run = runOf(
    [1, 'm1', applied('a', 5, 100)],
    [2, 'm2', applied('b', 5, 101)],
    [3, 'm1', applied('a', 6, 102)],
    [4, 'm2', applied('b', 6, 103)],
  )

  expect(violationsOf(appliedStateAgrees, run)).toEqual([
    {
      invariant: 'state-machine-safety',
      claim: 'm1 and m2 have applied index 5, but their key spaces differ.',
      data: { machines: ['m1', 'm2'], index: 5 },
      at: 2,
      seq: 2,
      causes: [1, 2],
    },
  ])
})

test('members at different indexes, of other lineages or of none are not compared', () => {
  const run = runOf(
    [1, 'm1', applied('a', 5, 100)],
    [2, 'm2', applied('b', 4, 101)],
    [3, 'm3', applied('c', 5, 102, 'other')],
    [4, 'm4', applied('d', 5, 103, '')],
    [5, 'm2', applied('b', 5, 100)],
  )

  expect(violationsOf(appliedStateAgrees, run)).toEqual([])
})

test('a member that is far behind is compared no more', () => {
  const run = runOf(
    [1, 'm1', applied('a', 1, 100)],
    [2, 'm1', applied('a', 4097, 200)],
    [3, 'm2', applied('b', 1, 101)],
  )

  expect(violationsOf(appliedStateAgrees, run)).toEqual([])
})

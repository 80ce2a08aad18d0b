import { expect, test } from 'vitest'
import { stateMachineSafety } from '../../../src/analysis/invariants/state-machine-safety.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const applied = (name: string, index: number, store: number, clusterId = 'c'): EventSpec[2] => ({
  kind: 'raft.applied',
  name,
  memberId: name,
  clusterId,
  index,
  term: 1,
  digest: 0,
  store,
})

test('reports different stores at the same index, once per member', () => {
  const run = runOf(
    [1, 'm1', applied('a', 5, 100)],
    [2, 'm2', applied('b', 5, 101)],
    [3, 'm1', applied('a', 6, 102)],
    [4, 'm2', applied('b', 6, 103)],
  )

  expect(violationsOf(stateMachineSafety, run)).toEqual([
    {
      invariant: 'state-machine-safety',
      message: 'm1 and m2 applied index 5, but their stores differ.',
      data: { machines: ['m1', 'm2'], index: 5 },
      at: 2,
      seq: 2,
      causes: [1, 2],
    },
  ])
})

test('does not compare different indexes, different clusters or members without a cluster ID', () => {
  const run = runOf(
    [1, 'm1', applied('a', 5, 100)],
    [2, 'm2', applied('b', 4, 101)],
    [3, 'm3', applied('c', 5, 102, 'other')],
    [4, 'm4', applied('d', 5, 103, '')],
    [5, 'm2', applied('b', 5, 100)],
  )

  expect(violationsOf(stateMachineSafety, run)).toEqual([])
})

test('does not compare a member that lags by more than the window', () => {
  const run = runOf(
    [1, 'm1', applied('a', 1, 100)],
    [2, 'm1', applied('a', 4097, 200)],
    [3, 'm2', applied('b', 1, 101)],
  )

  expect(violationsOf(stateMachineSafety, run)).toEqual([])
})

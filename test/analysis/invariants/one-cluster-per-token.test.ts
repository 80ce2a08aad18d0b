import { expect, test } from 'vitest'
import { oneClusterPerToken } from '../../../src/analysis/invariants/one-cluster-per-token.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { bootstrapped, clusterCreated, exited, learnedClusterId } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

const FIRST: readonly EventSpec[] = [
  [
    1,
    'm1',
    {
      kind: 'discovery.registered',
      token: 't',
      name: 'a',
      memberId: 'a',
      peerUrl: 'http://10.0.0.1:7001',
    },
  ],
  [2, 'm1', { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 't' }],
  [3, 'm1', clusterCreated('a', 'm1@3', 't')],
  [4, 'm2', learnedClusterId('b', 'm1@3')],
]

const SECOND: readonly EventSpec[] = [
  [
    6,
    'm4',
    {
      kind: 'discovery.registered',
      token: 't',
      name: 'd',
      memberId: 'd',
      peerUrl: 'http://10.0.0.4:7001',
    },
  ],
  [7, 'm4', { kind: 'discovery.state-found', name: 'a', memberId: 'a', token: 't' }],
  [8, 'm4', clusterCreated('d', 'm4@8', 't')],
]

test('reports a split brain, with both bootstraps and the partition as causes', () => {
  const partition = {
    kind: 'action.applied',
    action: { kind: 'partition', groups: [['m1', 'm2'], ['m4']] },
  } as const
  const run = runOf(...FIRST, [5, null, partition], ...SECOND)

  expect(violationsOf(oneClusterPerToken, run)).toEqual([
    {
      invariant: 'one-cluster-per-token',
      message:
        'Split brain: two clusters are running with token t, one bootstrapped by m1 (running on m1, m2) and one by m4 (running on m4).',
      summary:
        'Split brain: two clusters are running with token t, one bootstrapped by m1 and one by m4.',
      data: { machines: ['m1', 'm2', 'm4'] },
      at: 8,
      seq: 8,
      causes: [1, 2, 3, 5, 6, 7, 8],
    },
  ])
})

test('ignores a cluster with no running members until one restarts', () => {
  const exits: readonly EventSpec[] = [
    [5, 'm1', exited('etcd')],
    [5, 'm2', { kind: 'machine.crashed', disk: 'kept' }],
  ]

  const dead = runOf(...FIRST, ...exits, ...SECOND)
  const revived = runOf(...FIRST, ...exits, ...SECOND, [9, 'm2', learnedClusterId('b', 'm1@3')])

  expect(violationsOf(oneClusterPerToken, dead)).toEqual([])
  expect(violationsOf(oneClusterPerToken, revived).map(({ seq }) => seq)).toEqual([10])
})

test('ignores pauses, exits of other programs and clusters with other tokens', () => {
  const run = runOf(
    ...FIRST,
    [5, 'm1', { kind: 'machine.paused' }],
    [5, 'm2', exited('curl')],
    [6, 'm5', clusterCreated('e', 'm5@6', 'u')],
    [7, 'm6', clusterCreated('f', 'm6@7', null)],
    [8, 'm7', clusterCreated('g', 'm7@8', null)],
  )

  expect(violationsOf(oneClusterPerToken, run)).toEqual([])
})

test('allows members to bootstrap one cluster together, and reports a second cluster', () => {
  const run = runOf(
    [1, 'm1', bootstrapped('a', 'c1', 't')],
    [2, 'm2', bootstrapped('b', 'c1', 't')],
    [3, 'm3', bootstrapped('c', 'c2', 't')],
  )

  expect(violationsOf(oneClusterPerToken, run).map(({ seq }) => seq)).toEqual([3])
})

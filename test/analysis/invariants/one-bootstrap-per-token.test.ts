import { expect, test } from 'vitest'
import { oneBootstrapPerToken } from '../../../src/analysis/invariants/one-bootstrap-per-token.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { bootstrapped, clusterCreated } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

test('reports a second bootstrap with the same token once, with its causes', () => {
  const run = runOf(
    [1, 'm1', { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 't' }],
    [2, 'm1', clusterCreated('a', 'm1@2', 't')],
    [
      3,
      'm4',
      {
        kind: 'discovery.registered',
        token: 't',
        name: 'd',
        memberId: 'd',
        peerUrl: 'http://10.0.0.4:7001',
      },
    ],
    [4, 'm4', { kind: 'discovery.state-found', name: 'a', memberId: 'a', token: 't' }],
    [
      5,
      'm4',
      {
        kind: 'cluster.join-failed',
        name: 'd',
        memberId: 'd',
        via: '10.0.0.1:7001',
        reason: 'timeout',
      },
    ],
    [6, 'm4', clusterCreated('d', 'm4@6', 't')],
    [7, 'm4', { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 't' }],
  )

  expect(violationsOf(oneBootstrapPerToken, run)).toEqual([
    {
      invariant: 'one-bootstrap-per-token',
      message: 'm4 bootstrapped a cluster with token t, which m1 had already used to bootstrap.',
      data: { machines: ['m4', 'm1'] },
      at: 6,
      seq: 6,
      causes: [1, 3, 4, 5, 6],
    },
  ])
})

test('reports a machine that bootstraps without having created _state', () => {
  const run = runOf([1, 'm1', clusterCreated('a', 'm1@1', 't')])

  expect(violationsOf(oneBootstrapPerToken, run)).toMatchObject([
    { message: 'm1 bootstrapped a cluster with token t, although it had not created _state.' },
  ])
})

test('allows one bootstrap per token, and any number without a token', () => {
  const run = runOf(
    [1, 'm1', { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 't' }],
    [2, 'm1', clusterCreated('a', 'm1@2', 't')],
    [3, 'm2', { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 'u' }],
    [4, 'm3', clusterCreated('c', 'm3@4', null)],
    [5, 'm4', clusterCreated('d', 'm4@5', null)],
  )

  expect(violationsOf(oneBootstrapPerToken, run)).toEqual([])
})

test('allows members to bootstrap one cluster together, and reports a second cluster', () => {
  const run = runOf(
    [1, 'm1', bootstrapped('a', 'c1', 't')],
    [2, 'm2', bootstrapped('b', 'c1', 't')],
    [3, 'm3', bootstrapped('c', 'c2', 't')],
  )

  expect(violationsOf(oneBootstrapPerToken, run).map(({ seq }) => seq)).toEqual([3])
})

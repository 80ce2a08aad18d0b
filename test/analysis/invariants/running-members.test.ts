import { expect, test } from 'vitest'
import { committedEntriesDurable } from '../../../src/analysis/invariants/committed-entries-durable.ts'
import { electionSafety } from '../../../src/analysis/invariants/election-safety.ts'
import { logMatching } from '../../../src/analysis/invariants/log-matching.ts'
import { oneBootstrapPerToken } from '../../../src/analysis/invariants/one-bootstrap-per-token.ts'
import { oneClusterPerToken } from '../../../src/analysis/invariants/one-cluster-per-token.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { appended, becameLeader, clusterCreated, committed, truncated } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

const started = (process: number): EventSpec => [
  1,
  'm1',
  { kind: 'process.started', process, program: 'etcd' },
]

const exited = (process: number): EventSpec => [
  9,
  'm1',
  { kind: 'process.exited', process, program: 'etcd', code: 1, signal: null },
]

test('two members on one machine count as two leaders', () => {
  const run = runOf(
    [2, 'm1', becameLeader('a', 3)],
    [3, 'm1', becameLeader('b', 3)],
    [4, 'm1', becameLeader('a', 3)],
  )

  expect(violationsOf(electionSafety, run).map(({ message }) => message)).toEqual([
    'a and b on m1 both became leader in term 3 of cluster m1@1.',
  ])
})

test('two members on one machine have separate logs', () => {
  const same = runOf(
    [2, 'm1', appended('a', [1, 1, 100])],
    [3, 'm1', appended('b', [1, 1, 100])],
    [4, 'm1', appended('a', [2, 1, 101])],
    [5, 'm1', appended('b', [2, 2, 102])],
  )
  const different = runOf(
    [2, 'm1', appended('a', [1, 1, 100])],
    [3, 'm1', appended('b', [1, 1, 101])],
  )

  expect(violationsOf(logMatching, same)).toEqual([])
  expect(violationsOf(logMatching, different).map(({ message }) => message)).toEqual([
    'The logs of a and b on m1 both have an entry with index 1 and term 1, but the commands differ.',
  ])
})

test('the exit of one process does not reset the commit index of another', () => {
  const truncation: EventSpec = [10, 'm1', truncated('a', 1)]
  const begin = [
    started(2),
    [2, 'm1', committed('a', [1, 1, 100])],
    started(3),
    [3, 'm1', committed('b', [1, 1, 100])],
  ] as const satisfies readonly EventSpec[]
  const violationsAfter = (...exits: readonly EventSpec[]) =>
    violationsOf(committedEntriesDurable, runOf(...begin, ...exits, truncation)).length

  expect(violationsAfter()).toBe(1)
  expect(violationsAfter(exited(3))).toBe(1)
  expect(violationsAfter(exited(2))).toBe(0)
  expect(violationsAfter([9, 'm1', { kind: 'machine.crashed', disk: 'kept' }])).toBe(0)
})

test('the exit of an unnamed process does not affect other members', () => {
  const secondCluster: EventSpec = [20, 'm4', clusterCreated('d', 'm4@20', 't')]
  const begin = [
    started(2),
    [2, 'm1', clusterCreated('a', 'm1@2', 't')],
    started(3),
  ] as const satisfies readonly EventSpec[]
  const violationsAfter = (...exits: readonly EventSpec[]) =>
    violationsOf(oneClusterPerToken, runOf(...begin, ...exits, secondCluster)).length

  expect(violationsAfter(exited(3))).toBe(1)
  expect(violationsAfter(exited(2))).toBe(0)
})

test('reports a second bootstrap on the same machine', () => {
  const created: EventSpec = [
    1,
    'm1',
    { kind: 'discovery.state-created', name: 'a', memberId: 'a', token: 't' },
  ]
  const one = runOf(created, [2, 'm1', clusterCreated('a', 'm1@2', 't')])
  const two = runOf(
    created,
    [2, 'm1', clusterCreated('a', 'm1@2', 't')],
    [3, 'm1', clusterCreated('b', 'm1@3', 't')],
  )

  expect(violationsOf(oneBootstrapPerToken, one)).toEqual([])
  expect(violationsOf(oneBootstrapPerToken, two).map(({ seq }) => seq)).toEqual([3])
})

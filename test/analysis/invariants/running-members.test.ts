import { expect, test } from 'vitest'
import { committedEntriesStay } from '../../../src/analysis/invariants/committed-entries-durable.ts'
import { oneLeaderPerTerm } from '../../../src/analysis/invariants/election-safety.ts'
import { logsMatch } from '../../../src/analysis/invariants/log-matching.ts'
import { oneFounderPerToken } from '../../../src/analysis/invariants/one-bootstrap-per-token.ts'
import { oneClusterPerToken } from '../../../src/analysis/invariants/one-cluster-per-token.ts'
import { runOf, type Told } from '../../world/trace/run-builder.ts'
import { appended, committed, founded, leads, truncated } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

const started = (process: number): Told => [
  1,
  'm1',
  { kind: 'process.started', process, program: 'etcd' },
]

const ended = (process: number): Told => [
  9,
  'm1',
  { kind: 'process.exited', process, program: 'etcd', code: 1, signal: null },
]

test('two members on one machine that lead in one term are two leaders', () => {
  const run = runOf([2, 'm1', leads('a', 3)], [3, 'm1', leads('b', 3)], [4, 'm1', leads('a', 3)])

  expect(violationsOf(oneLeaderPerTerm, run).map(({ claim }) => claim)).toEqual([
    'a and b on m1 both became leader in term 3 of cluster m1@1.',
  ])
})

test('two members on one machine have a log each', () => {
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

  expect(violationsOf(logsMatch, same)).toEqual([])
  expect(violationsOf(logsMatch, different).map(({ claim }) => claim)).toEqual([
    'The logs of a and b on m1 both have index 1 of term 1, but with different commands.',
  ])
})

test('the end of one process leaves what the other counts as committed', () => {
  const drops: Told = [10, 'm1', truncated('a', 1)]
  const begin = [
    started(2),
    [2, 'm1', committed('a', [1, 1, 100])],
    started(3),
    [3, 'm1', committed('b', [1, 1, 100])],
  ] as const satisfies readonly Told[]
  const dropsAfter = (...ends: readonly Told[]) =>
    violationsOf(committedEntriesStay, runOf(...begin, ...ends, drops)).length

  expect(dropsAfter()).toBe(1)
  expect(dropsAfter(ended(3))).toBe(1)
  expect(dropsAfter(ended(2))).toBe(0)
  expect(dropsAfter([9, 'm1', { kind: 'machine.crashed', disk: 'kept' }])).toBe(0)
})

test('a process that ends before it shows a name takes no other one with it', () => {
  const rival: Told = [20, 'm4', founded('d', 'm4@20', 't')]
  const begin = [
    started(2),
    [2, 'm1', founded('a', 'm1@2', 't')],
    started(3),
  ] as const satisfies readonly Told[]
  const rivalsAfter = (...ends: readonly Told[]) =>
    violationsOf(oneClusterPerToken, runOf(...begin, ...ends, rival)).length

  expect(rivalsAfter(ended(3))).toBe(1)
  expect(rivalsAfter(ended(2))).toBe(0)
})

test('a second founder on the same machine is one too many', () => {
  const created: Told = [1, 'm1', { kind: 'discovery.state-created', token: 't' }]
  const one = runOf(created, [2, 'm1', founded('a', 'm1@2', 't')])
  const two = runOf(
    created,
    [2, 'm1', founded('a', 'm1@2', 't')],
    [3, 'm1', founded('b', 'm1@3', 't')],
  )

  expect(violationsOf(oneFounderPerToken, one)).toEqual([])
  expect(violationsOf(oneFounderPerToken, two).map(({ seq }) => seq)).toEqual([3])
})

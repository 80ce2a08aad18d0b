import fc from 'fast-check'
import { expect, test } from 'vitest'
import { logMatching } from '../../../src/analysis/invariants/log-matching.ts'
import { longTest } from '../../support/long-suite.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { appended, learnedClusterId, truncated } from './raft-events.ts'
import { violationsOf } from './verdict.ts'

test('reports different commands at the same index and term', () => {
  const run = runOf(
    [1, 'm1', appended('a', [1, 1, 100])],
    [2, 'm2', appended('b', [1, 1, 101])],
    [3, 'm2', appended('b', [2, 1, 102])],
  )

  expect(violationsOf(logMatching, run)).toEqual([
    {
      invariant: 'log-matching',
      message:
        'The logs of m1 and m2 both have an entry with index 1 and term 1, but the commands differ.',
      data: { machines: ['m1', 'm2'], term: 1, index: 1 },
      at: 2,
      seq: 2,
      causes: [1, 2],
    },
  ])
})

test('reports logs that share an entry but differ before it', () => {
  const run = runOf(
    [1, 'm1', appended('a', [1, 1, 100])],
    [2, 'm2', appended('b', [1, 2, 101])],
    [3, 'm1', appended('a', [2, 3, 102])],
    [4, 'm2', appended('b', [2, 3, 102])],
  )

  expect(violationsOf(logMatching, run).map(({ message }) => message)).toEqual([
    'The logs of m1 and m2 both have an entry with index 2 and term 3, but the preceding entries differ.',
  ])
})

test('compares earlier entries once the member learns its cluster ID', () => {
  const run = runOf(
    [1, 'm1', appended('a', [1, 1, 100])],
    [2, 'm1', appended('a', [2, 1, 101])],
    [3, 'm2', appended('b', [1, 1, 100], '')],
    [4, 'm2', appended('b', [2, 1, 107], '')],
    [5, 'm2', learnedClusterId('b')],
  )

  expect(violationsOf(logMatching, run).map(({ seq }) => seq)).toEqual([5])
})

test('allows conflicting entries that are truncated and replaced', () => {
  const run = runOf(
    [1, 'm1', appended('a', [1, 1, 100])],
    [2, 'm2', appended('b', [1, 1, 100])],
    [3, 'm1', appended('a', [2, 1, 101])],
    [4, 'm2', appended('b', [2, 2, 102])],
    [5, 'm2', appended('b', [3, 2, 103])],
    [6, 'm1', truncated('a', 2)],
    [7, 'm1', appended('a', [2, 2, 102])],
    [8, 'm1', appended('a', [3, 2, 103])],
    [9, 'm3', appended('c', [1, 1, 999], 'm3@8')],
    [10, 'm2', { kind: 'machine.wiped' }],
    [11, 'm2', appended('b', [1, 1, 100], '')],
  )

  expect(violationsOf(logMatching, run)).toEqual([])
})

test('does not compare a restarted member by a truncation that never reached its disk', () => {
  const run = runOf(
    [1, 'm1', appended('a', [1, 1, 100])],
    [2, 'm2', appended('b', [1, 1, 100])],
    [3, 'm1', truncated('a', 1)],
    [3, 'm1', appended('a', [1, 2, 200])],
    [4, 'm1', { kind: 'machine.crashed', disk: 'unsynced-lost' }],
    [5, 'm1', { kind: 'process.started', process: 2, program: 'etcd' }],
    [6, 'm1', appended('a', [2, 3, 300])],
    [7, 'm2', appended('b', [2, 3, 300])],
  )

  expect(violationsOf(logMatching, run)).toEqual([])
})

longTest('accepts logs replicated from one leader, however far the followers lag', () => {
  const lag = fc.array(fc.tuple(fc.constantFrom('m2', 'm3'), fc.nat({ max: 40 })), {
    maxLength: 40,
  })
  fc.assert(
    fc.property(fc.nat({ max: 300 }), lag, (length, copies) => {
      const events: EventSpec[] = []
      for (let index = 1; index <= length; index += 1) {
        events.push([index, 'm1', appended('m1', [index, 1, index * 7])])
      }
      const lengths = new Map([
        ['m2', 0],
        ['m3', 0],
      ])
      for (const [machine, count] of copies) {
        const from = lengths.get(machine) ?? 0
        const to = Math.min(length, from + count)
        for (let index = from + 1; index <= to; index += 1) {
          events.push([1000, machine, appended(machine, [index, 1, index * 7])])
        }
        lengths.set(machine, to)
      }

      expect(violationsOf(logMatching, runOf(...events))).toEqual([])
    }),
    { numRuns: 30 },
  )
})

// The audit that a search derives from its run without faults.

import { expect, test } from 'vitest'
import { listLastingChanges, observeBaseline } from '../../../src/harness/verdict/baseline.ts'
import { finish } from './finish.ts'

const THREE = 'cluster: 3\nduration: 12s'
const STRANGER = '{ at: 1ms, reboot: { machine: m3, flags: [--initial-cluster-token=other] } }'

test.each([
  ['all members serve', [], { 'min-members': 3 }],
  ['a member is off', ['{ at: 6s, crash: m3 }'], true],
  ['a member is paused', ['{ at: 6s, pause: m3 }'], { to: ['m1', 'm2'] }],
  ['a member was removed', ['{ at: 10s, remove-member: m3 }'], true],
])(
  'the audit names its machines only if it cannot follow the member list: %s',
  (_, steps, audit) => {
    expect(observeBaseline(finish(THREE, steps)).audit).toEqual({ audit })
  },
)

test('the audit covers a voter that is down for no reason, beside one that is off', () => {
  const run = finish('cluster: 5\nduration: 12s', [STRANGER, '{ at: 8s, crash: m5 }'])
  const { audit, serving } = observeBaseline(run)

  expect(audit).toEqual({ audit: true })
  expect(serving.toSorted()).toEqual(['m1', 'm2', 'm3', 'm4'])
})

test.each([
  ['', true],
  ['allow-etcd-failure: true', false],
  ['expected-failure: expectation', false],
  ['expect: [{ at: 12s, healthy: false }]', false],
])(
  'a voter that never joins has to serve unless the scenario intends that: %s',
  (claim, mustServe) => {
    const { serving } = observeBaseline(finish(`${THREE}\n${claim}`, [STRANGER]))

    expect(serving.includes('m3')).toBe(mustServe)
  },
)

test('a voter that lacks a majority for the steps does not have to serve', () => {
  const baseline = observeBaseline(finish(THREE, ['{ at: 6s, crash: [m2, m3] }']))

  expect(baseline).toMatchObject({ audit: null, serving: [] })
  expect(baseline.waivers.map(({ machine }) => machine)).toEqual(['m2', 'm3'])
})

test('a baseline that ends during a restart is observed after it', () => {
  const { serving, waivers } = observeBaseline(
    finish(THREE, ['{ at: 11.9s, reboot: [m1, m2, m3] }']),
  )

  expect([serving.length, waivers]).toEqual([3, []])
})

test.each([
  ['{ at: 5s, pause: m1 }', 1],
  ['{ at: 5s, pause: m1, duration: 1s }', 0],
  ['{ at: 5s, pause: m1, duration: forever }', 0],
  ['{ at: 5s, wipe: m1 }', 1],
  [
    '{ at: 4s, backup-disk: m1 }, { at: 5s, crash: m1, duration: 1s }, { at: 5.5s, restore-disk: m1 }',
    1,
  ],
  ['{ at: 5s, kill: m1 }', 0],
  ['{ at: 5s, put: { key: a } }', 0],
])('the steps %s make %i lasting changes', (steps, count) => {
  expect(listLastingChanges(finish('cluster: 1\nduration: 7s', [steps]))).toHaveLength(count)
})

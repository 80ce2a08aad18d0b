// A fault excuses an exit, or a member that never serves, only if it can have caused that.

import { describe, expect, test } from 'vitest'
import { check } from '../../../src/frontends/testing/testing.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { countEvents } from '../../support/event-count.ts'

const listFailures = (input: ScenarioInput) =>
  runScenario(scenario(input)).failures.map(({ name }) => name)

const BRIEF_DELAY = { at: '6s', delay: { from: 'm1', to: 'm2', by: '1ms' }, duration: '1s' }

type Step = NonNullable<ScenarioInput['steps']>[number]

const UNRELATED: readonly Step[] = [
  BRIEF_DELAY,
  { at: '6s', delay: { from: 'm1', to: 'm2', by: '1ms' } },
  { at: '6s', crash: 'm1', duration: '1s' },
  { at: '8s', isolate: 'm3' },
  { at: '10s', pause: 'm3', duration: '1s', 'allow-failure': true },
]

const lateThird = (m3: object, step: Step): ScenarioInput => ({
  cluster: { size: 3, 'boot-at': ['0s', '0s', '7s'] },
  machines: [{ name: 'm3', ...m3 }],
  steps: [step],
  duration: '14s',
})

const BAD_FLAGS = { etcd: { flags: ['--heartbeat-interval=900'] } }

const NEVER_STARTS = {
  'user-data': `#cloud-config
coreos:
  units:
    - name: kv.service
      command: start
      content: |
        [Service]
        EnvironmentFile=/etc/missing
        ExecStart=/usr/bin/etcd
`,
}

describe('an exit for invalid settings', () => {
  test.each(UNRELATED)('fails in spite of %j', (step) => {
    expect(listFailures(lateThird(BAD_FLAGS, step))).toEqual(['exit'])
  })

  test('passes if the scenario asserts it', () => {
    const intended = [{ by: '14s', 'exit-code': 1, on: 'm3' }]
    expect(listFailures({ ...lateThird(BAD_FLAGS, BRIEF_DELAY), expect: intended })).toEqual([])
  })
})

test.each<Step>([
  { at: '6s', delay: { from: 'm1', to: 'm2', by: '1ms' } },
  { at: '6s', 'clock-skew': { machine: 'm2', by: '1ms' } },
])('an exit of a machine that cannot join fails in spite of a lasting %j', (step) => {
  const input: ScenarioInput = {
    'etcd-version': '0.4',
    cluster: { size: 2, spares: 1 },
    steps: [step, { at: '7s', boot: { machine: 'm3', flags: ['-peers=10.10.10.9:7001'] } }],
    duration: '30s',
  }
  expect(listFailures(input)).toEqual(['exit'])
})

describe('a cluster that is never healthy', () => {
  test.each<Step>([
    { at: '1s', delay: { from: '*', to: '*', by: '1ms' } },
    { at: '12s', crash: 'm3' },
    { at: '12s', isolate: 'm1' },
  ])('fails if a member has another token, in spite of %j', (step) => {
    const m3 = { etcd: { flags: ['--initial-cluster-token=other'] } }
    expect(listFailures(lateThird(m3, step))).toEqual(['no-cluster'])
  })

  test.each(UNRELATED)('fails if a member never starts, in spite of %j', (step) => {
    expect(listFailures(lateThird(NEVER_STARTS, step))).toEqual(['no-cluster'])
  })

  test.each<readonly [string, ScenarioInput]>([
    ['a member stays off', lateThird({}, { at: '7.5s', crash: 'm3' })],
    ['a member stays cut off', lateThird({}, { at: '1s', isolate: 'm3' })],
    [
      'the run ends before the recovery',
      lateThird({}, { at: '1s', isolate: 'm3', duration: '13s' }),
    ],
    ['a majority stays off', lateThird({}, { at: '0.5s', crash: ['m1', 'm2'] })],
    [
      'the discovery service hangs',
      {
        cluster: { size: 1, bootstrap: 'discovery' },
        steps: [{ at: '0s', discovery: 'hanging' }],
        duration: '10s',
      },
    ],
  ])('only warns if %s', (_, input) => {
    const { failures, warnings } = runScenario(scenario(input))
    expect(failures).toEqual([])
    expect(warnings.map(({ subject }) => subject)).toContain(
      'was never healthy, and ends unhealthy',
    )
  })
})

test('a search fails soon if no member can serve a write', async () => {
  const before = countEvents()
  const full = { cluster: { size: 3, flags: ['--quota-backend-bytes=8'] }, duration: '20s' }
  await expect(check(full, { runs: 2, shrinkTime: '0s' })).rejects.toThrow('did not recover')
  expect(countEvents() - before).toBeLessThan(300_000)
})

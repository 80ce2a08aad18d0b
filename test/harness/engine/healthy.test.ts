import { describe, expect, test } from 'vitest'
import { ETCD_VERSIONS } from '../../../src/base/version.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { ScenarioInput } from '../../../src/harness/scenario/schema.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

function run(input: Partial<ScenarioInput>): Simulation {
  const simulation = Simulation.start(scenario({ cluster: 3, duration: '25s', ...input }))
  simulation.runToEnd()
  return simulation
}

/** Returns what happened instead of each expectation: an empty string if it holds. */
const check = (input: Partial<ScenarioInput>): readonly string[] =>
  run(input)
    .expectations()
    .map(({ actual }) => actual)

type Steps = NonNullable<ScenarioInput['steps']>

describe.each(ETCD_VERSIONS)('healthy on etcd %s', (version) => {
  test('holds from the bootstrap until a crash, and again after the restart', () => {
    const results = check({
      'etcd-version': version,
      steps: [{ at: '12s', crash: 'follower', duration: '3s' }],
      expect: [
        { at: '1s', healthy: false },
        { by: '10s', since: '0s', healthy: true },
        { always: { healthy: true }, since: '10s', until: '11.9s' },
        { never: { healthy: true }, since: '12s', until: '15s' },
        { by: '25s', since: '12s', healthy: true },
        { always: { healthy: true }, since: '10s' },
      ],
    })
    expect(results).toEqual([
      '',
      '',
      '',
      '',
      '',
      expect.stringMatching(/^etcd is down or paused on m\d since 12s$/),
    ])
  })

  test('does not hold before the last member has booted', () => {
    const simulation = Simulation.start(
      scenario({ 'etcd-version': version, cluster: 3, duration: '20s' }),
    )
    simulation.runUntil(() => simulation.healthProblems()?.length === 0)
    expect(simulation.members().map(({ view }) => view.members.length)).toEqual([3, 3, 3])
  })

  longTest('ends at once when a member is paused or cut off', () => {
    const at = (steps: Steps) =>
      check({ 'etcd-version': version, steps, expect: [{ at: '10s', healthy: true }] })[0]
    expect(at([{ at: '10s', pause: 'follower' }])).toMatch(/down or paused on m\d/)
    expect(at([{ at: '10s', isolate: 'follower' }])).toMatch(/separates m\d from the leader/)
  })
})

describe('healthy', () => {
  test.each<[string, Steps, string]>(
    sampleCases([
      ['a removed member', [{ at: '10s', etcdctl: 'member remove $m3' }], ''],
      [
        'a removed member that has crashed',
        [
          { at: '9s', crash: 'm3' },
          { at: '15s', etcdctl: 'member remove $m3' },
        ],
        '',
      ],
      [
        'a member that was added but not started',
        [{ at: '10s', etcdctl: 'member add m4 --peer-urls=http://10.10.10.4:2380' }],
        'no etcd runs as the member that is listed at 10.10.10.4',
      ],
      [
        'a second entry for the address of a member',
        [{ at: '10s', etcdctl: 'member add m4 --peer-urls=http://10.10.10.3:2390' }],
        'no etcd runs as the member that is listed at 10.10.10.3',
      ],
      [
        'a lost quorum',
        [{ at: '10s', crash: ['m1', 'm2'] }],
        'etcd is down or paused on m1 and m2; etcd on m3 follows no leader',
      ],
    ]),
  )('judges %s', (_, steps, actual) => {
    expect(check({ steps, expect: [{ at: '25s', healthy: true }] })).toEqual([actual])
  })

  test('does not hold for two clusters', () => {
    const machines = [{ name: 'm4', 'private-ipv4': '10.10.10.4', etcd: { flags: [] } }]
    expect(check({ machines, expect: [{ at: '25s', healthy: true }] })).toEqual([
      'there are 2 clusters: m1 to m3; m4',
    ])
  })

  test('ignores a machine that never boots', () => {
    const machines = [
      { name: 'm4', 'private-ipv4': '10.10.10.4', 'boot-at': 'never', etcd: { flags: [] } },
    ]
    expect(check({ machines, expect: [{ at: '25s', healthy: true }] })).toEqual([''])
  })

  test('does not hold while an alarm blocks writes', () => {
    const results = check({
      cluster: { size: 3, flags: ['--quota-backend-bytes=1'] },
      steps: [{ at: '10s', etcdctl: 'put a b', 'allow-failure': true }],
      expect: [{ at: '25s', healthy: true }],
    })
    expect(results).toEqual(['an alarm blocks writes on m1 to m3'])
  })

  test.each<Steps[number]>(
    sampleCases([
      { at: '10s', isolate: 'leader', duration: '6s' },
      { at: '10s', pause: 'follower', duration: '6s' },
      { at: '10s', crash: 'leader', duration: '6s' },
      { at: '10s', firewall: { from: '*', to: '*', port: 2380 } },
    ]),
  )('agrees with a write through every member: %j', (fault) => {
    const simulation = Simulation.start(scenario({ cluster: 3, steps: [fault], duration: '1m' }))
    const machines = ['m1', 'm2', 'm3']
    for (const time of ['9s', '10.1s', '14s', '25s'] as const) {
      simulation.runUntil(time)
      const fork = simulation.fork()
      fork.apply(machines.map((to) => ({ put: { key: '/a', value: '1', to }, as: to })))
      fork.runUntil(fork.now + 500_000)
      const isWritable = machines.every((name) => fork.stepMonitor.outcomeOf(name)?.exitCode === 0)
      expect([time, simulation.healthProblems()?.length === 0]).toEqual([time, isWritable])
    }
  })

  longTest('does not change the run', () => {
    const always = { always: { healthy: true }, since: '10s' }
    expect(run({ expect: [always] }).fingerprint).toBe(run({}).fingerprint)
  })
})

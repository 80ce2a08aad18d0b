// How etcdctl and v3 discovery leave a member that is dead, is not ready or is a learner.

import { describe, expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

/** Returns those of the seeds from 1 to `count` with which a scenario does not pass. */
function listFailingSeeds(input: object, count: number): number[] {
  const parsed = scenario(input as ScenarioInput)
  return Array.from({ length: count }, (_, index) => index + 1).filter(
    (seed) => runScenario(parsed, { seed }).verdict.kind !== 'passed',
  )
}

const exitOf = (id: string) => ({ event: { kind: 'etcdctl.exited', id } })
const outputOf = (id: string) => ({ event: { kind: 'etcdctl.output', id } })

describe('a renewal that is unacknowledged for 6 s', () => {
  /** Measured: 18 of 18 holders kept their locks. */
  test('goes to another member, so the holder keeps its lock', () => {
    const steps = [
      { at: '5s', etcdctl: 'lock job --ttl=15', as: 'holder' },
      { at: '11s', crash: 'follower' },
    ]
    const input = { cluster: 3, steps, expect: [{ never: exitOf('holder') }], duration: '40s' }

    expect(listFailingSeeds(input, 15)).toEqual([])
  })

  /** The renewal of 21 s times out at 27 s. The watch's own ping would fail only at 32 s. */
  test('takes the watch of a waiter along, since they share a connection', () => {
    const steps = [
      { at: '5s', etcdctl: { run: 'lock job --ttl=60', to: 'm3' }, as: 'a', 'allow-failure': true },
      { at: '6s', etcdctl: { run: 'lock job --ttl=15', from: 'bob', to: ['m1', 'm2'] }, as: 'b' },
      { at: '16.5s', crash: 'm1' },
      { at: '21s', etcdctl: { run: 'lease revoke $a', to: 'm3' } },
    ]
    const cluster = { size: 3, 'boot-at': ['0s', '8s', '0s'] }
    const acquired = { by: '29s', since: '21s', ...outputOf('b') }
    const input = { cluster, hosts: ['bob'], steps, expect: [acquired], duration: '29s' }

    expect(listFailingSeeds(input, 2)).toEqual([])
  })

  /** The lease is renewed at 9.5 s, and next at 13 s. */
  const cutHolder = (duration: string, expectations: readonly object[]) => ({
    cluster: 1,
    hosts: ['alice', 'bob'],
    steps: [
      { at: '6s', etcdctl: { run: 'lock job', from: 'alice' }, as: 'a', 'allow-failure': true },
      { at: '7s', etcdctl: { run: 'lock job', from: 'bob' }, as: 'b', 'allow-failure': true },
      { at: '12s', isolate: 'alice', duration },
    ],
    expect: expectations,
    duration: '35s',
  })

  /** Measured: 12 of 12 holders lost their locks. */
  test.each(['5s', '7s'])('costs a lock with the default TTL in a cut of %s', (duration) => {
    const lost = { at: '21s', response: 'a', output: { contains: 'session expired' } }

    expect(listFailingSeeds(cutHolder(duration, [lost]), 2)).toEqual([])
  })

  /** The last retransmission before the timeout is at 16 s, and the next would be at 19.2 s. */
  test('is not delivered after the heal, so the waiter gets the lock in time', () => {
    const acquired = { by: '21s', since: '19s', ...outputOf('b') }

    expect(listFailingSeeds(cutHolder('5s', [acquired]), 2)).toEqual([])
  })

  test('keeps its connection if a retransmission gets through before that', () => {
    const kept = [
      { never: exitOf('a') },
      { never: { event: { kind: 'http.failed' } }, since: '6s' },
    ]

    expect(listFailingSeeds(cutHolder('3s', kept), 2)).toEqual([])
  })
})

/** All members restart at 10 s. m1 stays alone and so never becomes ready, and the others at 14 s. */
const RESTART_WITH_M1_CUT = [
  { at: '9s', partition: [['m1'], ['m2'], ['m3']], duration: '5s' },
  { at: '9s', partition: [['m1'], ['m2', 'm3']] },
  { at: '10s', crash: ['m1', 'm2', 'm3'], duration: '100ms' },
]

describe('a call to a member that is not ready', () => {
  test.each([
    ['put a 1 --command-timeout=15s', 'OK'],
    ['lock job', 'job/'],
  ])('moves to one that serves: %s', (etcdctl, contains) => {
    const steps = [...RESTART_WITH_M1_CUT, { at: '13s', etcdctl, as: 'call' }]
    const expectations = [{ at: '28s', response: 'call', output: { contains } }]

    expect(
      listFailingSeeds({ cluster: 3, steps, expect: expectations, duration: '28s' }, 4),
    ).toEqual([])
  })

  test('moves if it renews the lease of a lock', () => {
    const lock = { at: '5s', etcdctl: 'lock job --ttl=30', as: 'holder' }
    const stayApart = { at: '9s', partition: [['m2'], ['m3']], duration: '12s' }
    const steps = [lock, stayApart, ...RESTART_WITH_M1_CUT]
    const input = { cluster: 3, steps, expect: [{ never: exitOf('holder') }], duration: '45s' }

    expect(listFailingSeeds(input, 8)).toEqual([])
  })

  const WRITTEN_ONCE = { response: 'get', output: { contains: 'one version' } }
  const countVersions = (at: string) => ({
    at,
    etcdctl: { run: 'txn', input: 'ver("a") = "1"\n\nget verdict\n\n\n' },
    as: 'get',
  })

  test('is not executed by that member too, even if the FIN is lost', () => {
    const steps = [
      { at: '5s', etcdctl: 'put verdict "one version"' },
      { at: '9s', partition: [['m1'], ['m2'], ['m3']], duration: '5s' },
      { at: '9s', partition: [['m1'], ['m2', 'm3']], duration: '14s' },
      { at: '10s', crash: ['m1', 'm2', 'm3'], duration: '100ms' },
      { at: '13s', etcdctl: { run: 'put a 1 --command-timeout=15s', from: 'alice' } },
      { at: '13.5s', partition: [['alice'], ['m1']] },
      countVersions('40s'),
    ]
    const expectations = [{ at: '41s', ...WRITTEN_ONCE }]
    const input = { cluster: 3, hosts: ['alice'], steps, expect: expectations, duration: '41s' }

    expect(listFailingSeeds(input, 3)).toEqual([])
  })

  test('is applied once if the members become ready at about the same time', () => {
    const steps = [
      { at: '1.5s', etcdctl: 'put a 1' },
      { at: '7s', etcdctl: 'put verdict "one version"' },
      countVersions('7.5s'),
    ]
    const cluster = { size: 3, 'boot-at': '0s..1s' }
    const input = { cluster, steps, expect: [{ at: '8s', ...WRITTEN_ONCE }], duration: '8s' }

    expect(listFailingSeeds(input, 120)).toEqual([])
  })

  test('stays once that member has executed it, although the response is lost', () => {
    const steps = [
      { at: '5s', etcdctl: 'put verdict "one version"' },
      { at: '9s', partition: [['m1'], ['m2'], ['m3']], duration: '5s' },
      { at: '10s', crash: ['m1', 'm2', 'm3'], duration: '100ms' },
      { at: '12s', partition: [['alice'], ['m2', 'm3']], duration: '12s' },
      {
        at: '13s',
        etcdctl: { run: 'put a 1 --command-timeout=15s', from: 'alice' },
        'allow-failure': true,
      },
      { at: '13.5s', 'partition-oneway': { from: 'm1', to: 'alice' } },
      countVersions('30s'),
    ]
    const expectations = [{ at: '31s', ...WRITTEN_ONCE }]
    const input = { cluster: 3, hosts: ['alice'], steps, expect: expectations, duration: '31s' }

    expect(listFailingSeeds(input, 3)).toEqual([])
  })
})

const ONLY_M1 = { size: 3, 'boot-at': ['0s', '7d', '7d'] }

test.each([
  ['a watch', { cluster: ONLY_M1, steps: [{ at: '30s', etcdctl: 'watch a' }] }],
  ['a lock', { cluster: ONLY_M1, steps: [{ at: '30s', etcdctl: 'lock a' }] }],
  [
    'v3 discovery',
    {
      cluster: { size: 1, bootstrap: 'discovery', 'boot-at': ['4s'] },
      discovery: { members: 3, size: 2 },
      steps: [
        { at: '9s', crash: ['discovery-2', 'discovery-3'] },
        { at: '9.5s', kill: 'discovery' },
      ],
    },
  ],
  [
    'a watch that a learner has refused',
    {
      'etcd-version': '3.4',
      cluster: { size: 1, spares: 1 },
      hosts: ['bob'],
      steps: [
        { at: '7s', join: { machine: 'm2', learner: true } },
        { at: '13s', partition: [['bob'], ['m1']] },
        { at: '15s', etcdctl: { run: 'watch a', from: 'bob', to: ['m2', 'm1'] } },
      ],
    },
  ],
])(
  'a week in which %s waits for a member that serves is skipped',
  (_, input) => {
    const week = { ...input, 'allow-etcd-failure': true, duration: '7d' }
    const { end } = runScenario(scenario(week as ScenarioInput), { maxEvents: 300_000 })

    expect(end.kind).toBe('time-reached')
  },
  120_000,
)

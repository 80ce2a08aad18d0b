// The times in the comments were measured with etcd 3.4.23 and 3.5.30, in network namespaces whose
// nftables rules dropped incoming packets.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import type { EtcdVersion } from '../../../../src/base/version.ts'
import { type Run, runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { describeLong, longTest, sampleCases } from '../../../support/long-suite.ts'
import { resultsOf } from '../bare-cluster.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const FAULT_AT = 12

/** Three members, of which m1 leads when the steps begin. */
const withLeaderM1 = (version: EtcdVersion, steps: Steps, duration: string) =>
  scenario({
    'etcd-version': version,
    cluster: 3,
    steps: [{ at: '8s', etcdctl: { run: 'move-leader $m1', to: 'leader' }, as: 'lead' }, ...steps],
    duration,
  })

/** Returns the seconds from the fault to a machine's first journal line with a text after it. */
function secondsUntil(run: Run, name: string, text: string): number | undefined {
  const line = [...run.trace.from(1)].find(
    ({ t, machine, event }) =>
      t > seconds(FAULT_AT) &&
      machine === name &&
      event.kind === 'journal.line' &&
      event.text.includes(text),
  )
  return line && line.t / seconds(1) - FAULT_AT
}

describe('a member that loses power', () => {
  const crash = { at: '12s', crash: 'm3' }

  test('becomes inactive after 5 s on 3.4', () => {
    const run = runScenario(withLeaderM1('3.4', [crash], '30s'))
    expect(secondsUntil(run, 'm1', 'became inactive')).toBeLessThanOrEqual(5)
    expect(secondsUntil(run, 'm2', 'became inactive')).toBeLessThanOrEqual(5)
  })

  longTest('is noticed by the write timeout and by TCP keep-alive from 3.5 on', () => {
    const run = runScenario(withLeaderM1('3.5', [crash], '200s'))
    // 69.2 to 70.4 s on the leader, and 165 to 166 s on the follower.
    expect(secondsUntil(run, 'm1', 'became inactive')).toBeCloseTo(70, -0.5)
    expect(secondsUntil(run, 'm1', 'on stream Message (write tcp')).toBeCloseTo(70, -0.5)
    expect(secondsUntil(run, 'm2', 'became inactive')).toBeCloseTo(165, -0.6)
    expect(secondsUntil(run, 'm2', 'read: connection timed out')).toBeCloseTo(165, -0.6)
  })

  longTest('is noticed by a member whose clock drifts', () => {
    const drift = { at: '0s', 'clock-skew': { machine: 'm2', drift: 100 } }
    const run = runScenario(withLeaderM1('3.5', [drift, crash], '200s'))
    expect(secondsUntil(run, 'm2', 'read: connection timed out')).toBeCloseTo(165, -0.6)
  })

  test.each(
    sampleCases([
      ['3.4', '1 Error: etcdserver: unhealthy cluster', '0 OK'],
      ['3.5', '0 Member', '1 Error: context deadline exceeded'],
    ] as const),
  )('on %s, decides whether a healthy member can be removed', (version, remove, put) => {
    const steps: Steps = [
      crash,
      { at: '27s', etcdctl: { run: 'member remove $m2', to: 'm1' }, as: 'remove' },
      { at: '30s', etcdctl: { run: 'put a 1', to: 'm1', timeout: '2s' }, as: 'put' },
    ]
    expect(resultsOf(runScenario(withLeaderM1(version, steps, '34s')))).toMatchObject({
      remove: expect.stringContaining(remove),
      put,
    })
  })

  longTest.each([
    ['3.5', '0 a\n1'],
    ['3.6', '1 '],
  ] as const)('on %s, decides when a removed leader exits', (version, read) => {
    const get = (at: string, flags: string) => ({
      at,
      etcdctl: { run: `get a ${flags}`, to: 'm1', timeout: '1s' },
    })
    const steps: Steps = [
      { at: '10s', etcdctl: { run: 'put a 1', to: 'm1' } },
      crash,
      { at: '27s', etcdctl: { run: 'member remove $m1', to: 'm2' } },
      { ...get('45s', '--consistency=s'), as: 'serializable' },
      { ...get('45s', '--consistency=l'), as: 'linearizable' },
      { ...get('900s', '--consistency=s'), as: 'later' },
    ]
    expect(resultsOf(runScenario(withLeaderM1(version, steps, '905s')))).toMatchObject({
      serializable: expect.stringContaining(read),
      linearizable: expect.stringMatching(/^1 /),
      later: expect.stringMatching(/^1 /),
    })
  })

  longTest('rejoins at once after a reboot, and resets the old streams at the next probe', () => {
    const steps: Steps = [
      { ...crash, duration: '10s' },
      { at: '30s', etcdctl: { run: 'put a 1', to: 'm3' }, as: 'put' },
    ]
    const run = runScenario(withLeaderM1('3.5', steps, '60s'))
    expect(resultsOf(run)).toMatchObject({ put: '0 OK' })
    expect(secondsUntil(run, 'm2', '"stream-reader-type"')).toBeCloseTo(30, -0.6)
  })
})

describeLong('an isolated follower', () => {
  const isolate = (duration: number) => ({ at: '12s', isolate: 'm3', duration: `${duration}s` })

  // 3.5.30 served the first read 3.2, 4.0, 24.0 and 1.5 s after the heal.
  test.each([
    ['3.4', 30, 0, 3],
    ['3.5', 4, 2, 4],
    ['3.5', 10, 2, 5],
    ['3.5', 30, 20, 25],
    ['3.5', 190, 0, 3],
  ] as const)('on %s, after %i s, returns in %i to %i s', (version, duration, min, max) => {
    const healedAt = FAULT_AT + duration
    const read = { run: 'get a', to: 'm3', timeout: '1s' }
    const reads = Array.from({ length: 30 }, (_, n) => ({
      at: `${healedAt + n}s`,
      etcdctl: read,
      as: `after-${n}`,
    }))
    const steps = [isolate(duration), ...reads]
    const results = resultsOf(runScenario(withLeaderM1(version, steps, `${healedAt + 32}s`)))
    const waited = reads.findIndex(({ as }) => results[as]?.startsWith('0'))
    expect(waited).toBeGreaterThanOrEqual(min)
    expect(waited).toBeLessThanOrEqual(max)
  })
})

longTest('a paused member stays active from 3.5 on, because its kernel answers the probes', () => {
  const pause = [{ at: '12s', pause: 'm3' }]
  const inactiveOn = (version: EtcdVersion) =>
    secondsUntil(runScenario(withLeaderM1(version, pause, '200s')), 'm2', 'became inactive')
  expect(inactiveOn('3.4')).toBeLessThanOrEqual(5)
  expect(inactiveOn('3.5')).toBeUndefined()
})

// Source: `etcdsim confirm` with 3.4.23, 3.5.30, 3.6.14 and 3.7.1.
describeLong('a member that cannot dial out', () => {
  test.each(['3.4', '3.5', '3.6', '3.7'] as const)(
    'follows the leader again after a clean restart on %s',
    (version) => {
      const steps: Steps = [
        { at: '11s', firewall: { from: 'm3', port: 2380, action: 'reject' } },
        { at: '12s', reboot: 'm3' },
        { at: '24s', etcdctl: { run: 'put /a 1', to: 'm3' } },
      ]

      const run = runScenario(withLeaderM1(version, steps, '30s'))

      expect(run.failures).toEqual([])
      expect(secondsUntil(run, 'm1', 'became inactive')).toBeLessThan(2)
    },
  )
})

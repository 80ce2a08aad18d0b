// The situations in which `healthy` or `split-brain` needs more than the members' roles. The law behind
// the first group is in test/laws/healthy.ts.

import { describe, expect, test } from 'vitest'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario, type Step } from '../../../src/index.ts'

const run = (yaml: string) =>
  runScenario(parseScenario(yaml, { file: 'health.yaml', read: () => undefined }))

const expectPass = (yaml: string) =>
  expect(run(yaml).failures.map(({ message }) => message)).toEqual([])

describe('a write and a read through each member succeed at the first healthy instant', () => {
  const link = { from: 'm1', to: ['m2', 'm3'] }

  test.each<[string, Step, `${number}${'s' | 'ms'}`]>([
    ['a stream that waits for a retransmission', { isolate: 'leader' }, '7s'],
    ['a stream that is dead at one end', { 'half-open': 'follower' }, '1ms'],
    ['a stream that was reset', { 'reset-connections': 'follower' }, '1ms'],
    ['heavy packet loss', { 'packet-loss': { ...link, rate: '85%' } }, '20s'],
    ['a hold', { hold: link }, '20s'],
    ['the shutdown of a machine', { reboot: 'follower' }, '1ms'],
    ['a drop-message that is still armed', { 'drop-message': { from: 'm2', to: 'm3' } }, '1ms'],
  ])('after %s', async (_, fault, duration) => {
    for (const seed of [1, 2, 3, 42]) {
      await simulate(3, { seed }, async (world) => {
        await world.apply(fault)
        await world.advance(duration)
        await world.apply({ 'stop-faults': true })
        const before = Date.now()

        await world.eventually({ healthy: true })

        // A stall ends without an event, and the wait must still notice that.
        expect(Date.now() - before).toBeLessThan(40_000)
        await world.apply(world.members.map((to) => ({ get: { key: 'a', to } })))
        await world.apply(world.members.map((to) => ({ put: { key: 'a', value: to, to } })))
      })
    }
  })
})

test.each(['leader', 'follower'])(
  'an fsync on the %s that outlasts its fault is waited for',
  (role) =>
    simulate(3, { seed: 1 }, async (world) => {
      await world.apply({ 'slow-disk': { machine: role, by: '8s' } })
      await world.apply({ put: { key: 'a', value: '1', timeout: '100ms' }, 'allow-failure': true })
      await world.apply({ 'stop-faults': true })

      await world.eventually({ healthy: true })

      await world.apply(world.members.map((to) => ({ put: { key: 'a', value: to, to } })))
    }),
)

test('stop-faults disarms a drop-message', () =>
  simulate(3, { seed: 1 }, async (world) => {
    await world.apply({ 'drop-message': { from: 'leader', to: 'follower' }, 'allow-failure': true })
    await world.apply({ 'stop-faults': true })
    await world.advance('1s')

    expect(world.simulation.world.effects.all.find(isDrop)?.touched).toBe(0)
  }))

const isDrop = ({ action }: { action: { kind: string } }) => action.kind === 'drop-message'

test('a leader that transfers is not healthy, until it gives up', () =>
  expectPass(`
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 9s, delay: { from: m1, to: m2, by: 300ms }, duration: 3s }
  - { at: 10s, etcdctl: { run: move-leader $m2, to: m1 }, allow-failure: true }
expect:
  - { at: 10.2s, healthy: false }
  - { by: 15s, since: 10.2s, healthy: true }
duration: 15s`))

test.each([
  'packet-loss: { from: "*", to: "*", rate: 5% }',
  'delay: { from: m1, to: [m2, m3], by: 300ms }',
  'reorder: { from: "*", to: "*", rate: 50%, by: 50ms }',
])('healthy does not flap under a workload with %s', (fault) =>
  expectPass(`
cluster: 3
steps: [{ at: 6s, workload: { for: 15s } }, { at: 7s, ${fault}, duration: 15s }]
expect: [{ always: { healthy: true }, since: 6s }]
duration: 25s`),
)

test('a listed member that runs as a standby is not healthy', () =>
  expect(
    run(`
etcd-version: "0.4"
seed: 11
allow-etcd-failure: true
cluster: { size: 3, spares: 1 }
steps:
  - { at: 12000.001ms, put: { key: /probe, value: "0" } }
  - { at: 13000.001ms, workload: { for: 30s, clients: 1, pause: 400ms } }
  - { at: 13000.001ms, partition: [[m1], [m2]] }
  - { at: 16740.002ms, join: m4, allow-failure: true }
  - { at: 16744.003ms, partition: [[m1], [m3]] }
  - { at: 34598.004ms, heal: true }
expect:
  - { at: 35s, event: { kind: standby.started, machine: m4 }, members: [m1, m2, m3, m4] }
  - { at: 35s, healthy: false }
duration: 90s`).failures,
  ).toEqual([]))

describe('after a cluster has been replaced', () => {
  const replace = (steps: string, expectation: string) => `
cluster: { size: 3, spares: 4, bootstrap: discovery }
discovery: { tokens: [fresh] }
allow-etcd-failure: true
steps:
  - { at: 30s, boot: { machine: [m4, m5, m6], flags: [--discovery-token=fresh] } }
  ${steps}
expect: [{ at: 60s, ${expectation} }]
duration: 60s`
  const crashAt = (time: string) => `- { at: ${time}, crash: [m1, m2, m3] }`
  const put = '\n  - { at: 50s, put: { key: a, value: b } }'

  test.each(['20s', '40s'])('its machines do not count if they lose power at %s', (time) =>
    expectPass(replace(crashAt(time) + put, 'healthy: true, store: { a: b }, on: m4')),
  )

  test('nor does a machine that has tried its token, and is off', () =>
    expectPass(
      replace(
        `${crashAt('10s')}\n  - { at: 12s, boot: m7 }\n  - { at: 50s, crash: m7 }`,
        'healthy: true',
      ),
    ))

  test('nor does a spare that has failed to join the new cluster, and is off', () =>
    expectPass(
      replace(
        `${crashAt('10s')}\n  - { at: 12s, boot: m7 }
  - { at: 40s, reboot: { machine: m7, flags: [--discovery-token=fresh] } }
  - { at: 55s, crash: m7 }`,
        'healthy: true',
      ),
    ))

  test.each([
    ['one of its machines still runs', '- { at: 20s, crash: [m1, m2] }'],
    ['a new member is off', `${crashAt('20s')}\n  - { at: 50s, crash: m6 }`],
    ['a machine keeps trying the stale token', `${crashAt('10s')}\n  - { at: 12s, boot: m7 }`],
  ])('it is unhealthy if %s', (_, steps) => expectPass(replace(steps, 'healthy: false')))
})

describe('split-brain', () => {
  const force = '{ at: 15s, reboot: { machine: m1, flags: [--force-new-cluster] } }'
  const listSplits = (yaml: string) =>
    run(
      `${yaml}\nallow-etcd-failure: true\nexpect: [{ never: { diagnosis: split-brain } }]\nduration: 45s`,
    ).failures.filter(({ kind }) => kind === 'expectation').length

  test('names a forced start beside a working majority', () =>
    expect(
      listSplits(`cluster: 3\nsteps: [{ at: 10s, partition: [[m1], [m2, m3]] }, ${force}]`),
    ).toBe(1))

  test('names a machine that bootstraps alone while the others list it', () =>
    expect(
      listSplits(`
cluster: 3
steps:
  - { at: 10s, crash: { machine: m1, disk: wiped } }
  - { at: 15s, boot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380"] } }`),
    ).toBe(1))

  test.each([
    ['a deposed leader', 'cluster: 3\nsteps: [{ at: 10s, pause: leader }]'],
    [
      'a deposed leader of 0.4',
      'etcd-version: "0.4"\ncluster: 3\nsteps: [{ at: 20s, isolate: leader }]',
    ],
    [
      'the forced recovery of a dead cluster',
      `cluster: 3\nsteps: [{ at: 10s, crash: [m2, m3] }, ${force}]`,
    ],
    [
      'independent clusters',
      `cluster: { size: 1, spares: 1 }
steps: [{ at: 10s, boot: { machine: m2, flags: ["--initial-cluster=m2=http://10.10.10.2:2380", --initial-cluster-state=new] } }]`,
    ],
  ])('does not name %s', (_, yaml) => expect(listSplits(yaml)).toBe(0))
})

test('a delay below 100 ms explains the exit of a member of 0.4, whose dial takes at most 50 ms', () =>
  expectPass(`
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 5s, 15s] }
steps: [{ at: 4s, delay: { from: m1, to: m2, by: 80ms }, duration: 30s }]
expect: [{ at: 70s, healthy: true }]
duration: 70s`))

test.each(['k', 'k/audit/x'])('on 0.4, the key %s does not disturb the audit', async (key) => {
  await check({ 'etcd-version': '0.4', cluster: 3 }, { seed: 1, runs: 3 }, async (world) => {
    await world.apply({ put: { key, value: 'x' }, 'allow-failure': true })
  })
})

// Which step leaves a machine unable to recover, and when its waiver accounts for a failed audit.

import { describe, expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { recordsOf } from '../../../src/harness/engine/run-view.ts'
import {
  addNotServing,
  findRemoval,
  listUnhealthyWaivers,
  listWaivers,
  waiveRecovery,
} from '../../../src/harness/verdict/waivers.ts'
import type { Simulation } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'
import { fillDisk, finish, start } from './finish.ts'

const ONE = 'cluster: 1\nduration: 12s'
const THREE = 'cluster: 3\nduration: 12s'
const CHECK = { audit: { audit: true }, serving: [], waivers: [] } as const

const stateOf = (run: Simulation, machine: string) => listWaivers(run, [machine])[0]?.state

describe('lost data', () => {
  const SNAPSHOTS =
    'etcd-version: "3.4"\ncluster: { size: 3, flags: [--snapshot-count=1] }\nduration: 22s'
  const WIPE = '{ at: 20s, wipe: { machine: m3, file: database } }'

  test('waives a member that refuses to start without its database', () => {
    const run = finish(SNAPSHOTS, [WIPE.replace('20s', '8s'), '{ at: 9s, reboot: m3 }'])

    expect(stateOf(run, 'm3')).toBe('wiped')
  })

  test.each([
    ['has never exited', []],
    ['has served since its last exit', fillDisk('m3')],
  ])('does not waive a member that has lost only its database, and %s', (_, steps) => {
    expect(stateOf(finish(SNAPSHOTS, [...steps, WIPE]), 'm3')).toBeUndefined()
  })

  test('does not waive a member that has made progress since, and then restarts', () => {
    const run = start('cluster: 1\nduration: 20s', [
      '{ at: 4s, crash: { machine: m1, disk: wiped }, duration: 1s }',
      '{ at: 10s, put: { key: a } }',
      '{ at: 11s, reboot: m1 }',
    ])
    run.runUntil('9s')
    expect(stateOf(run, 'm1')).toBe('wiped')

    while (recordsOf(run, 'etcd.started', 'm1').length < 3) run.runUntil(run.now + ms(1))
    expect(stateOf(run, 'm1')).toBeUndefined()
  })

  test('does not waive a machine that was added again after it', () => {
    const run = finish('cluster: 3\nduration: 14s', [
      '{ at: 9s, remove-member: m3 }',
      '{ at: 10s, wipe: m3 }',
      '{ at: 12s, etcdctl: { run: "member add m3 --learner --peer-urls=http://10.10.10.3:2380", to: m1 } }',
    ])

    expect(stateOf(run, 'm3')).toBeUndefined()
  })
})

describe('a changed address', () => {
  const LAX = 'cluster: { size: 3, flags: [--strict-reconfig-check=false] }\nduration: 14s'
  const reboot = (flag: string) => `{ at: 6s, reboot: { machine: m3, flags: ["${flag}"] } }`
  const MOVE =
    '{ at: 11s, etcdctl: { run: "member update $m3 --peer-urls=http://10.10.10.3:9", to: m1 } }'

  test.each([
    ['is listed at another port', [MOVE], 'readdressed'],
    [
      'is listed at another port, and another member at its own',
      [
        '{ at: 6s, reboot: m3 }',
        MOVE,
        '{ at: 12s, etcdctl: { run: "member add m4 --learner --peer-urls=http://10.10.10.3:2380", to: m1 } }',
      ],
      'readdressed',
    ],
    ['listens on another port', [reboot('--listen-peer-urls=http://10.10.10.3:9')], 'readdressed'],
    [
      'advertises another port',
      [reboot('--initial-advertise-peer-urls=http://10.10.10.3:9')],
      'readdressed',
    ],
    ['rejects its new settings', [reboot('--no-such-flag')], 'readdressed'],
    ['has a new setting that fits the member list', [reboot('--snapshot-count=50')], undefined],
    ['is listed at a second URL', [MOVE.replace(':9', ':9,http://10.10.10.3:2380')], undefined],
  ])('a member that %s', (_, steps, state) => {
    expect(stateOf(finish(LAX, steps), 'm3')).toBe(state)
  })

  test.each([
    ['lacks a member', [1, 3], 'readdressed'],
    ['is the member list', [3, 1, 2], undefined],
  ])('a joining machine whose --initial-cluster %s', (_, numbers, state) => {
    const peers = numbers.map((n) => `m${n}=http://10.10.10.${n}:2380`)
    const run = start('cluster: { size: 2, spares: 1 }\nduration: 15s', [
      '{ at: 10s, etcdctl: "member add m3 --learner --peer-urls=http://10.10.10.3:2380" }',
      `{ at: 11s, boot: { machine: m3, flags: [--initial-cluster-state=existing, "--initial-cluster=${peers}"] } }`,
    ])
    run.runUntil('11s')
    while (recordsOf(run, 'etcd.configured', 'm3').length === 0) run.runUntil(run.now + ms(1))

    expect(stateOf(run, 'm3')).toBe(state)
  })
})

describe('a machine without a running etcd', () => {
  const BARE = 'machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]\nduration: 8s'
  const START = '{ at: 1s, start: { machine: m1, flags: [--name=m1] } }'

  test.each([
    ['systemd will restart it', ONE, ['{ at: 11s, kill: m1 }']],
    ['it is booting', ONE, ['{ at: 11.99s, reboot: m1 }']],
    ['no step has listed it', BARE, []],
    [
      'it has exited by itself since it was killed',
      BARE,
      [
        START,
        '{ at: 4s, kill: m1 }',
        '{ at: 5s, start: { machine: m1, flags: [--no-such-flag] } }',
      ],
    ],
  ])('has no waiver if %s', (_, scenario, steps) => {
    expect(stateOf(finish(scenario, steps), 'm1')).toBeUndefined()
  })
})

test.each([
  ['the leader', '[[m1], [m3]]', 'cut-off'],
  ['another follower', '[[m2], [m3]]', undefined],
  ['the clients', '[[operator], [m3]]', 'cut-off'],
])(
  'a follower is cut off only from its leader or its clients: a partition from %s',
  (_, groups, state) => {
    const steps = ['{ at: 8s, etcdctl: move-leader $m1 }', `{ at: 11.9s, partition: ${groups} }`]
    const run = finish(THREE, steps)

    expect([stateOf(run, 'm3'), stateOf(run, 'm1')]).toEqual([state, undefined])
  },
)

test('a member that is cut off from its clients must still run', () => {
  const steps = ['{ at: 8s, partition: [[operator], [m3]] }', '{ at: 11s, kill: m3 }']

  expect(stateOf(finish(THREE, steps), 'm3')).toBeUndefined()
})

test('a follower has no waiver for a fault of its leader', () => {
  const run = finish(THREE, ['{ at: 8s, etcdctl: move-leader $m1 }', '{ at: 11.9s, pause: m1 }'])

  expect([stateOf(run, 'm1'), stateOf(run, 'm3')]).toEqual(['cut-off', undefined])
})

test('a removal counts from its request until the machine is added again, and for that machine only', () => {
  const run = finish('cluster: 3\nduration: 14s', [
    '{ at: 9s, remove-member: m3 }',
    '{ at: 12s, etcdctl: { run: "member add m3 --learner --peer-urls=http://10.10.10.3:2380", to: m1 } }',
  ])
  const isRemoved = (machine: string, at: number) => findRemoval(run, machine, ms(at)) !== undefined

  expect([8000, 11_000, 13_000].map((at) => isRemoved('m3', at))).toEqual([false, true, false])
  expect(isRemoved('m2', 11_000)).toBe(false)
})

test.each([
  ['{ at: 6s, crash: m3 }', ['m3']],
  ['{ at: 6s, pause: m3 }', []],
])('beside a permanent fault of m2, %s waives %j', (step, machines) => {
  const run = finish(THREE, ['{ at: 5s, crash: m2, duration: forever }', step])

  expect(listUnhealthyWaivers(run).map(({ machine }) => machine)).toEqual(machines)
})

describe.each(['static', 'discovery'])('with %s bootstrap and m3 off', (bootstrap) => {
  const scenario = `cluster: { size: 3, bootstrap: ${bootstrap} }\nduration: 20s`
  const OFF = '{ at: 14s, crash: m3 }'

  test('the waiver accounts for the audit if the others serve', () => {
    expect(waiveRecovery(finish(scenario, [OFF]), CHECK)).toMatchObject([{ machine: 'm3' }])
  })

  test('the waiver does not account for another member that serves no clients', () => {
    const local =
      '{ at: 8s, reboot: { machine: m2, flags: ["--listen-client-urls=http://127.0.0.1:2379"] } }'

    expect(waiveRecovery(finish(scenario, [local, OFF]), CHECK)).toEqual([])
  })
})

test('a static cluster has to form without a minority that is off', () => {
  const scenario = `cluster: { size: 3, boot-at: 0s, flags: [--heartbeat-interval=900] }\nduration: 8s`

  expect(waiveRecovery(finish(scenario, ['{ at: 1ms, crash: m3 }']), CHECK)).toEqual([])
})

describe('a machine that was never started', () => {
  const scenario = (flags: string) => `machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, "--initial-advertise-peer-urls=http://10.10.10.1:2380", ${flags}] } }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
duration: 4s`
  const PEERS = '"--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"'

  test.each([
    ['new', 'off'],
    ['existing', undefined],
  ])('is waived only if a new cluster lists it: %s', (mode, state) => {
    const run = finish(scenario(`${PEERS}, --initial-cluster-state=${mode}`), [])

    expect([stateOf(run, 'm2'), stateOf(run, 'm3')]).toEqual([state, undefined])
  })
})

describe('a machine that is off the member list', () => {
  test('is waived for its own removal, and not for a later one of another member', () => {
    const run = finish(THREE, ['{ at: 9s, remove-member: m3 }', '{ at: 11s, remove-member: m2 }'])

    expect(listWaivers(run, ['m3'])).toMatchObject([{ state: 'removed', cause: { at: ms(9000) } }])
  })

  test('is not waived before the forced start that drops it, or if it never was a member', () => {
    const run = finish('cluster: { size: 2, spares: 1 }\nduration: 14s', [
      '{ at: 7s, reboot: { machine: m1, flags: [--force-new-cluster] } }',
    ])

    expect(findRemoval(run, 'm2')).toBeDefined()
    expect([findRemoval(run, 'm2', ms(1)), findRemoval(run, 'm3')]).toEqual([undefined, undefined])
  })

  test('is waived for a smaller activeSize of etcd 0.4 only if it was a member', () => {
    const run = finish(
      'etcd-version: "0.4"\ncluster: { size: 4, spares: 1, boot-at: [0s, 2s, 4s, 6s] }\nduration: 25s',
      [
        `{ at: 10s, curl: { url: "http://10.10.10.1:7001/v2/admin/config", method: PUT, body: '{"activeSize":3}' } }`,
        '{ at: 24s, put: { key: a } }',
      ],
    )
    const removals = ['m1', 'm2', 'm3', 'm4', 'm5'].flatMap(
      (name) => findRemoval(run, name)?.t ?? [],
    )

    expect(removals).toEqual([ms(10_000)])
  })
})

test('a waiver names the first fault that still cuts the machine off', () => {
  const run = finish(THREE, [
    '{ at: 8s, etcdctl: move-leader $m1 }',
    '{ at: 9s, clock-skew: { machine: m2, by: 1ms } }',
    '{ at: 9s, isolate: m3 }',
    '{ at: 10s, pause: m3 }',
  ])

  expect(listWaivers(run, ['m3'])[0]?.cause).toMatchObject({
    at: ms(9000),
    text: expect.stringContaining('m3'),
  })
})

test('a waiver of the baseline for a member that does not serve replaces only that of its machine', () => {
  const waivers = listWaivers(finish(THREE, ['{ at: 6s, crash: [m2, m3] }']), ['m2', 'm3'])
  const usual = waivers.slice(1).map((one) => ({ ...one, state: 'not-serving' as const }))

  expect(addNotServing({ ...CHECK, waivers: usual }, waivers)).toMatchObject([
    { machine: 'm3', state: 'not-serving' },
    { machine: 'm2', state: 'off' },
  ])
})

describe('a member at an address that no machine has', () => {
  const LAX = 'cluster: { size: 3, flags: [--strict-reconfig-check=false] }\nduration: 12s'
  const add = (at: string, flags: string) =>
    `{ at: ${at}, etcdctl: "member add m9 ${flags} --peer-urls=http://10.9.9.9:2380" }`

  test.each([
    ['is waived as a voter', '', ['http://10.9.9.9:2380']],
    ['needs no waiver as a learner', '--learner', []],
  ])('%s', (_, flags, machines) => {
    const waivers = waiveRecovery(finish(LAX, [add('8s', flags)]), CHECK)

    expect(waivers.map(({ machine }) => machine)).toEqual(machines)
  })
})

test('discovery waits for a machine that is off, also if another that is off has registered', () => {
  const run = finish('cluster: { size: 5, bootstrap: discovery, boot-at: 0s }\nduration: 10s', [
    '{ at: 1ms, crash: m5 }',
    '{ at: 8s, crash: m4 }',
  ])
  const serving = ['m1', 'm2', 'm3', 'm4', 'm5']

  expect(waiveRecovery(run, { ...CHECK, serving })).toHaveLength(2)
})

test('a waiver names the last removal of a machine', () => {
  const run = finish('cluster: 3\nduration: 14s', [
    '{ at: 9s, remove-member: m3 }',
    '{ at: 11s, etcdctl: { run: member add m3 --peer-urls=no-url, to: m1 }, allow-failure: true }',
  ])

  expect([findRemoval(run, 'm3', ms(10_000))?.t, findRemoval(run, 'm3')?.t]).toEqual([
    ms(9000),
    ms(11_000),
  ])
})

describe('a machine that an application has added, and that was never started', () => {
  const PEER_URLS = ['http://10.10.10.2:2380']
  // An application's request enters the trace only if a step waits for it.
  const scenario = parseText(`etcd-version: "3.4"
cluster: { size: 1, flags: [--enable-v2] }
steps: [{ at: 0s, when: { kind: app.requested }, pause: m1, duration: 1ms }]
machines: [{ name: m2, private-ipv4: 10.10.10.2, bare: true }]
duration: 10s`)

  test.each([
    ['MemberAdd', 'off'],
    ['MemberList', undefined],
  ] as const)('is waived only for a call that adds a member: %s', async (method, state) => {
    await simulate(scenario, { seed: 1 }, async (world) => {
      const message = method === 'MemberAdd' ? { peerUrls: PEER_URLS, isLearner: true } : {}
      await world.runApp(
        async (machine) =>
          void (await world.v3(machine).call(`etcdserverpb.Cluster/${method}`, message)),
        { on: ['m1'] },
      )

      expect(stateOf(world.simulation, 'm2')).toBe(state)
    })
  })

  test.each([
    ['POST', 'members', 'off'],
    ['GET', 'members', undefined],
    ['POST', 'keys/a', undefined],
  ])('is waived only for a request that adds a member: %s /v2/%s', async (method, path, state) => {
    await simulate(scenario, { seed: 1 }, async (world) => {
      const body = method === 'POST' ? JSON.stringify({ peerURLs: PEER_URLS }) : null
      const request = { method, body, headers: { 'content-type': 'application/json' } }
      await world.runApp(async () => void (await fetch(`${world.url('m1')}/v2/${path}`, request)), {
        on: ['m1'],
      })

      expect(stateOf(world.simulation, 'm2')).toBe(state)
    })
  })
})

// A fault explains an exit only if it fits in time, in place and in kind.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { listErrorExits } from '../../../src/harness/verdict/evidence/error-exits.ts'
import { explainExits } from '../../../src/harness/verdict/exits.ts'
import { decideVerdict } from '../../../src/harness/verdict/verdict.ts'
import { fillDisk, finish } from './finish.ts'

/** Returns the cause of the first allowed exit, or undefined if an exit has none. There must be an exit. */
function findCause(scenario: string, steps: readonly string[]): string | undefined {
  const run = finish(scenario, steps)
  expect(listErrorExits(run)).not.toEqual([])
  const { allowed, unexplained } = explainExits(run, [])
  return unexplained ? undefined : allowed[0]?.cause.text
}

describe('a machine that cannot reach the discovery service', () => {
  const SCENARIO =
    'etcd-version: "0.4"\ncluster: { size: 1, spares: 1, bootstrap: discovery }\nduration: 1m'

  test('is excused by a partition that has other machines on its side', () => {
    expect(findCause(SCENARIO, ['{ at: 0s, partition: [[m1, m2], [discovery]] }'])).toContain(
      'partition',
    )
  })

  test.each([
    '{ at: 8s, partition: [[m2], [m1]] }',
    '{ at: 8s, pause: m1, duration: 10s }',
    '{ at: 0s, delay: { from: "*", to: discovery, by: 1ms }, duration: 4s }',
    '{ at: 30s, kill: discovery }',
  ])('at a wrong port is not excused by %s', (fault) => {
    const boot = '{ at: 10s, boot: { machine: m2, flags: ["-discovery=http://10.10.10.1:9/a"] } }'

    expect(findCause(SCENARIO, [fault, boot])).toBeUndefined()
  })
})

test('of two faults that keep a machine from its peer, the one that lasts longer is named', () => {
  const scenario =
    'cluster: 1\nmachines: [{ name: m2, private-ipv4: 10.10.10.2, bare: true }]\nduration: 30s'
  const steps = [
    '{ at: 8s, kill: m1 }',
    '{ at: 9s, delay: { from: m2, to: m1, by: 1ms }, duration: 2s }',
    '{ at: 10s, start: { machine: m2, flags: [--name=m2, --initial-cluster-state=existing, "--initial-advertise-peer-urls=http://10.10.10.2:2380", "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }',
  ]

  expect(findCause(scenario, steps)).toContain('SIGKILL')
})

test('a heartbeat for a removed member explains an exit, also if the leader queues more changes later', () => {
  const file = 'test/fixtures/false-alarms/replaced-under-blocked-leader.yaml'
  const { steps, ...scenario } = parse(readFileSync(file, 'utf8'))
  const update = { run: 'member update $m3 --peer-urls=http://10.10.10.3:2380', to: 'm3' }
  const all = [...steps, { at: '12.5s', etcdctl: update }].map((step) => JSON.stringify(step))

  expect(findCause(stringify(scenario), all)).toContain('remove')
})

describe('the fault of a disk is named', () => {
  const SCENARIO =
    'etcd-version: "3.4"\ncluster: { size: 3, flags: [--snapshot-count=1] }\nduration: 14s'
  const PAUSES = [
    '{ at: 4.5s, pause: m3, duration: 1ms }',
    '{ at: 7.5s, pause: m3, duration: 1ms }',
  ]

  test.each([
    ['full', fillDisk('m3')],
    ['database', ['{ at: 7s, wipe: { machine: m3, file: database } }', '{ at: 8s, reboot: m3 }']],
    ['wipe', ['{ at: 7s, wipe: m3 }', '{ at: 8s, reboot: m3 }']],
  ])('among other faults of its machine: %s', (text, steps) => {
    expect(findCause(SCENARIO, [...PAUSES, ...steps])).toContain(text)
  })
})

describe('an address that is in use', () => {
  const BARE = 'machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]\nduration: 10s'
  const startAt = (at: string, flags: string) =>
    `{ at: ${at}, start: { machine: m1, flags: [${flags}] } }`
  const FIRST = startAt('1s', '--name=a')
  const CLASH = startAt('8s', '"--listen-peer-urls=http://localhost:2379"')

  test('is excused by a second etcd on the machine', () => {
    expect(findCause(BARE, [FIRST, startAt('8s', '--name=b')])).toBeDefined()
  })

  test.each(['{ at: 4s, kill: m1 }', '{ at: 4s, crash: m1, duration: 1s }'])(
    'is not excused by an etcd that %s has ended',
    (end) => expect(findCause(BARE, [FIRST, end, CLASH])).toBeUndefined(),
  )
})

test('an exit of the discovery service is not one of the cluster', () => {
  const run = finish('cluster: { size: 1, bootstrap: discovery }\nduration: 12s', [
    '{ at: 8s, crash: discovery, duration: 1s }',
    '{ at: 8.5s, corrupt-disk: discovery }',
  ])

  expect([...run.trace].some(({ event }) => event.kind === 'process.exited' && event.code)).toBe(
    true,
  )
  expect(listErrorExits(run)).toEqual([])
  expect(decideVerdict(run).failures).toEqual([])
})

test('a DNS fault of another machine does not excuse a wrong name', () => {
  const steps = [
    '{ at: 0s, dns: { from: m1, state: unknown-host } }',
    '{ at: 2s, delay: { from: m2, to: "*", by: 1ms } }',
    '{ at: 3s, boot: { machine: m2, flags: [--discovery-srv=other.test] } }',
  ]
  const run = finish('cluster: { size: 1, spares: 1, bootstrap: dns }\nduration: 8s', steps)

  expect(explainExits(run, [])).toMatchObject({
    allowed: [{ machine: 'm1' }],
    unexplained: { machine: 'm2' },
  })
})

describe('a member with damaged files', () => {
  const SCENARIO = `etcd-version: "3.4"
cluster: { size: 3, flags: [--snapshot-count=5] }
limits: { catch-up-entries: 2 }
duration: 22s`
  const LAG = [
    '{ at: 5s, crash: m3, duration: 6s }',
    ...Array.from(
      { length: 12 },
      (_, index) => `{ at: ${9000 + index * 50}ms, put: { key: a, to: m1 } }`,
    ),
  ]
  const WIPE = '{ at: 17.5s, wipe: { machine: m3, file: snapshot } }'
  const STOP = '{ at: 17s, crash: m3, duration: 1s }'

  test('may exit for the gap that a snapshot from its leader has left in its log', () => {
    expect(findCause(SCENARIO, [...LAG, STOP, WIPE])).toContain('snapshot')
  })

  test('may exit for a corrupt WAL', () => {
    const steps = [STOP, '{ at: 17.5s, corrupt-disk: m3 }']

    expect(findCause(SCENARIO, steps)).toMatch(/corrupt|damage|flip/)
  })
})

test('a full disk explains the exit of the process that ran, and not a later fault of that machine', () => {
  const run = finish(
    'etcd-version: "3.4"\ncluster: { size: 1, flags: [--snapshot-count=1] }\nduration: 8s',
    [...fillDisk('m1'), '{ at: 5.1s, slow-disk: { machine: m1, by: 1ms }, duration: 2s }'],
  )

  expect(explainExits(run, []).allowed).toMatchObject([{ cause: { at: 5_000_000 } }])
})

test('an exit of the baseline does not allow another error on another machine', () => {
  const FULL = 'cluster: { size: 1, bootstrap: discovery, spares: 2 }\nduration: 10s'
  const intended = listErrorExits(finish(FULL, ['{ at: 5s, boot: m2 }']))
  const run = finish(FULL, ['{ at: 5s, boot: { machine: m3, flags: [--no-such-flag] } }'])

  expect(explainExits(run, intended).unexplained).toMatchObject({ machine: 'm3' })
})

describe('a joiner at a wrong port, while the discovery service is down', () => {
  const join = (at: string) =>
    `{ at: ${at}, start: { machine: m9, flags: [--name=m9, --initial-cluster-state=existing, "--initial-advertise-peer-urls=http://10.10.10.9:2380", "--initial-cluster=m1=http://10.10.10.1:9,m9=http://10.10.10.9:2380"] } }`
  const scenario = (bootAt: string) => `etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery, boot-at: ${bootAt} }
machines: [{ name: m9, private-ipv4: 10.10.10.9, bare: true }]
duration: 30s`

  test.each([
    ['is excused if a peer waits for the service', '10s', '9s', '14s', true],
    ['is not excused if the peer had finished before', '10s', '13s', '14s', false],
    ['is not excused if the peer has waited for it long ago', '0s', '1s', '25s', false],
    ['is not excused if the peer began afterwards', '11s', '2s', '14s', false],
  ])('%s', (_, bootAt, faultAt, joinAt, isExcused) => {
    const steps = [`{ at: ${faultAt}, crash: discovery, duration: 1s }`, join(joinAt)]

    expect(findCause(scenario(bootAt), steps) !== undefined).toBe(isExcused)
  })
})

test('a machine may find the cluster full after one of its requests has failed', () => {
  const scenario =
    'etcd-version: "3.5"\ncluster: { size: 1, bootstrap: discovery, spares: 1, flags: [--discovery-fallback=exit] }\nduration: 25s'
  const steps = ['{ at: 8s, drop-response: { from: m2, method: GET } }', '{ at: 8s, boot: m2 }']

  expect(findCause(scenario, steps)).toBeDefined()
})

test('an addition that the peer has applied does not excuse a joiner that gives two peers one name', () => {
  const [m1, m2, m3] = [1, 2, 3].map((n) => `http://10.10.10.${n}:2380`)
  const steps = [
    `{ at: 10s, etcdctl: "member add m3 --learner --peer-urls=${m3}" }`,
    `{ at: 11s, boot: { machine: m3, flags: [--initial-cluster-state=existing, "--initial-cluster=m1=${m1},m1=${m2},m3=${m3}"] } }`,
  ]

  expect(findCause('cluster: { size: 2, spares: 1 }\nduration: 15s', steps)).toBeUndefined()
})

test('of two losses of its database, the later one is named', () => {
  const run = finish(
    'etcd-version: "3.4"\ncluster: { size: 3, flags: [--snapshot-count=1] }\nduration: 14s',
    [
      '{ at: 7s, crash: m3, duration: 2s }',
      '{ at: 7.1s, backup-disk: m3 }',
      '{ at: 7.2s, wipe: { machine: m3, file: database } }',
      '{ at: 7.3s, restore-disk: m3 }',
      '{ at: 7.4s, wipe: { machine: m3, file: database } }',
    ],
  )

  expect(explainExits(run, []).allowed).toMatchObject([{ cause: { at: 7_400_000 } }])
})

test('a stale member list is named before the loss of the disk that has preceded it', () => {
  const steps = [
    '{ at: 3s, etcdctl: { run: move-leader $m1, to: [m1, m2, m3] } }',
    '{ at: 9s, slow-disk: { machine: m1, file: defrag, by: 20s }, duration: 5s }',
    '{ at: 10s, etcdctl: { run: defrag, to: m1, timeout: 30s } }',
    '{ at: 11s, etcdctl: { run: member remove $m3, to: m2 } }',
    '{ at: 12s, crash: { machine: m3, disk: wiped } }',
    '{ at: 13s, etcdctl: { run: "member add m3 --peer-urls=http://10.10.10.3:2380", to: m2 } }',
    '{ at: 14s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }',
  ]

  expect(findCause('cluster: 3\nduration: 35s', steps)).toContain('stale member list')
})

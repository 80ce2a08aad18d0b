import { describe, expect, test } from 'vitest'
import { listErrorExits } from '../../../src/harness/verdict/evidence/error-exits.ts'
import { explainExits, listDistinctExits } from '../../../src/harness/verdict/exits.ts'
import { Simulation } from '../../../src/index.ts'
import { createSubject, parseText } from '../../search/subjects.ts'
import { describeLong, longTest } from '../../support/long-suite.ts'

function finish(scenario: string, steps: readonly string[]): Simulation {
  const simulation = Simulation.start(parseText(`${scenario}\nsteps: [${steps.join()}]`))
  simulation.runToEnd()
  return simulation
}

/** Returns the error of the first exit that none of the steps explains. There must be an exit. */
function findReason(scenario: string, steps: readonly string[]): string | undefined {
  const simulation = finish(scenario, steps)
  expect(listErrorExits(simulation)).not.toEqual([])
  return explainExits(simulation, []).unexplained?.reason
}

describe('a surplus machine that finds the cluster full', () => {
  const FULL = 'cluster: { size: 3, bootstrap: discovery, spares: 1 }\nduration: 26s'
  const BOOT = '{ at: 20s, boot: m4 }'

  longTest.each([
    '{ at: 15s, pause: m2, duration: 10ms }',
    '{ at: 15s, isolate: m2, duration: 10s }',
    '{ at: 15s, delay: { from: m2, to: "*", by: 1ms }, duration: 10s }',
    '{ at: 1s, delay: { from: "*", to: discovery, by: 1ms }, duration: 5s }',
  ])('is not excused by %s', (fault) => {
    expect(findReason(FULL, [fault, BOOT])).toContain('cluster is full')
  })

  test.each([
    '{ at: 20s, delay: { from: m4, to: "*", by: 50ms }, duration: 5s }',
    '{ at: 16s, kill: discovery }',
  ])('is not excused by %s, which has failed none of its requests', (fault) => {
    expect(findReason(FULL, [fault, BOOT])).toContain('cluster is full')
  })
})

test('a kill of the service of 2019 excuses a proxy that was reading the registry', () => {
  const scenario = `etcd-version: "3.5"
cluster: { size: 1, spares: 1, bootstrap: discovery }
discovery: { service: public-2019 }
duration: 10s`
  const read = '{ kind: http.requested, machine: m2, purpose: v2-list }'
  const steps = ['{ at: 6s, boot: m2 }', `{ at: 6s, when: ${read}, nth: 2, kill: discovery }`]

  expect(findReason(scenario, steps)).toBeUndefined()
})

describe('a machine that cannot reach its peers', () => {
  const ONE = `cluster: 1
machines: [{ name: m2, private-ipv4: 10.10.10.2, bare: true }]
duration: 30s`
  const join = (peer: string) =>
    `{ at: 20s, start: { machine: m2, flags: [--name=m2, --initial-cluster-state=existing, "--initial-advertise-peer-urls=http://10.10.10.2:2380", "--initial-cluster=m1=${peer},m2=http://10.10.10.2:2380"] } }`
  const [RIGHT, WRONG] = [join('http://10.10.10.1:2380'), join('http://10.10.10.1:9')]

  test.each([
    '{ at: 6s, crash: m1, duration: 1s }',
    '{ at: 6s, pause: m1 }, { at: 7s, heal: true }',
    '{ at: 19s, firewall: { to: m1, port: 7 }, duration: 5s }',
  ])('is not excused by %s, which is over or touches nothing', (fault) => {
    expect(findReason(ONE, [fault, WRONG])).toContain('cannot fetch cluster info')
  })

  test.each(['{ at: 19s, kill: m1 }', '{ at: 19s, isolate: m1, duration: 9s }'])(
    'is excused by %s',
    (fault) => expect(findReason(ONE, [fault, RIGHT])).toBeUndefined(),
  )
})

longTest('a waiting machine may count a peer twice that a fault has made register again', () => {
  const scenario = `etcd-version: "3.4"
discovery: { service: public-2019 }
cluster: { size: 3, bootstrap: discovery-v2, boot-at: [0s, 0s, 25s] }
duration: 30s`
  const simulation = finish(scenario, ['{ at: 8s, kill: m1 }'])

  expect(listErrorExits(simulation)[0]?.reason).toContain('duplicated name')
  expect(explainExits(simulation, []).unexplained).toBeUndefined()
})

longTest('a lost disk excuses only the exit of its own machine', () => {
  const THREE =
    'cluster: 3\nmachines: [{ name: m4, private-ipv4: 10.10.10.4, bare: true }]\nduration: 20s'
  const lost = '{ at: 8s, crash: { machine: m2, disk: wiped }, duration: 1s }'
  const peers = [1, 2, 3].map((n) => `m${n}=http://10.10.10.${n}:2380`).join()
  const copy = `{ at: 12s, start: { machine: m4, flags: [--name=m3, "--initial-advertise-peer-urls=http://10.10.10.3:2380", "--initial-cluster=${peers}"] } }`

  expect(findReason(THREE, [lost])).toBeUndefined()
  expect(findReason(THREE, [lost, copy])).toContain('has already been bootstrapped')
})

test('a proxy may give up on a silent discovery service', () => {
  const surplus = `etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery, spares: 1 }
duration: 22s`
  const silence = '{ at: 8s, when: { kind: discovery.failed }, discovery: silent, duration: 9s }'

  expect(findReason(surplus, ['{ at: 8s, boot: m2 }', silence])).toBeUndefined()
})

longTest(
  'a machine may keep failing to join a cluster that a fault has left without a leader',
  () => {
    const scenario =
      'etcd-version: "0.4"\nseed: 42\ncluster: { size: 3, bootstrap: discovery }\nduration: 1m'
    const crash =
      '{ at: 1.9s, when: { kind: raft.appended, machine: m1 }, crash: m1, duration: 62ms }'

    expect(findReason(scenario, [crash])).toBeUndefined()
  },
)

longTest('a machine may fail to join a cluster that a known bug has left without a quorum', () => {
  const text = `etcd-version: "0.4"
allow-etcd-failure: true
cluster: { size: 3, bootstrap: static, boot-at: 0s..4s }
duration: 6s`
  const when = { kind: 'http.responded', machine: ['m1', 'm2', 'm3'] }
  const cut = (from: string) => ({ 'partition-oneway': { from, to: '*' } })

  const { exemptions } = createSubject(text, {}, '682151').run(0, [
    { at: '790ms', crash: 'leader', duration: '1.433s' },
    { at: '1.8s', when, nth: 3, ...cut('event-machine'), duration: '923ms' },
    { at: '2.011s', ...cut('leader'), duration: '209ms' },
  ])

  expect(exemptions[0]).toMatchObject({ kind: 'set-aside', bug: 'added-but-never-joined' })
})

describe('a member whose SRV lookup fails', () => {
  const ONE = 'cluster: { size: 1, bootstrap: dns }\nduration: 8s'

  test.each(['silent', 'unknown-host', 'wrong-address'])(
    'is excused by DNS that is %s',
    (state) => {
      expect(findReason(ONE, [`{ at: 0s, dns: { state: ${state} } }`])).toBeUndefined()
    },
  )

  test('is not excused by a DNS fault that is over', () => {
    const steps = [
      '{ at: 0s, dns: { state: silent }, duration: 2s }',
      '{ at: 15s, crash: { machine: m1, disk: wiped } }',
      '{ at: 16s, boot: { machine: m1, flags: [--discovery-srv=other.test] } }',
    ]

    expect(findReason(ONE.replace('8s', '20s'), steps)).toContain('other.test: no such host')
  })
})

describeLong('a written cause excuses the exit', () => {
  const V2 = 'etcd-version: "3.5"\ncluster: { size: 3, bootstrap: discovery }\nduration: 40s'
  const SPARE = 'etcd-version: "3.4"\ncluster: { size: 3, spares: 1 }\nduration: 30s'
  const PEERS = [1, 2, 3, 4].map((n) => `m${n}=http://10.10.10.${n}:2380`)
  const bootJoiner = (at: string, peers = PEERS) =>
    `{ at: ${at}, boot: { machine: m4, flags: [--initial-cluster-state=existing, "--initial-cluster=${peers}"] } }`
  const ADD =
    '{ at: 12s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1 } }'

  test.each<[string, string, string[]]>([
    [
      'of a machine that has lost its disk and finds its own registration',
      V2,
      ['{ at: 20s, wipe: m2 }', '{ at: 21s, kill: m2 }'],
    ],
    [
      'of a waiting machine that counts a peer twice, which has registered again after a lost response',
      'etcd-version: "3.4"\ndiscovery: { service: public-2019 }\ncluster: { size: 3, bootstrap: discovery-v2, boot-at: [5s, 0s, 40s] }\nduration: 40s',
      ['{ at: 5s, drop-response: { from: m1, method: PUT }, duration: 5s }'],
    ],
    [
      'of a machine that asks a discovery service which has yet to recover its storage',
      'etcd-version: "0.4"\ncluster: { size: 1, bootstrap: discovery, boot-at: 10s }\nduration: 15s',
      ['{ at: 10.9s, discovery: storage-down, duration: 100ms }'],
    ],
    [
      'of a machine that a partition separates from the discovery service',
      'etcd-version: "0.4"\ncluster: { size: 1, bootstrap: discovery }\nduration: 1m',
      ['{ at: 0s, partition: [[m1], [discovery]] }'],
    ],
    [
      'of a machine that has lost its disk and finds only itself in the registry',
      'etcd-version: "0.4"\ncluster: { size: 1, bootstrap: discovery }\nduration: 12s',
      ['{ at: 6s, crash: { machine: m1, disk: wiped }, duration: 1s }'],
    ],
    [
      'of a machine that has lost its disk and finds its address under its old name',
      'etcd-version: "0.4"\ncluster: { size: 3, bootstrap: discovery, boot-at: [0s, 2s, 4s] }\nduration: 50s',
      [
        '{ at: 8s, crash: { machine: m3, disk: wiped } }',
        '{ at: 9s, boot: { machine: m3, flags: [-name=new] } }',
      ],
    ],
    [
      'of a joiner that starts while its restarted peer is settling',
      SPARE.replace('30s', '20s'),
      ['{ at: 10s, crash: m1, duration: 1s }', bootJoiner('14s')],
    ],
    [
      'of a joiner whose addition has failed',
      SPARE,
      [
        '{ at: 12s, etcdctl: { run: member add m4 --peer-urls=no-url, to: m1 }, allow-failure: true }',
        bootJoiner('15s'),
      ],
    ],
    [
      'of a joiner that asks a peer which has missed its addition',
      'etcd-version: "3.4"\ncluster: { size: 3, spares: 1, flags: [--strict-reconfig-check=false] }\nduration: 20s',
      [
        '{ at: 8s, partition: [[m1], [m2, m3]], duration: 20s }',
        ADD.replace('to: m1', 'to: m2'),
        bootJoiner('13s'),
      ],
    ],
    [
      'of a joiner whose member list a workload has changed',
      SPARE,
      [
        '{ at: 8s, workload: { for: 10ms, mix: { membership: 1 }, min-members: 3 } }',
        bootJoiner('15s'),
      ],
    ],
    [
      'of a joiner whose only peer is listed at a URL from an update that has timed out',
      'cluster: { size: 1, spares: 1 }\nduration: 40s',
      [
        '{ at: 5s, slow-disk: { machine: m1, by: 2s, file: wal }, duration: 1s }',
        '{ at: 5.5s, etcdctl: { run: member update $m1 --peer-urls=http://10.10.10.1:3050, timeout: 1s }, allow-failure: true }',
        '{ at: 30s, join: { machine: m2, learner: true }, allow-failure: true }',
      ],
    ],
    [
      'of a joiner whose version no longer fits its cluster',
      'etcd-version: "3.4"\ncluster: { size: 1, spares: 1 }\nduration: 1m',
      [
        '{ at: 6s, upgrade: { machine: m1, to: "3.5" } }',
        '{ at: 40s, join: m2, allow-failure: true }',
      ],
    ],
    [
      'of a learner on which a new cluster is forced, because its promotion has failed',
      'etcd-version: "3.6"\ncluster: { size: 1, spares: 1 }\nduration: 40s',
      [
        '{ at: 6s, join: { machine: m2, learner: true } }',
        '{ at: 14s, crash: m1 }',
        '{ at: 15s, etcdctl: { run: member promote $m2, to: m2 }, allow-failure: true }',
        '{ at: 25s, reboot: { machine: m2, flags: [--force-new-cluster] } }',
      ],
    ],
    [
      'of a joiner whose only peer is still down after a full disk',
      'etcd-version: "3.4"\ncluster: { size: 1, spares: 1, flags: [--snapshot-count=1] }\nduration: 17s',
      [
        '{ at: 6s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }',
        '{ at: 8s, full-disk: m1, duration: 1s }',
        '{ at: 8.2s, put: { key: a, to: m1 }, allow-failure: true }',
        '{ at: 8.5s, put: { key: a, to: m1 }, allow-failure: true }',
        `{ at: 13s, boot: { machine: m2, flags: [--initial-cluster-state=existing, "--initial-cluster=${PEERS.slice(0, 2)}"] } }`,
      ],
    ],
  ])('%s', (_, scenario, steps) => {
    expect(findReason(scenario, steps)).toBeUndefined()
  })
})

longTest('a failed change of another member does not excuse a machine with a wrong address', () => {
  const steps = [
    '{ at: 8s, etcdctl: { run: member remove abc, to: m1 }, allow-failure: true }',
    '{ at: 10s, reboot: { machine: m3, flags: ["--listen-peer-urls=http://10.10.10.9:2380"] } }',
  ]

  expect(findReason('cluster: 3\nduration: 20s', steps)).toContain(
    'cannot assign requested address',
  )
})

describeLong('the removal of a member', () => {
  const REMOVAL = '{ at: 15s, remove-member: m3 }'

  test.each([
    ['3.6', '--heartbeat-interval=900', 'should be at least as 5 times'],
    ['3.6', '--listen-peer-urls=http://10.10.10.9:2380', 'cannot assign requested address'],
    ['3.4', '--auto-compaction-retention=x', 'error parsing CompactionRetention'],
    ['0.4', '-no-such-flag', 'flag provided but not defined'],
  ])('does not excuse its exit on %s for %s', (version, flag, error) => {
    const scenario = `etcd-version: "${version}"\ncluster: 3\nduration: 30s`
    const reboot = `{ at: 20s, reboot: { machine: m3, flags: ["${flag}"] } }`

    expect(findReason(scenario, [REMOVAL, reboot])).toContain(error)
  })

  test('excuses its exit if its token refuses it', () => {
    const scenario = 'cluster: { size: 3, bootstrap: discovery-v2 }\nduration: 30s'
    const reboot = '{ at: 20s, reboot: { machine: m3, flags: [--data-dir=/var/lib/new] } }'

    expect(findReason(scenario, [reboot])).toBeDefined()
    expect(findReason(scenario, [REMOVAL, reboot])).toBeUndefined()
  })
})

test('an exit of the baseline is named as the cause, and allows that error on one machine only', () => {
  const FULL = 'cluster: { size: 1, bootstrap: discovery, spares: 2 }\nduration: 10s'
  const boot = (machines: string) => finish(FULL, [`{ at: 5s, boot: [${machines}] }`])
  const intended = listDistinctExits(boot('m2'))

  expect(explainExits(boot('m3'), intended).allowed).toMatchObject([
    { machine: 'm3', cause: { text: 'm2 exits in the same way without faults' } },
  ])
  expect(explainExits(boot('m2, m3'), intended).unexplained).toMatchObject({ machine: 'm3' })
})

describeLong('an exit long after a fault of the discovery service', () => {
  const CLUSTER = `etcd-version: "0.4"
cluster: { size: 2, spares: 1, bootstrap: discovery, boot-at: [0s, 20s] }
duration: 90s`
  const HOST_UP = 'host: { host: discovery, state: up }'
  const MISTYPED = [
    '{ at: 40s, boot: { machine: m3, flags: ["-discovery=https://discovery.etcd.oi/0123"] } }',
    '{ at: 45s, reboot: { machine: m3, flags: [] } }',
    '{ at: 70s, isolate: m2 }',
    '{ at: 71s, heal: true }',
  ]

  test.each([
    ['a heal', '{ at: 0s, discovery: silent }', '{ at: 2.5s, heal: true }'],
    ['a new state', '{ at: 0s, discovery: silent }', '{ at: 2.5s, discovery: up }'],
    ['an early heal', '{ at: 0s, discovery: silent, duration: 60s }', '{ at: 2.5s, heal: true }'],
    ['a named state', '{ at: 0s, discovery: silent }', '{ at: 2.5s, discovery: up, as: up }'],
    ['a state of the host', '{ at: 0s, discovery: silent }', `{ at: 2.5s, ${HOST_UP} }`],
  ])('is not excused if %s has ended the fault', (_, ...steps) => {
    expect(findReason(CLUSTER, [...steps, ...MISTYPED])).toBeDefined()
  })

  test.each([
    ['has returned', 'silent', 'discovery: up, duration: 5s'],
    ['is one that the host does not decide', 'unknown-host', HOST_UP],
  ])('is excused by a fault that %s', (_, state, up) => {
    const steps = [`{ at: 30s, discovery: ${state} }`, `{ at: 31s, ${up} }`]
    const boot = ['{ at: 40s, boot: m3 }', '{ at: 71s, heal: true }']
    expect(findReason(CLUSTER, [...steps, ...boot])).toBeUndefined()
  })
})

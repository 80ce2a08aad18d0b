// `walk --explain` says only what the run shows.

import { describe, expect, test } from 'vitest'
import { renderWalkthrough } from '../../../../src/harness/run/view/walk.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'

const run = (text: string) =>
  runScenario(parseScenario(text, { file: 'a.yaml', read: () => undefined }))
const explain = (text: string) =>
  renderWalkthrough(run(text), { explain: true }).join(' ').replace(/\s+/g, ' ')

describe('where no rule applies', () => {
  longTest('names the known upstream bug that the verdict names', () => {
    const text = explain(`
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 8s, etcdctl: lease grant 4, as: lease }
  - { at: 8.5s, etcdctl: put a 1 --lease=$lease }
  - { at: 9s, etcdctl: { run: lease keep-alive $lease, to: follower } }
  - { at: 12s, slow-disk: { machine: leader, by: 8s }, duration: 2s }
  - { at: 12.1s, etcdctl: { run: put b 1, to: leader }, allow-failure: true }
  - { at: 28s, etcdctl: get a }
duration: 30s
`)

    expect(text).toContain('known upstream bug stalled-leader-keeps-leases')
    expect(text).toMatch(/etcd log .* sync duration of/)
  })

  longTest('shows the step-down before a failed write, and the election after it', () => {
    const text = explain(`
etcd-version: "3.4"
cluster: { size: 3, flags: [--heartbeat-interval=3000, --election-timeout=15000] }
steps:
  - { at: 60s, isolate: follower, duration: 70s }
  - { at: 80s, etcdctl: { run: put a 1, to: leader } }
  - { at: 140s, etcdctl: put a 2 }
duration: 240s
`)

    expect(text).toMatch(
      /timeline .* becomes follower .* leaders .* becomes follower .* becomes leader/,
    )
  })

  test('lists the active faults, but not those that have ended', () => {
    const text = explain(`
cluster: 3
steps:
  - { at: 6s, delay: { from: m1, to: m2, by: 1ms }, duration: 1s }
  - { at: 8s, delay: { from: m2, to: m3, by: 2ms } }
duration: 10s
`)

    expect(text).toMatch(/faults 8.000s packets from m2 to m3/)
    expect(text).not.toContain('m1 to m2')
  })
})

describe('the survivor of a lost quorum', () => {
  longTest.each([
    ['m1', 'm2', 'm3'],
    ['m2', 'm1', 'm3'],
    ['m1', 'm2', 'm1'],
    ['m2', 'm1', 'm2'],
  ])('is %s if %s missed a write, also after %s has stopped', (current, lagging, stopped) => {
    const diagnoses = run(`
etcd-version: "3.5"
cluster: 5
steps:
  - { at: 8s, packet-loss: { from: "*", to: ${lagging}, rate: 100% }, duration: 20s }
  - { at: 15s, etcdctl: { run: put /order 42, to: ${current} } }
  - { at: 18s, crash: ${stopped} }
  - { at: 19s, crash: { machine: [m3, m4, m5], disk: wiped } }
duration: 50s
`).explain()

    expect(diagnoses[0]?.fix).toMatchObject({
      runbook: 'recover-from-quorum-loss',
      machine: current,
    })
  })

  test('may still count a member that was removed', () => {
    expect(
      run(`
etcd-version: "3.4"
cluster: 2
steps:
  - { at: 10s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 10.5s, crash: m2 }
  - { at: 10.5s, crash: m1, duration: 5s }
duration: 60s
`).explain(),
    ).toMatchObject([
      { name: 'quorum-lost', fix: { runbook: 'recover-from-quorum-loss', machine: 'm1' } },
    ])
  })
})

longTest('does not advise replacing a member while the others have no quorum', () => {
  const text = explain(`
cluster: 3
steps:
  - { at: 10s, crash: { machine: m3, disk: wiped }, duration: 1s }
  - { at: 20s, crash: m2 }
duration: 40s
`)

  expect(text).toContain('Bring m2 back')
  expect(text).not.toContain('Replace a member')
})

longTest('names the packet loss that keeps a cluster from electing a leader', () => {
  expect(
    run(`
cluster: 3
steps:
  - { at: 8s, etcdctl: put /k v }
  - { at: 10s, packet-loss: { from: "*", to: "*", rate: 100% } }
expect: [{ at: 40s, store: { /k: v }, on: m1 }]
duration: 40s
`).explain(),
  ).toMatchObject([{ name: 'lossy-network' }])
})

longTest.each(['60ms', '200ms'])(
  'advises timeouts with which etcd 0.4 works at a latency of %s',
  (latency) => {
    const withFlags = (flags: readonly string[]) =>
      run(`
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 5s, 10s], flags: [${flags}] }
network: { latency: ${latency} }
duration: 60s
`)
    const diagnoses = withFlags([]).explain()

    expect(diagnoses).toMatchObject([{ name: 'slow-network' }])
    expect(
      withFlags(diagnoses[0]?.fix?.text.match(/--[\w-]+=\d+/g) ?? []).health()?.isHealthy,
    ).toBe(true)
  },
)

longTest('explains a rejected member add whose URL belongs to no machine', () => {
  expect(
    explain(`
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 8s, join: m2 }
  - { at: 8s, when: { kind: join.finished }, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, to: m1 } }
duration: 30s
`),
  ).toMatch(/rejected adding 10.10.10.3 .* had not been connected to enough others for 5 s/)
})

longTest(
  'recognizes a registration whose response was lost, and quotes the error of the restart',
  () => {
    expect(
      run(`
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 1s, 10s] }
steps:
  - { at: 10s, when: { kind: discovery.registered, machine: m3 }, reset-connections: discovery }
duration: 60s
`).explain(),
    ).toMatchObject([
      { name: 'already-registered', effects: [expect.stringContaining('previously registered')] },
    ])
  },
)

longTest('says with which URL a member was added', () => {
  expect(
    explain(`
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 10s, etcdctl: member remove $m3 }
  - { at: 11s, crash: { machine: m3, disk: wiped } }
  - { at: 17s, etcdctl: member add m3 --peer-urls=http://10.10.10.3:2379 }
  - { at: 18s, boot: { machine: m3, etcd: { flags: [--name=m3, --listen-peer-urls=http://10.10.10.3:2380, --initial-advertise-peer-urls=http://10.10.10.3:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } } }
duration: 30s
`),
  ).toContain('A member was added with http://10.10.10.3:2379.')
})

longTest('explains member lists that differ because of SRV records', () => {
  expect(
    run(`
cluster: { size: 3, bootstrap: dns }
machines: [{ name: m3, etcd: { flags: [--discovery-srv=old.example.com] } }]
network:
  srv: { _etcd-server._tcp.old.example.com: ["m2.example.com:2380", "m3.example.com:2380"] }
duration: 40s
`).explain(),
  ).toMatchObject([{ name: 'bootstrap-mismatch', cause: expect.stringContaining('SRV records') }])
})

test('does not advise restarting a member whose WAL is corrupt', () => {
  expect(
    run(`
cluster: 3
steps: [{ at: 10s, crash: [m2, m3], duration: 3s }, { at: 11s, corrupt-disk: m2 }, { at: 11s, wipe: m3 }]
duration: 40s
`).explain(),
  ).toMatchObject([
    {
      cause: expect.stringContaining('m2 exited unexpectedly at 14.2 s'),
      fix: { runbook: 'recover-from-quorum-loss', machine: 'm1' },
    },
  ])
})

test('does not call a wrong flag resolved because some of its machines are off', () => {
  expect(
    run(`
cluster: { size: 3, flags: [--electon-timeout=500] }
steps: [{ at: 20s, crash: [m1, m2] }]
duration: 40s
`).explain(),
  ).toMatchObject([{ resolvedAt: null }])
})

longTest('names every slow disk', () => {
  expect(
    explain(`
cluster: 3
steps: [{ at: 10s, slow-disk: { machine: [m1, m2, m3], by: 12s } }, { at: 11s, etcdctl: put a 1 }]
duration: 40s
`),
  ).toContain('Give m1 to m3 a fast')
})

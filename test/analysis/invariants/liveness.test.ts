import { describe, expect, test } from 'vitest'
import { liveness } from '../../../src/analysis/invariants/liveness/liveness.ts'
import { seconds } from '../../../src/base/time.ts'
import { runScenario } from '../../../src/index.ts'
import { parseText, runText, shrinkText } from '../../search/subjects.ts'
import { longTest } from '../../support/long-suite.ts'
import { type LostInput, loseInput } from '../../support/lost-input.ts'

const listViolated = (text: string) => runText(text).violations.map(({ invariant }) => invariant)

const LEASE = `
cluster: 1
steps: [{ at: 5s, put: { key: /a, ttl: 3 } }]
duration: 70s`

const M1_LEADS = '{ at: 8s, etcdctl: move-leader $m1 }'

const STANDBY = `
etcd-version: "0.4"
cluster: { size: 4, boot-at: [0s, 3s, 6s, 9s], flags: [-cluster-active-size=3, -cluster-remove-delay=5] }
steps: [{ at: 15s, crash: m2 }]
duration: 75s`

const DEFECTS: readonly (LostInput & { readonly invariant: string; readonly text: string })[] = [
  {
    invariant: 'discovery-completes',
    input: 'v2-discovery-backoff',
    text: `
etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 0s, discovery: refusing, duration: 4s }]
duration: 90s`,
  },
  {
    invariant: 'discovery-completes',
    input: 'discovery-retry',
    text: `
etcd-version: "0.4"
allow-etcd-failure: true
cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 0s, discovery: refusing, duration: 4s }]
duration: 70s`,
  },
  ...[
    ['v3-discovery-backoff', '{ at: 0s, discovery: refusing, duration: 12s }'],
    ['v3-discovery-ping', '{ at: 10s, half-open: m1 }'],
    ['v3-discovery-reconnect', '{ at: 10s, reset-connections: m1 }'],
  ].map(([input = '', fault]) => ({
    invariant: 'discovery-completes',
    input,
    text: `
cluster: { size: 2, bootstrap: discovery-v3, boot-at: [3s, 15s] }
steps: [${fault}]
duration: 2m`,
  })),
  {
    invariant: 'leader-elected',
    input: 'election',
    text: `
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 3s, 6s] }
steps: [{ at: 10s, isolate: m1, duration: forever }]
duration: 50s`,
  },
  {
    invariant: 'leader-steps-down',
    input: 'raft-tick',
    machines: ['m1'],
    fromSeconds: 10,
    text: `
cluster: 3
steps: [${M1_LEADS}, { at: 10s, isolate: m1 }]
duration: 70s`,
  },
  {
    invariant: 'transfer-ends',
    input: 'raft-tick',
    fromSeconds: 10,
    text: `
cluster: 3
steps:
  - ${M1_LEADS}
  - { at: 10s, pause: m3 }
  - { at: 11s, etcdctl: { run: move-leader $m3, to: m1 }, allow-failure: true }
duration: 70s`,
  },
  {
    invariant: 'entries-commit',
    input: ['heartbeat', 'election'],
    fromSeconds: 8,
    text: `
etcd-version: "0.4"
cluster: { size: 2, boot-at: [0s, 3s] }
duration: 60s`,
  },
  {
    invariant: 'member-catches-up',
    input: 'synced',
    machines: ['m3'],
    fromSeconds: 10,
    text: `
cluster: 3
steps: [${M1_LEADS}, { at: 11s, put: { key: /a, to: m1 } }]
duration: 70s`,
  },
  { invariant: 'member-serves', input: 'raft-start', text: 'cluster: 1\nduration: 90s' },
  {
    invariant: 'member-serves',
    input: 'opening',
    text: 'etcd-version: "0.4"\ncluster: 1\nduration: 90s',
  },
  {
    invariant: 'member-stops',
    input: 'removal',
    text: `
etcd-version: "0.4"
cluster: { size: 3, bootstrap: static, boot-at: [0s, 3s, 6s] }
steps: [{ at: 10s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m3", method: DELETE } }]
duration: 60s`,
  },
  {
    invariant: 'member-stops',
    input: 'shutdown',
    text: `
cluster: 3
steps: [${M1_LEADS}, { at: 15s, etcdctl: { run: member remove $m3, to: m1 } }]
duration: 75s`,
  },
  { invariant: 'active-size-restored', input: 'monitor', text: STANDBY },
  { invariant: 'active-size-restored', input: 'standby', text: STANDBY },
  { invariant: 'ttl-expires', input: 'lease-expiry', text: LEASE },
  { invariant: 'ttl-expires', input: 'sync', text: `etcd-version: "0.4"${LEASE}` },
  {
    invariant: 'ttl-expires',
    input: 'v2-sync',
    text: `
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
steps: [{ at: 5s, put: { key: /a, ttl: 3, api: v2 } }]
duration: 70s`,
  },
  {
    invariant: 'calls-answered',
    input: 'request-timeout',
    text: `
cluster: 3
steps:
  - ${M1_LEADS}
  - { at: 10s, isolate: m1 }
  - { at: 10s, put: { key: /a, to: m1, timeout: 5m }, allow-failure: true }
duration: 70s`,
  },
]

test('every liveness invariant has a defect that violates it', () => {
  // No lost input of etcd makes a machine exit or etcdctl wait, so those defects are in test/planted.
  const planted = ['machine-joins', 'lock-handed-over']
  const covered = new Set([...DEFECTS.map(({ invariant }) => invariant), ...planted])

  expect(covered).toEqual(new Set(liveness.invariants.map(({ name }) => name)))
})

longTest.each(DEFECTS)('$invariant is violated if etcd loses $input', (defect) => {
  expect(listViolated(defect.text)).toEqual([])

  loseInput(defect)

  expect(listViolated(defect.text)).toContain(defect.invariant)
})

longTest.each(DEFECTS.filter((one, index) => one.invariant !== DEFECTS[index - 1]?.invariant))(
  'a violation of $invariant shrinks to a few lines',
  async (defect) => {
    loseInput(defect)
    const noise = 'network: { latency: 1ms }\nlimits: { inflight-messages: 8 }\n'

    const { yaml } = await shrinkText(noise + defect.text.replace(/duration: \w+$/, 'duration: 3m'))

    expect(listViolated(yaml)).not.toEqual([])
    expect(yaml).not.toMatch(/limits|duration: 3m/)
  },
)

describe('a violation', () => {
  test('names what was due, since when, and the state of the member', () => {
    loseInput({ input: 'lease-expiry' })

    const [violation] = runText(LEASE).violations

    expect(violation?.message).toMatch(
      /^m1 was due to revoke the lease \w{16} since 9s, because its TTL has elapsed, .* After 53s, m1 is in the state "leader" in term 2, and has applied \d+ of its \d+ entries\.$/,
    )
  })

  test('comes later if a fault interrupts the wait', () => {
    loseInput({ input: 'lease-expiry' })
    const paused = LEASE.replace('}]', '}, { at: 30s, pause: m1, duration: 10ms }]')

    const [violation] = runText(paused.replace('70s', '90s')).violations

    expect(violation?.at).toBeGreaterThan(seconds(30 + 52))
  })

  test('is found at the same time whether or not idle periods are skipped', () => {
    loseInput({ input: 'sync', fromSeconds: 6 })
    const scenario = parseText(`etcd-version: "0.4"${LEASE.replace('70s', '10m')}`)

    const times = (['all', undefined] as const).map(
      (packets) => runScenario(scenario, { ...(packets && { packets }) }).violations[0]?.at,
    )

    expect(times[0]).toBeLessThan(seconds(60))
    expect(times[1]).toBe(times[0])
  })

  test('is awaited by a scenario that would end with its audit', () => {
    const text =
      'cluster: 1\nsteps: [{ at: 5s, audit: true }]\nduration: 2m\nend-with-workload: true'
    expect(runText(text).end.at).toBeLessThan(seconds(10))

    loseInput({ input: 'lease-expiry' })

    expect(listViolated(text)).toEqual(['ttl-expires'])
  })
})

longTest.each([
  ['a majority is down', '{ at: 10s, crash: [m2, m3] }'],
  ['a follower cannot hear the leader', '{ at: 10s, partition: [[m1], [m2]] }'],
  ['the leader has a slow disk', '{ at: 10s, slow-disk: { machine: m1, by: 2m } }'],
  ['the leader is frozen', '{ at: 10s, pause: m1 }'],
  ['a firewall keeps a member out', '{ at: 10s, firewall: { to: m3 } }, { at: 10s, reboot: m3 }'],
  ['no packet gets through in time', '{ at: 10s, delay: { from: "*", to: "*", by: 10s } }'],
])('no progress is required that etcd cannot make when %s', (_, fault) => {
  const text = `
cluster: 3
steps:
  - { at: 7s, put: { key: /a, ttl: 8 } }
  - ${M1_LEADS}
  - ${fault.replace('}, {', '}\n  - {')}
  - { at: 11s, put: { key: /b, to: m1, from: operator, timeout: 5m }, allow-failure: true }
duration: 2m`

  expect(listViolated(text)).toEqual([])
})

const V3_TOKEN = `cluster: { size: 3, bootstrap: discovery-v3, boot-at: [5s, 5s, never] }
discovery: { token: abc }`
const toService = (command: string) => `etcdctl: "--endpoints=http://10.10.10.200:2379 ${command}"`

longTest.each([
  [
    'an fsync outlasts its fault',
    'cluster: 1',
    '{ at: 10s, slow-disk: { machine: m1, by: 100s }, duration: 5s }, { at: 11s, put: { key: /a } }',
  ],
  [
    'a second etcd fails to start',
    'etcd-version: "0.4"\ncluster: 1',
    '{ at: 10s, start: { machine: m1, flags: [-name=second, -data-dir=/second] } }',
  ],
  ['every fsync is slow', 'cluster: 1\nnetwork: { fsync-latency: 10s }', ''],
  [
    'heartbeats are rare',
    'etcd-version: "0.4"\ncluster: { size: 3, flags: [-peer-heartbeat-interval=60000] }',
    '',
  ],
  [
    'a learner is listed as a voter',
    'etcd-version: "3.5"\ncluster: { size: 1, spares: 1 }',
    '{ at: 5s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }, { at: 6s, etcdctl: member update $m2 --peer-urls=http://10.10.10.2:2381 }',
  ],
  [
    'a token shrinks while machines wait',
    V3_TOKEN,
    `{ at: 15s, ${toService('put /_etcd/registry/abc/_config/size 2')} }`,
  ],
  [
    'the discovery service refuses',
    V3_TOKEN,
    ['user add root:secret', 'user grant-role root root', 'auth enable']
      .map((command, index) => `{ at: 4.${2 * index}s, ${toService(command)} }`)
      .join(),
  ],
])('no invariant is violated when %s', (_, cluster, steps) => {
  expect(listViolated(`${cluster}\nsteps: [${steps}]\nduration: 3m`)).toEqual([])
})

longTest('members of etcd 0.4 owe no progress if a dial takes longer than a heartbeat', () => {
  expect(
    listViolated(`
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
network: { latency: 40ms }
duration: 70s`),
  ).toEqual([])
})

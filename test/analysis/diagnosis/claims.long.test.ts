// An explanation claims only what the run shows, for every machine that it names.
import { expect, test } from 'vitest'
import { describeOutages } from '../../../src/harness/run/explain/summary.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

const explain = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const matching = (pattern: RegExp) => expect.stringMatching(pattern)
const TINY_QUOTA = ['--quota-backend-bytes=1']

test('a problem is not resolved while one of its machines still has it', () => {
  const steps: Step[] = [
    { at: '5s', upgrade: { machine: 'm1', to: '3.6' } },
    { at: '10s', upgrade: { machine: 'm2', to: '3.6' } },
  ]

  expect(explain({ 'etcd-version': '3.4', cluster: 3, steps, duration: '20s' })).toMatchObject([
    { name: 'skipped-version', machines: ['m3'], resolvedAt: null },
  ])
})

const misspell = (machine: string[]): Step[] => [
  { at: '0.1s', crash: machine },
  { at: '0.2s', boot: { machine, etcd: { env: { ETCD_QUOTA_BACKEND_BYTES: '4GB' } } } },
]

test('a problem of several machines ends when the last of them goes down', () => {
  const steps: Step[] = [
    ...misspell(['m1', 'm2']),
    { at: '3s', crash: 'm1' },
    { at: '4s', crash: 'm2' },
  ]

  expect(explain({ cluster: 2, steps, duration: '5s' })).toMatchObject([
    { cause: matching(/This ended when m2 went down at 4 s\.$/) },
  ])
})

test('a failed command is neither dated by a later one nor called resolved', () => {
  const steps: Step[] = [
    { at: '3s', etcdctl: 'get a --rev=9', 'allow-failure': true },
    { at: '4s', etcdctl: 'get b' },
  ]

  expect(explain({ cluster: 1, steps, duration: '5s' })).toMatchObject([
    { cause: matching(/^"etcdctl get a --rev=9" requested .* no longer observed/) },
  ])
})

for (const version of ['3.4', '3.6'] as const) {
  test(`the member of etcd ${version} that reached its quota is named`, () => {
    const machines = [{ name: 'm2', etcd: { flags: TINY_QUOTA } }]
    const steps: Step[] = [
      { at: '5s', etcdctl: { run: 'put a 1', to: 'm2' } },
      { at: '6s', etcdctl: { run: 'put a 2', to: 'm1' } },
    ]

    expect(
      explain({ 'etcd-version': version, cluster: 3, machines, steps, duration: '7s' }),
    ).toMatchObject([{ machine: 'm2', cause: matching(/^The database of m2 /) }])
  })
}

test('advice starts again with a compaction if the alarm returns after it was disarmed', () => {
  const steps: Step[] = ['put a 1', 'compaction 1', 'defrag', 'alarm disarm', 'put a 2'].map(
    (etcdctl, index) => ({ at: `${5 + index}s`, etcdctl }),
  )
  const [last] = explain({ cluster: { size: 1, flags: TINY_QUOTA }, steps, duration: '12s' })

  expect(last?.fix?.text).toMatch(/^Run "etcdctl compaction/)
})

test('a compaction without a defragmentation is said not to have shrunk the database', () => {
  const steps: Step[] = ['put a 1', 'compaction 1', 'put a 2'].map((etcdctl, index) => ({
    at: `${5 + index}s`,
    etcdctl,
  }))

  expect(explain({ cluster: { size: 1, flags: TINY_QUOTA }, steps, duration: '9s' })).toMatchObject(
    [{ cause: matching(/The compaction at 6 s did not shrink/) }],
  )
})

test('advice includes the defragmentation until every member has had one', () => {
  const steps: Step[] = [
    { at: '5s', etcdctl: 'put a 1' },
    { at: '6s', etcdctl: 'compaction 1' },
    { at: '7s', etcdctl: { run: 'defrag', to: 'm1' } },
  ]

  expect(explain({ cluster: { size: 3, flags: TINY_QUOTA }, steps, duration: '9s' })).toMatchObject(
    [{ fix: { text: matching(/^Run "etcdctl defrag --cluster", then/) } }],
  )
})

test('machines that cannot register come before the one that waits for them', () => {
  const steps: Step[] = [{ at: '0s', firewall: { from: ['m2', 'm3'], to: 'discovery' } }]
  const cluster = { size: 3, bootstrap: 'discovery' } as const

  expect(explain({ 'etcd-version': '3.5', cluster, steps, duration: '40s' })).toMatchObject([
    { name: 'service-unreachable' },
    { name: 'incomplete-cluster', fix: { text: matching(/^Solve the problem of m\d and m\d/) } },
  ])
})

test('a request of a workload is not called by its generated ID', () => {
  const steps: Step[] = [
    { at: '8s', workload: { for: '10s', clients: 1, pause: '500ms' } },
    { at: '10s', 'slow-disk': { machine: 'leader', by: '3s' }, duration: '6s' },
  ]
  const [diagnosis] = explain({ 'etcd-version': '3.4', cluster: 3, steps, duration: '20s' })

  expect(diagnosis?.effects).toEqual([expect.not.stringContaining('step-')])
})

test('advice for a cluster that uses discovery does not name --initial-cluster', () => {
  const machines = [1, 2].map((n) => ({
    name: `m${n}`,
    etcd: { flags: [`--initial-advertise-peer-urls=http://10.10.10.${n}:2379`] },
  }))
  const cluster = { size: 2, bootstrap: 'discovery' } as const

  expect(explain({ cluster, machines, duration: '30s' })[0]?.fix?.text).toMatch(
    /in --initial-advertise-peer-urls, as in \S+, and bootstrap again with a new discovery token/,
  )
})

test('packet loss between a client and a member is not blamed for slow members', () => {
  const steps: Step[] = [
    { at: '4s', 'packet-loss': { from: 'operator', to: 'm1', rate: '10%' } },
    { at: '5s', 'slow-disk': { machine: ['m1', 'm2', 'm3'], by: '6s' } },
    { at: '6s', etcdctl: 'put a 1' },
  ]

  expect(explain({ cluster: 3, steps, duration: '15s' }).map(({ name }) => name)).not.toContain(
    'lossy-network',
  )
})

test('an outage that has ended mentions a later one that has not', () => {
  const steps: Step[] = [
    { at: '3s', crash: 'm1', duration: '6s' },
    { at: '14s', crash: 'm1' },
  ]
  const run = runScenario(scenario({ cluster: 1, steps, duration: '16s' }))

  expect(describeOutages(run.endState())).toEqual([
    matching(/Another outage began at 14\.000s, and lasts to the end of the run\.$/),
  ])
})

test('a sole member of etcd 0.4 that was renamed is not said to have joined on loopback', () => {
  const named = (name: string) => ({ flags: [`-name=${name}`, '-data-dir=/var/lib/etcd'] })
  const machines = [{ name: 'm1', 'private-ipv4': '10.10.10.1', etcd: named('a') }]
  const steps: Step[] = [{ at: '15s', reboot: { machine: 'm1', etcd: named('b') } }]

  expect(explain({ 'etcd-version': '0.4', machines, steps, duration: '30s' })).toMatchObject([
    { name: 'member-name-changed' },
  ])
})

test('a removal that is rejected just after the start names the 5 s', () => {
  const steps: Step[] = [
    { at: '5s', crash: 'm3' },
    { at: '5.5s', etcdctl: { run: 'member remove $m3', to: 'm1' } },
  ]

  expect(explain({ 'etcd-version': '3.5', cluster: 3, steps, duration: '8s' })).toMatchObject([
    { cause: matching(/had been connected for 5 s\.$/) },
  ])
})

test('a local etcdctl is told that etcd does not listen on loopback', () => {
  const cluster = { size: 1, flags: ['--listen-client-urls=http://10.10.10.1:2379'] }
  const steps: Step[] = [
    { at: '5s', etcdctl: { run: '--endpoints=127.0.0.1:2379 member list', from: 'm1' } },
  ]

  expect(explain({ cluster, steps, duration: '12s' })).toMatchObject([
    { name: 'listen-address-mismatch' },
  ])
})

import { expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { createUserData } from '../../../src/harness/fuzz/cluster.ts'
import {
  explainStuckCluster,
  findKnownUpstreamBug,
} from '../../../src/harness/run/known-upstream-bugs.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { DEFAULT_DISCOVERY_URL } from '../../../src/harness/scenario/resolve/discovery.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { callRpc, startCall, startMembers } from '../../etcd/server/api/v3-world.ts'
import { longTest } from '../../support/long-suite.ts'

/** Classifies a run as if the fuzzer had generated it. */
function classify(run: Simulation): string | undefined {
  const scenario = {
    ...run.scenario,
    fuzz: { etcdVersion: '3.4', allowQuorumLoss: false },
  } as const
  const results = { trace: run.trace, violations: run.violations(), expectations: [] }
  return findKnownUpstreamBug({ scenario, ...results })?.name
}

test.each([
  ['unsynced-lost', 'wal-without-members'],
  ['kept', undefined],
])('a sole member that crashes at its first entry with the disk %s: %s', (disk, name) => {
  const yaml = `
cluster: 1
steps:
  - { at: 0s, when: { kind: raft.appended }, crash: { machine: m1, disk: ${disk} }, duration: 1s }
duration: 30s`
  const run = Simulation.start(parseScenario(yaml, { file: 'crash.yaml', read: () => undefined }))
  run.runToEnd()

  expect(run.members().some(({ view }) => view.role === 'leader')).toBe(name === undefined)
  expect(explainStuckCluster(run.scenario, run.trace)?.name).toBe(name)
})

/** Cuts the leader off from the others, writes through them, and then reads from it. */
function readFromOldLeader(run: Simulation, old: string, others: readonly string[]): void {
  run.applyAction({ kind: 'partition', groups: [[old], others] })
  run.applyAction({ kind: 'pause', machine: old, durationUs: ms(600) })
  run.runUntil(run.now + ms(500))
  callRpc(run, others[0] ?? '', 'etcdserverpb.KV/Put', { key: 'a', value: 'new' })
  callRpc(run, old, 'etcdserverpb.KV/Range', { key: 'a' })
}

const FLAGS = ['--heartbeat-interval=20', '--election-timeout=100', '--strict-reconfig-check=false']

function findRoles(run: Simulation) {
  const machinesWith = (role: string) =>
    run.members().flatMap(({ machine, view }) => (view.role === role ? machine : []))
  return { leader: machinesWith('leader')[0] ?? '', followers: machinesWith('follower') }
}

test('a stale read from a leader that has removed itself is a known bug', () => {
  const run = startMembers(2, FLAGS)
  const { leader, followers } = findRoles(run)
  const [status] = callRpc(run, leader, 'etcdserverpb.Maintenance/Status', {}).messages
  startCall(run, leader, 'etcdserverpb.Cluster/MemberRemove', { id: status?.leader ?? '' })
  run.runUntil(() => run.members().every(({ view }) => view.members.length === 1))
  readFromOldLeader(run, leader, followers)

  expect(run.violations()).toMatchObject([{ invariant: 'revisions-increase' }])
  expect(classify(run)).toBe('read-from-removed-leader')
})

test('a stale read from any other leader is not', () => {
  const run = startMembers(3, FLAGS, ['read-without-index'])
  const { leader, followers } = findRoles(run)
  readFromOldLeader(run, leader, followers)

  expect(run.violations()).toMatchObject([{ invariant: 'revisions-increase' }])
  expect(classify(run)).toBeUndefined()
})

/** Runs three members of etcd 0.4 that take a snapshot every few entries. m1 is the first leader. */
function runWithShortLogs(steps: readonly object[]) {
  const scenario = {
    'etcd-version': '0.4',
    limits: { 'catch-up-entries': 2 },
    discovery: { url: DEFAULT_DISCOVERY_URL },
    machines: [1, 2, 3].map((number) => ({
      name: `m${number}`,
      'private-ipv4': `10.10.10.${number}`,
      'boot-at': `${2 * (number - 1)}s`,
      'user-data': createUserData(4),
    })),
    steps,
    expect: [{ at: '40s', event: { kind: 'process.exited', program: 'etcd' }, count: 0 }],
    duration: '40s',
  }
  const run = runScenario(
    parseScenario(JSON.stringify(scenario), { file: 'logs.yaml', read: () => undefined }),
  )
  const fuzz = { etcdVersion: '0.4', allowQuorumLoss: false } as const
  const known = findKnownUpstreamBug({ ...run, scenario: { ...run.scenario, fuzz } })
  return { run, known: known?.name }
}

longTest(
  'a snapshot that replaces the uncommitted entries of an etcd 0.4 leader violates nothing',
  () => {
    const { run } = runWithShortLogs([
      { at: '10s', partition: [['m1'], ['m2', 'm3']], duration: '8s' },
      {
        at: '10s',
        workload: { for: '2s', to: ['m1'], timeout: '50ms', pause: '10ms' },
        'allow-failure': true,
      },
    ])

    expect([...run.trace.of(new Set(['raft.snapshot-sent']))].at(-1)?.t).toBeGreaterThan(ms(18_000))
    expect([run.violations, run.verdict]).toEqual([[], { kind: 'passed' }])
  },
)

longTest(
  'an etcd 0.4 member that panics over the snapshot of a deposed leader is a known bug',
  () => {
    const { run, known } = runWithShortLogs([
      { at: '10s', partition: [['m1'], ['m3']], duration: '20s' },
      { at: '10s', pause: 'm3', duration: '8s' },
      { at: '18s', partition: [['m1'], ['m2']], duration: '20s' },
    ])

    expect([...run.trace.of(new Set(['etcd.failed']))]).toMatchObject([
      { machine: 'm3', event: { error: 'panic: runtime error: slice bounds out of range' } },
    ])
    expect(known).toBe('snapshot-from-deposed-leader')
  },
)

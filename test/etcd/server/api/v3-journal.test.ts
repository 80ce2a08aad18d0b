import { expect, test } from 'vitest'
import { minutes, ms, seconds } from '../../../../src/base/time.ts'
import { COMPARE_TARGET } from '../../../../src/etcd/mvcc/request.ts'
import type { Simulation } from '../../../../src/harness/engine/simulation.ts'
import { longTest } from '../../../support/long-suite.ts'
import { callRpc, startCall, startMembers } from './v3-world.ts'

const PUT = 'etcdserverpb.KV/Put'
const RANGE = 'etcdserverpb.KV/Range'
const TIME_TO_LIVE = 'etcdserverpb.Lease/LeaseTimeToLive'

/** Collects journal lines from now on, without their timestamps. */
function collectJournal(run: Simulation): string[] {
  const lines: string[] = []
  run.on('journal.line', ({ event }) => lines.push(event.text.replace(/^[\d-]+ [\d:.]+ /, '')))
  return lines
}

function restart(run: Simulation, machine: string): void {
  run.applyAction({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })
  run.runUntil(run.now + seconds(1))
  for (const action of run.scenario.steps.flatMap((step) => step.actions)) {
    if (action.kind === 'start' && action.machine === machine) run.applyAction(action)
  }
  run.runUntil(run.now + seconds(3))
}

const stop = (run: Simulation, machine: string): void =>
  run.applyAction({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })

test('logs a slow read when it times out or is cancelled while waiting for a leader', () => {
  const run = startMembers(3)
  const lines = collectJournal(run)
  stop(run, 'm2')
  stop(run, 'm3')
  run.runUntil(run.now + seconds(3))

  callRpc(run, 'm1', RANGE, { key: 'a' })
  const cancelled = startCall(run, 'm1', RANGE, { key: 'b' })
  run.runUntil(run.now + ms(300))
  run.applyAction({ kind: 'disconnect', id: cancelled.id })
  run.runUntil(run.now + ms(10))

  const slow = lines.filter((line) => line.includes('read-only range request'))
  expect(slow.map((line) => line.replace(/\([\d.]+m?s\)/, '(T)'))).toEqual([
    String.raw`W | etcdserver: read-only range request "key:\"a\" " with result "error:etcdserver: request timed out" took too long (T) to execute`,
    String.raw`W | etcdserver: read-only range request "key:\"b\" " with result "error:context canceled" took too long (T) to execute`,
  ])
})

test('logs slow WAL fsyncs and slow applies on a slow disk', () => {
  const run = startMembers(1)
  const lines = collectJournal(run)
  run.applyAction({ kind: 'slow-disk', machine: 'm1', byUs: seconds(1.2) })
  for (const key of ['a', 'b', 'c']) callRpc(run, 'm1', PUT, { key, value: '1' })

  expect(lines).toContainEqual(
    expect.stringMatching(/^W \| wal: sync duration of 1\.2\d*s, expected less than 1s$/),
  )
  expect(lines).toContainEqual(
    expect.stringMatching(
      /^W \| etcdserver: request "header:<ID:\d+ > put:<key:\\"\w\\" value_size:1 >" with result "size:\d+" took too long/,
    ),
  )
})

test('logs the restored compaction revision on restart', () => {
  const run = startMembers(1)
  for (const value of ['1', '2', '3']) callRpc(run, 'm1', PUT, { key: 'a', value })
  callRpc(run, 'm1', 'etcdserverpb.KV/Compact', { revision: 3 })
  const lines = collectJournal(run)

  restart(run, 'm1')

  expect(lines).toContain('I | mvcc: restore compact to 3')
})

/** The expected lines were recorded from real etcd, with one database value edited by hand. */
test('raises the CORRUPT alarm on a KV hash mismatch, and then rejects writes', () => {
  const flags = [
    '--experimental-corrupt-check-time=3s',
    '--snapshot-count=5',
    '--backend-batch-interval=1m',
  ]
  const run = startMembers(3, flags, ['applied-index-ahead'])
  const lines = collectJournal(run)
  for (let count = 0; count < 9; count += 1) {
    callRpc(run, 'm1', PUT, { key: `k${count}`, value: `${count}` })
  }
  run.runUntil(run.now + seconds(4))
  expect(lines).toContain('I | etcdserver: finished peer corruption check')
  expect(lines.filter((line) => line.includes('alarm'))).toEqual([])
  const { leader } = callRpc(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0] ?? {}
  const { members = [] } =
    callRpc(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0] ?? {}
  const follower = members.find(({ id }) => id !== leader)?.name ?? ''

  restart(run, follower)
  const localRange = callRpc(run, follower, RANGE, { key: 'k', rangeEnd: 'l', serializable: true })
  const presentKeys = localRange.messages.flatMap(({ kvs }) => kvs.map(({ key }) => key))
  const lost = Array.from({ length: 9 }, (_, count) => `k${count}`).find(
    (key) => !presentKeys.includes(key),
  )
  // A member whose revision is behind drops the hash request. This txn brings its revision level
  // with the others.
  callRpc(run, 'm1', 'etcdserverpb.KV/Txn', {
    compare: [{ key: lost ?? '', target: COMPARE_TARGET.VERSION, version: 1 }],
    failure: [{ requestPut: { key: 'other', value: '1' } }],
  })
  run.runUntil(run.now + seconds(8))

  expect(lines).toContainEqual(
    expect.stringMatching(
      /^W \| etcdserver: hash \d+ at revision 10 from member [0-9a-f]+, expected hash \d+$/,
    ),
  )
  expect(lines).toContain('W | etcdserver: alarm CORRUPT raised by peer 0')
  expect(callRpc(run, 'm1', PUT, { key: 'a', value: '1' }).failure).toEqual({
    code: 15,
    text: 'etcdserver: corrupt cluster',
  })
})

test('serves the KV hash on the peer port, and drops a request for a future revision', () => {
  const run = startMembers(1)
  callRpc(run, 'm1', PUT, { key: 'a', value: '1' })
  const responses: string[] = []
  run.on('client.responded', ({ event }) =>
    responses.push(`${event.id} ${event.status} ${event.body}`),
  )
  run.on('client.failed', ({ event }) => responses.push(`${event.id} failed`))

  for (const [id, body] of [
    ['now', '{}'],
    ['later', '{"revision":9}'],
  ] as const) {
    const to = { host: '10.0.0.1', port: 2380 }
    const request = { method: 'GET', path: '/members/hashkv', headers: [], body } as const
    run.applyAction({ kind: 'raw-request', id, from: 'operator', to, ...request })
    run.runUntil(run.now + seconds(1))
  }

  expect(responses).toEqual([
    'now 200 {"header":{"revision":2},"hash":2587454935,"compact_revision":-1}',
    'later failed',
  ])
})

longTest.each([
  ['kept', ['--experimental-enable-lease-checkpoint-persist'], 300],
  ['none', [], 600],
])(
  'a new leader restores the TTL of a 10-minute lease according to its checkpoints (%s)',
  (_, extraFlags, expectedTtl) => {
    const flags =
      extraFlags.length === 0 ? [] : ['--experimental-enable-lease-checkpoint', ...extraFlags]
    const run = startMembers(3, flags)
    callRpc(run, 'm1', 'etcdserverpb.Lease/LeaseGrant', { id: '1', ttl: 600 })
    run.runUntil(run.now + minutes(5) + seconds(2))
    const { leader } = callRpc(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0] ?? {}
    const { members = [] } =
      callRpc(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0] ?? {}
    const [other = ''] = members.flatMap(({ id, name = '' }) => (id === leader ? [] : [name]))

    stop(run, members.find(({ id }) => id === leader)?.name ?? '')
    run.runUntil(run.now + seconds(5))
    const remainingTtl = callRpc(run, other, TIME_TO_LIVE, { id: '1' }).messages[0]?.ttl ?? 0

    expect(remainingTtl).toBeGreaterThan(expectedTtl - 10)
    expect(remainingTtl).toBeLessThanOrEqual(expectedTtl + 1)
  },
)

longTest('an idle leader keeps taking checkpoints of a lease', () => {
  const flag = '--experimental-enable-lease-checkpoint'
  const run = startMembers(1, [flag, `${flag}-persist`])
  callRpc(run, 'm1', 'etcdserverpb.Lease/LeaseGrant', { id: '1', ttl: 3600 })
  run.runUntil(run.now + seconds(1000))

  const entries = [...run.trace.of(new Set(['raft.appended']))]
  expect(entries.filter((entry) => /checkpoint/.test(JSON.stringify(entry)))).toHaveLength(3)
})

/** Measured: etcd panics while trying to warn that checkpoint persistence is off. */
test('panics at startup if lease checkpoints are enabled without persistence', () => {
  const run = startMembers(1, ['--experimental-enable-lease-checkpoint'])
  const lines = [...run.trace.of(new Set(['journal.line']))].flatMap(({ event }) =>
    event.kind === 'journal.line' ? [event.text] : [],
  )

  expect(lines).toContain('panic: runtime error: invalid memory address or nil pointer dereference')
  expect(run.machines().map(({ programs }) => programs)).toEqual([[]])
})

import { expect, test } from 'vitest'
import { ms, seconds } from '../../../../src/base/time.ts'
import { v3Call, v3Send } from '../../../../src/etcd/client/v3-call.ts'
import { recordsOf } from '../../../../src/harness/engine/run-view.ts'
import type { Simulation } from '../../../../src/harness/engine/simulation.ts'
import { longTest } from '../../../support/long-suite.ts'
import { callRpc, startCall, startMembers } from './v3-world.ts'

const PUT = 'etcdserverpb.KV/Put'
const RANGE = 'etcdserverpb.KV/Range'
const WATCH = 'etcdserverpb.Watch/Watch'
const GRANT = 'etcdserverpb.Lease/LeaseGrant'
const LOCK = 'v3lockpb.Lock/Lock'
const ALL = { key: '\0', rangeEnd: '\0' }

const programsOf = (run: Simulation): readonly (readonly string[])[] =>
  run.machines().map(({ programs }) => programs)

test('multiplexes watchers on one stream, including one created later', () => {
  const run = startMembers(3)
  const watch = startCall(run, 'm2', WATCH, { createRequest: { key: 'a' } })
  run.runUntil(run.now + ms(20))
  run.applyAction(v3Send({ id: watch.id, method: WATCH }, { createRequest: { key: 'b' } }))
  run.runUntil(run.now + ms(20))

  callRpc(run, 'm1', 'etcdserverpb.KV/Txn', {
    success: [{ requestPut: { key: 'a', value: '1' } }, { requestPut: { key: 'b', value: '2' } }],
  })
  run.runUntil(run.now + ms(200))

  const responses = watch.received().messages.map(({ watchId, created, events }) => {
    return [watchId, created, ...events.map(({ kv }) => `${kv?.key}=${kv?.value}`)]
  })
  expect(responses).toEqual([
    ['0', true],
    ['1', true],
    ['0', false, 'a=1'],
    ['1', false, 'b=2'],
  ])
})

test('keeps the messages of a stream that waits for the member to be ready', () => {
  const run = startMembers(3)
  run.applyAction({ kind: 'partition', groups: [['m3'], ['m1', 'm2']], id: 'away' })
  run.applyAction({ kind: 'kill', machine: 'm3', program: 'etcd', signal: 'SIGKILL' })
  run.runUntil(run.now + seconds(1))
  for (const start of run.scenario.steps[2]?.actions ?? []) run.applyAction(start)
  run.runUntil(run.now + seconds(3))
  const watch = startCall(run, 'm3', WATCH, { createRequest: { key: 'a' } })
  run.runUntil(run.now + ms(20))
  run.applyAction(v3Send({ id: watch.id, method: WATCH }, { createRequest: { key: 'b' } }))
  run.runUntil(run.now + ms(20))
  expect(watch.received().messages).toEqual([])

  run.applyAction({ kind: 'heal', id: 'away' })
  run.runUntil(run.now + seconds(10))

  expect(watch.received().messages.map(({ watchId }) => watchId)).toEqual(['0', '1'])
})

longTest(
  'restores keys and leases from a snapshot on a lagging follower, and resumes its watcher',
  () => {
    const run = startMembers(3, ['--snapshot-count=250'])
    callRpc(run, 'm1', GRANT, { id: '7', ttl: 600 })
    const watch = startCall(run, 'm3', WATCH, { createRequest: { key: 'k0', startRevision: 1 } })
    run.runUntil(run.now + ms(200))
    run.applyAction({ kind: 'partition-oneway', from: 'm3', to: '*', id: 'away' })
    run.applyAction({ kind: 'partition-oneway', from: '*', to: 'm3', id: 'away' })
    for (let count = 0; count < 5300; count += 1) {
      callRpc(run, 'm1', PUT, { key: `k${count % 100}`, value: `${count}`, lease: '7' })
    }
    run.applyAction({ kind: 'heal', id: 'away' })
    run.runUntil(run.now + seconds(20))

    const localRange = callRpc(run, 'm3', RANGE, { ...ALL, serializable: true, countOnly: true })
    const timeToLive = callRpc(run, 'm3', 'etcdserverpb.Lease/LeaseTimeToLive', {
      id: '7',
      keys: true,
    })

    expect(recordsOf(run, 'raft.snapshot-restored', 'm3')).not.toEqual([])
    expect(localRange.messages[0]?.count).toBe(100)
    expect(timeToLive.messages[0]?.keys).toHaveLength(100)
    const revisions = watch.received().messages.flatMap(({ events }) => events.map(({ kv }) => kv))
    expect(revisions.map((kv) => kv?.value)).toEqual(
      Array.from({ length: 53 }, (_, index) => `${index * 100}`),
    )
    expect(run.violations()).toEqual([])
  },
)

test('deletes the key of a lock waiter that disconnects', () => {
  const run = startMembers(1)
  for (const id of ['1', '2', '3']) callRpc(run, 'm1', GRANT, { id, ttl: 60 })
  callRpc(run, 'm1', LOCK, { name: 'l', lease: '1' })
  const [second, third] = ['2', '3'].map((lease) => {
    const waiting = startCall(run, 'm1', LOCK, { name: 'l', lease })
    run.runUntil(run.now + ms(50))
    return waiting
  })

  run.applyAction({ kind: 'disconnect', id: second?.id ?? '' })
  run.runUntil(run.now + ms(50))
  const remaining = callRpc(run, 'm1', RANGE, { key: 'l/', rangeEnd: 'l0' })
  callRpc(run, 'm1', 'v3lockpb.Lock/Unlock', { key: 'l/1' })
  run.runUntil(run.now + ms(50))

  expect(remaining.messages[0]?.kvs.map(({ key }) => key)).toEqual(['l/1', 'l/3'])
  expect(third?.received().messages[0]?.key).toBe('l/3')
})

test('rejects writes over the quota until compaction, defragmentation and alarm disarm', () => {
  const run = startMembers(1, ['--quota-backend-bytes=100000'])
  const value = 'x'.repeat(10_000)
  const errors = Array.from(
    { length: 9 },
    () => callRpc(run, 'm1', PUT, { key: 'a', value }).failure,
  )
  const status = () => callRpc(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0]
  const [alarm = ''] = status()?.errors ?? []

  callRpc(run, 'm1', 'etcdserverpb.KV/Compact', { revision: 7 })
  callRpc(run, 'm1', 'etcdserverpb.Maintenance/Defragment', {})
  const memberId = /memberID:(\d+)/.exec(alarm)?.[1] ?? ''
  callRpc(run, 'm1', 'etcdserverpb.Maintenance/Alarm', { action: 2, memberId, alarm: 1 })

  expect(errors.at(0)).toBeUndefined()
  expect(errors.at(-1)).toEqual({ code: 8, text: 'etcdserver: mvcc: database space exceeded' })
  expect(alarm).toMatch(/alarm:NOSPACE $/)
  expect(callRpc(run, 'm1', PUT, { key: 'a', value }).failure).toBeUndefined()
  expect(status()?.errors).toEqual([])
})

test('crashes all other members when a member is updated with an invalid peer URL', () => {
  const run = startMembers(3)
  const list = callRpc(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0]?.members ?? []
  const id = list.find(({ name }) => name === 'm1')?.id ?? ''

  callRpc(run, 'm1', 'etcdserverpb.Cluster/MemberUpdate', { id, peerUrls: ['bad'] })
  run.runUntil(run.now + seconds(1))

  expect(programsOf(run)).toEqual([['etcd'], [], []])
})

/** Real etcd 3.4.23 crashes with the same messages, and again on every restart. */
test.each([
  [
    'a txn that deletes a key and then puts it with ignore_value',
    'kv/txn',
    '{"success":[{"request_delete_range":{"key":"YQ==","range_end":"AA=="}},{"request_put":{"key":"YQ==","ignore_value":true}}]}',
    'panic: unexpected error during txn: etcdserver: key not found',
  ],
  [
    'an alarm without a type or member ID',
    'maintenance/alarm',
    '{"action":"ACTIVATE"}',
    'C | mvcc/backend: cannot put key into bucket (key required)',
  ],
  [
    'a role grant without a permission',
    'auth/role/grant',
    '{"name":"r"}',
    'panic: runtime error: invalid memory address or nil pointer dereference',
  ],
])('%s crashes the member, and again on restart', (_, path, body, message) => {
  const run = startMembers(1)
  callRpc(run, 'm1', PUT, { key: 'a', value: '1' })
  callRpc(run, 'm1', 'etcdserverpb.Auth/RoleAdd', { name: 'r' })
  const lines: string[] = []
  run.on('journal.line', ({ event }) => {
    if (event.text.endsWith(message)) lines.push(event.text)
  })

  const to = { host: '10.0.0.1', port: 2379 }
  const request = { method: 'POST', path: `/v3/${path}`, headers: [], body } as const
  run.applyAction({ kind: 'raw-request', id: 'last', from: 'operator', to, ...request })
  run.runUntil(run.now + seconds(1))
  const before = programsOf(run)
  for (const action of run.scenario.steps[0]?.actions ?? []) run.applyAction(action)
  run.runUntil(run.now + seconds(3))

  expect([before, programsOf(run)]).toEqual([[[]], [[]]])
  expect(lines).toHaveLength(2)
})

test('revokes an expired lease with attached keys when authentication is enabled', () => {
  const run = startMembers(1)
  callRpc(run, 'm1', 'etcdserverpb.Auth/UserAdd', { name: 'root', password: 'r' })
  callRpc(run, 'm1', 'etcdserverpb.Auth/UserGrantRole', { user: 'root', role: 'root' })
  callRpc(run, 'm1', GRANT, { id: '1', ttl: 3 })
  callRpc(run, 'm1', PUT, { key: 'a', value: '1', lease: '1' })
  callRpc(run, 'm1', 'etcdserverpb.Auth/AuthEnable', {})

  run.runUntil(run.now + seconds(4))

  const leases = callRpc(run, 'm1', 'etcdserverpb.Lease/LeaseLeases', {})
  expect(leases.messages).toMatchObject([{ leases: [] }])
  expect(callRpc(run, 'm1', RANGE, { key: 'a' }).failure).toEqual({
    code: 3,
    text: 'etcdserver: user name is empty',
  })
})

longTest(
  'a fork with active leases, watches and locks has the same fingerprint as the original',
  () => {
    const run = startMembers(3)
    callRpc(run, 'm1', GRANT, { id: '1', ttl: 5 })
    callRpc(run, 'm2', PUT, { key: 'a', value: '1', lease: '1' })
    startCall(run, 'm3', WATCH, { createRequest: ALL })
    startCall(run, 'm1', LOCK, { name: 'l', lease: '1' })
    run.runUntil(run.now + seconds(1))

    const fork = run.fork()
    for (const simulation of [run, fork]) simulation.runUntil(run.scenario.endsAt - 1)

    expect(fork.fingerprint).toBe(run.fingerprint)
    expect(callRpc(run, 'm1', RANGE, ALL).messages[0]?.kvs).toEqual([])
  },
)

test('rejects a gRPC request whose body is JSON text', () => {
  const run = startMembers(1)
  const errors: unknown[] = []
  run.on('client.chunk', ({ event }) => errors.push(event.grpc?.error))

  const to = { host: '10.0.0.1', port: 2379 }
  const call = v3Call({ id: 'text', from: 'operator', to, method: PUT, messages: [] })
  run.applyAction({ ...call, body: '{"key":"YQ=="}' })
  run.runUntil(run.now + seconds(1))

  expect(errors).toEqual([
    { code: 13, text: 'grpc: error unmarshalling request: not a PutRequest' },
  ])
})

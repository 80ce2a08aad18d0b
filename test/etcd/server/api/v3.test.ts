import { expect, test } from 'vitest'
import { ms, seconds } from '../../../../src/base/time.ts'
import { v3Further } from '../../../../src/etcd/client/v3-call.ts'
import type { Simulation } from '../../../../src/harness/run/simulation.ts'
import { ask, begin, startMembers } from './v3-world.ts'

const PUT = 'etcdserverpb.KV/Put'
const RANGE = 'etcdserverpb.KV/Range'
const WATCH = 'etcdserverpb.Watch/Watch'
const GRANT = 'etcdserverpb.Lease/LeaseGrant'
const LOCK = 'v3lockpb.Lock/Lock'
const ALL = { key: '\0', rangeEnd: '\0' }

const programsOf = (run: Simulation): readonly (readonly string[])[] =>
  run.machines().map(({ programs }) => programs)

test('one stream carries several watchers, and more can be asked for on it', () => {
  const run = startMembers(3)
  const watch = begin(run, 'm2', WATCH, { createRequest: { key: 'a' } })
  run.runUntil(run.now + ms(20))
  run.apply(v3Further({ id: watch.id, method: WATCH }, { createRequest: { key: 'b' } }))
  run.runUntil(run.now + ms(20))

  ask(run, 'm1', 'etcdserverpb.KV/Txn', {
    success: [{ requestPut: { key: 'a', value: '1' } }, { requestPut: { key: 'b', value: '2' } }],
  })
  run.runUntil(run.now + ms(200))

  const told = watch.heard().messages.map(({ watchId, created, events }) => {
    return [watchId, created, ...events.map(({ kv }) => `${kv?.key}=${kv?.value}`)]
  })
  expect(told).toEqual([
    ['0', true],
    ['1', true],
    ['0', false, 'a=1'],
    ['1', false, 'b=2'],
  ])
})

test('a follower that fell far behind gets keys and leases by a snapshot, and its watcher goes on', () => {
  const run = startMembers(3, ['--snapshot-count=250'])
  ask(run, 'm1', GRANT, { id: '7', ttl: 600 })
  const watch = begin(run, 'm3', WATCH, { createRequest: { key: 'k0', startRevision: 1 } })
  run.runUntil(run.now + ms(200))
  run.apply({ kind: 'cut', from: 'm3', to: '*', id: 'away' })
  run.apply({ kind: 'cut', from: '*', to: 'm3', id: 'away' })
  for (let count = 0; count < 5300; count += 1) {
    ask(run, 'm1', PUT, { key: `k${count % 100}`, value: `${count}`, lease: '7' })
  }
  run.apply({ kind: 'heal', id: 'away' })
  run.runUntil(run.now + seconds(20))

  const kept = ask(run, 'm3', RANGE, { ...ALL, serializable: true, countOnly: true })
  const life = ask(run, 'm3', 'etcdserverpb.Lease/LeaseTimeToLive', { id: '7', keys: true })

  expect(kept.messages[0]?.count).toBe(100)
  expect(life.messages[0]?.keys).toHaveLength(100)
  const revisions = watch.heard().messages.flatMap(({ events }) => events.map(({ kv }) => kv))
  expect(revisions.map((kv) => kv?.value)).toEqual(
    Array.from({ length: 53 }, (_, turn) => `${turn * 100}`),
  )
  expect(run.violations()).toEqual([])
})

test('who gives up waiting for a lock takes its place out of the queue', () => {
  const run = startMembers(1)
  for (const id of ['1', '2', '3']) ask(run, 'm1', GRANT, { id, ttl: 60 })
  ask(run, 'm1', LOCK, { name: 'l', lease: '1' })
  const [second, third] = ['2', '3'].map((lease) => {
    const waiting = begin(run, 'm1', LOCK, { name: 'l', lease })
    run.runUntil(run.now + ms(50))
    return waiting
  })

  run.apply({ kind: 'hang-up', id: second?.id ?? '' })
  run.runUntil(run.now + ms(50))
  const left = ask(run, 'm1', RANGE, { key: 'l/', rangeEnd: 'l0' })
  ask(run, 'm1', 'v3lockpb.Lock/Unlock', { key: 'l/1' })
  run.runUntil(run.now + ms(50))

  expect(left.messages[0]?.kvs.map(({ key }) => key)).toEqual(['l/1', 'l/3'])
  expect(third?.heard().messages[0]?.key).toBe('l/3')
})

test('a full database refuses writes until room is made and the alarm cleared', () => {
  const run = startMembers(1, ['--quota-backend-bytes=100000'])
  const value = 'x'.repeat(10_000)
  const answers = Array.from({ length: 9 }, () => ask(run, 'm1', PUT, { key: 'a', value }).failure)
  const status = () => ask(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0]
  const [alarm = ''] = status()?.errors ?? []

  ask(run, 'm1', 'etcdserverpb.KV/Compact', { revision: 7 })
  ask(run, 'm1', 'etcdserverpb.Maintenance/Defragment', {})
  const memberId = /memberID:(\d+)/.exec(alarm)?.[1] ?? ''
  ask(run, 'm1', 'etcdserverpb.Maintenance/Alarm', { action: 2, memberId, alarm: 1 })

  expect(answers.at(0)).toBeUndefined()
  expect(answers.at(-1)).toEqual({ code: 8, text: 'etcdserver: mvcc: database space exceeded' })
  expect(alarm).toMatch(/alarm:NOSPACE $/)
  expect(ask(run, 'm1', PUT, { key: 'a', value }).failure).toBeUndefined()
  expect(status()?.errors).toEqual([])
})

test('one peer URL that is none ends all members but the one it names', () => {
  const run = startMembers(3)
  const list = ask(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0]?.members ?? []
  const id = list.find(({ name }) => name === 'm1')?.id ?? ''

  ask(run, 'm1', 'etcdserverpb.Cluster/MemberUpdate', { id, peerUrls: ['bad'] })
  run.runUntil(run.now + seconds(1))

  expect(programsOf(run)).toEqual([['etcd'], [], []])
})

/** Seen with etcd 3.4.23, which ends in the same words, and again at each start. */
test.each([
  [
    'a transaction that loses a key halfway',
    'kv/txn',
    '{"success":[{"request_delete_range":{"key":"YQ==","range_end":"AA=="}},{"request_put":{"key":"YQ==","ignore_value":true}}]}',
    'panic: unexpected error during txn: etcdserver: key not found',
  ],
  [
    'an alarm of no type and no member',
    'maintenance/alarm',
    '{"action":"ACTIVATE"}',
    'C | mvcc/backend: cannot put key into bucket (key required)',
  ],
  [
    'the grant of no permission',
    'auth/role/grant',
    '{"name":"r"}',
    'panic: runtime error: invalid memory address or nil pointer dereference',
  ],
])('%s ends the member, and ends it again', (_, path, body, words) => {
  const run = startMembers(1)
  ask(run, 'm1', PUT, { key: 'a', value: '1' })
  ask(run, 'm1', 'etcdserverpb.Auth/RoleAdd', { name: 'r' })
  const said: string[] = []
  run.on('journal.line', ({ event }) => {
    if (event.text.endsWith(words)) said.push(event.text)
  })

  const to = { host: '10.0.0.1', port: 2379 }
  const request = { method: 'POST', path: `/v3/${path}`, headers: [], body } as const
  run.apply({ kind: 'relay', id: 'last', via: 'operator', to, ...request })
  run.runUntil(run.now + seconds(1))
  const before = programsOf(run)
  for (const does of run.scenario.steps[0]?.does ?? []) run.apply(does)
  run.runUntil(run.now + seconds(3))

  expect([before, programsOf(run)]).toEqual([[[]], [[]]])
  expect(said).toHaveLength(2)
})

test('the leader ends leases on which keys of others hang, also when it asks for names', () => {
  const run = startMembers(1)
  ask(run, 'm1', 'etcdserverpb.Auth/UserAdd', { name: 'root', password: 'r' })
  ask(run, 'm1', 'etcdserverpb.Auth/UserGrantRole', { user: 'root', role: 'root' })
  ask(run, 'm1', GRANT, { id: '1', ttl: 3 })
  ask(run, 'm1', PUT, { key: 'a', value: '1', lease: '1' })
  ask(run, 'm1', 'etcdserverpb.Auth/AuthEnable', {})

  run.runUntil(run.now + seconds(4))

  const leases = ask(run, 'm1', 'etcdserverpb.Lease/LeaseLeases', {})
  expect(leases.messages).toMatchObject([{ leases: [] }])
  expect(ask(run, 'm1', RANGE, { key: 'a' }).failure).toEqual({
    code: 3,
    text: 'etcdserver: user name is empty',
  })
})

test('a fork halfway lives through the same leases, watches and locks', () => {
  const run = startMembers(3)
  ask(run, 'm1', GRANT, { id: '1', ttl: 5 })
  ask(run, 'm2', PUT, { key: 'a', value: '1', lease: '1' })
  begin(run, 'm3', WATCH, { createRequest: ALL })
  begin(run, 'm1', LOCK, { name: 'l', lease: '1' })
  run.runUntil(run.now + seconds(1))

  const fork = run.fork()
  for (const one of [run, fork]) one.runUntil(run.scenario.endsAt - 1)

  expect(fork.fingerprint).toBe(run.fingerprint)
  expect(ask(run, 'm1', RANGE, ALL).messages[0]?.kvs).toEqual([])
})

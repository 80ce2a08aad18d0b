import { expect, test } from 'vitest'
import { minutes, ms, seconds } from '../../../../src/base/time.ts'
import { COMPARE_TARGET } from '../../../../src/etcd/mvcc/request.ts'
import type { Simulation } from '../../../../src/harness/run/simulation.ts'
import { ask, begin, startMembers } from './v3-world.ts'

const PUT = 'etcdserverpb.KV/Put'
const RANGE = 'etcdserverpb.KV/Range'
const LIFE = 'etcdserverpb.Lease/LeaseTimeToLive'

/** What members say from now on, by the end of the line's stamp. */
function listen(run: Simulation): string[] {
  const said: string[] = []
  run.on('journal.line', ({ event }) => said.push(event.text.replace(/^[\d-]+ [\d:.]+ /, '')))
  return said
}

function restart(run: Simulation, machine: string): void {
  run.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })
  run.runUntil(run.now + seconds(1))
  for (const does of run.scenario.steps.flatMap((step) => step.does)) {
    if (does.kind === 'start' && does.machine === machine) run.apply(does)
  }
  run.runUntil(run.now + seconds(3))
}

const stop = (run: Simulation, machine: string): void =>
  run.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })

test('a read that waits for a leader is told of when it is over', () => {
  const run = startMembers(3)
  const said = listen(run)
  stop(run, 'm2')
  stop(run, 'm3')
  run.runUntil(run.now + seconds(3))

  ask(run, 'm1', RANGE, { key: 'a' })
  const impatient = begin(run, 'm1', RANGE, { key: 'b' })
  run.runUntil(run.now + ms(300))
  run.apply({ kind: 'hang-up', id: impatient.id })
  run.runUntil(run.now + ms(10))

  const slow = said.filter((line) => line.includes('read-only range request'))
  expect(slow.map((line) => line.replace(/\([\d.]+m?s\)/, '(T)'))).toEqual([
    String.raw`W | etcdserver: read-only range request "key:\"a\" " with result "error:etcdserver: request timed out" took too long (T) to execute`,
    String.raw`W | etcdserver: read-only range request "key:\"b\" " with result "error:context canceled" took too long (T) to execute`,
  ])
})

test('a slow disk is complained about, by the log and by what waits for the database', () => {
  const run = startMembers(1)
  const said = listen(run)
  run.apply({ kind: 'slow-disk', machine: 'm1', byUs: seconds(1.2) })
  for (const key of ['a', 'b', 'c']) ask(run, 'm1', PUT, { key, value: '1' })

  expect(said).toContainEqual(
    expect.stringMatching(/^W \| wal: sync duration of 1\.2\d*s, expected less than 1s$/),
  )
  expect(said).toContainEqual(
    expect.stringMatching(
      /^W \| etcdserver: request "header:<ID:\d+ > put:<key:\\"\w\\" value_size:1 >" with result "size:\d+" took too long/,
    ),
  )
})

test('a start says up to where the history is compacted', () => {
  const run = startMembers(1)
  for (const value of ['1', '2', '3']) ask(run, 'm1', PUT, { key: 'a', value })
  ask(run, 'm1', 'etcdserverpb.KV/Compact', { revision: 3 })
  const said = listen(run)

  restart(run, 'm1')

  expect(said).toContain('I | mvcc: restore compact to 3')
})

/** Recorded with a database in which a value was changed by hand. */
test('the leader finds out that a member has other keys, and then nobody may write', () => {
  const flags = ['--experimental-corrupt-check-time=3s', '--snapshot-count=5']
  const run = startMembers(3, flags, ['applied-index-ahead'])
  const said = listen(run)
  for (let count = 0; count < 9; count += 1) {
    ask(run, 'm1', PUT, { key: `k${count}`, value: `${count}` })
  }
  run.runUntil(run.now + seconds(4))
  expect(said).toContain('I | etcdserver: finished peer corruption check')
  expect(said.filter((line) => line.includes('alarm'))).toEqual([])
  const { leader } = ask(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0] ?? {}
  const { members = [] } = ask(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0] ?? {}
  const follower = members.find(({ id }) => id !== leader)?.name ?? ''

  restart(run, follower)
  const kept = ask(run, follower, RANGE, { key: 'k', rangeEnd: 'l', serializable: true })
  const there = kept.messages.flatMap(({ kvs }) => kvs.map(({ key }) => key))
  const lost = Array.from({ length: 9 }, (_, count) => `k${count}`).find(
    (key) => !there.includes(key),
  )
  // A member whose revision is behind ends the question without an answer. This brings it up to the others'.
  ask(run, 'm1', 'etcdserverpb.KV/Txn', {
    compare: [{ key: lost ?? '', target: COMPARE_TARGET.VERSION, version: 1 }],
    failure: [{ requestPut: { key: 'other', value: '1' } }],
  })
  run.runUntil(run.now + seconds(8))

  expect(said).toContainEqual(
    expect.stringMatching(
      /^W \| etcdserver: hash \d+ at revision 10 from member [0-9a-f]+, expected hash \d+$/,
    ),
  )
  expect(said).toContain('W | etcdserver: alarm CORRUPT raised by peer 0')
  expect(ask(run, 'm1', PUT, { key: 'a', value: '1' }).failure).toEqual({
    code: 15,
    text: 'etcdserver: corrupt cluster',
  })
})

test('members tell each other the hash of their keys, and whoever asks at the right port', () => {
  const run = startMembers(1)
  ask(run, 'm1', PUT, { key: 'a', value: '1' })
  const heard: string[] = []
  run.on('client.responded', ({ event }) => heard.push(`${event.id} ${event.status} ${event.body}`))
  run.on('client.failed', ({ event }) => heard.push(`${event.id} failed`))

  for (const [id, body] of [
    ['now', '{}'],
    ['later', '{"revision":9}'],
  ] as const) {
    const to = { host: '10.0.0.1', port: 2380 }
    const request = { method: 'GET', path: '/members/hashkv', headers: [], body } as const
    run.apply({ kind: 'relay', id, via: 'operator', to, ...request })
    run.runUntil(run.now + seconds(1))
  }

  expect(heard).toEqual([
    'now 200 {"header":{"revision":2},"hash":2587454935,"compact_revision":-1}',
    'later failed',
  ])
})

test.each([
  ['kept', ['--experimental-enable-lease-checkpoint-persist'], 300],
  ['none', [], 600],
])(
  'with checkpoints that are %s a new leader gives a lease of ten minutes its time',
  (_, more, least) => {
    const flags = more.length === 0 ? [] : ['--experimental-enable-lease-checkpoint', ...more]
    const run = startMembers(3, flags)
    ask(run, 'm1', 'etcdserverpb.Lease/LeaseGrant', { id: '1', ttl: 600 })
    run.runUntil(run.now + minutes(5) + seconds(2))
    const { leader } = ask(run, 'm1', 'etcdserverpb.Maintenance/Status', {}).messages[0] ?? {}
    const { members = [] } = ask(run, 'm1', 'etcdserverpb.Cluster/MemberList', {}).messages[0] ?? {}
    const [other = ''] = members.flatMap(({ id, name = '' }) => (id === leader ? [] : [name]))

    stop(run, members.find(({ id }) => id === leader)?.name ?? '')
    run.runUntil(run.now + seconds(5))
    const left = ask(run, other, LIFE, { id: '1' }).messages[0]?.ttl ?? 0

    expect(left).toBeGreaterThan(least - 10)
    expect(left).toBeLessThanOrEqual(least + 1)
  },
)

/** Measured: without a further flag it wants to warn, and dies of that. */
test('checkpoints that no restart keeps end etcd 3.4.23 before it begins', () => {
  const run = startMembers(1, ['--experimental-enable-lease-checkpoint'])
  const said = [...run.trace.of(new Set(['journal.line']))].flatMap(({ event }) =>
    event.kind === 'journal.line' ? [event.text] : [],
  )

  expect(said).toContain('panic: runtime error: invalid memory address or nil pointer dereference')
  expect(run.machines().map(({ programs }) => programs)).toEqual([[]])
})

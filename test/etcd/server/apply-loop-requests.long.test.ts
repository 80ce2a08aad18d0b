// What clients get from a member whose database is held. The expectations were measured on etcd 3.4.23
// to 3.7.1, with strace holding an fsync. blocked-member.ts has the timeline.

import { beforeAll, describe, expect, test } from 'vitest'
import type { EtcdVersion } from '../../../src/base/version.ts'
import type { MethodName, RequestOf } from '../../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../../src/etcd/api/schema.ts'
import type { Simulation } from '../../../src/index.ts'
import {
  ALL,
  answerTo,
  block,
  casesOf,
  containing,
  curl,
  END,
  etcdctl,
  FROM_3_5,
  grant,
  put,
  QUEUED_WRITE,
  rpc,
  simulate,
  type TestStep,
  timesOf,
} from './blocked-member.ts'

const TIMED_OUT = 'code 14: etcdserver: request timed out'
const LEASE = { id: '7' }

/** Sends a request at 12 s, under the name that it is given. */
type Request = (id: string) => TestStep

const call =
  <M extends MethodName>(to: string, method: M, message: MessageInit<RequestOf<M>>): Request =>
  (id) =>
    rpc(12, to, method, message, id)
const read = (to: string, serializable = false) =>
  call(to, 'etcdserverpb.KV/Range', { key: '/a', serializable })
const keepAlive = (to: string) => call(to, 'etcdserverpb.Lease/LeaseKeepAlive', LEASE)
const timeToLive = (to: string) => call(to, 'etcdserverpb.Lease/LeaseTimeToLive', LEASE)
const get =
  (target: string): Request =>
  (id) =>
    curl(12, 'm1', target, id)
const listMembers: Request = (id) => etcdctl(12, 'm1', 'member list', id)

interface Row {
  readonly name: string
  readonly request: Request
  /** The second of the answer, and its text. */
  readonly answer: readonly [number, unknown]
  /** Default: all. */
  readonly versions?: readonly EtcdVersion[]
  /** The state of the apply queue. Default: each in turn. */
  readonly queue?: 'empty' | 'not empty'
}

const ANY_200 = expect.stringMatching(/^200 /)
const HEALTHY = '200 {"health":"true","reason":""}'

const ROWS: readonly Row[] = [
  { name: 'a linearizable read hangs', request: read('m1'), answer: [END, 'OK'] },
  { name: 'a serializable read hangs', request: read('m1', true), answer: [END, 'OK'] },
  {
    name: 'endpoint status hangs',
    request: call('m1', 'etcdserverpb.Maintenance/Status', {}),
    answer: [END, 'OK'],
  },
  {
    name: 'endpoint hashkv hangs',
    request: call('m1', 'etcdserverpb.Maintenance/HashKV', {}),
    answer: [END, 'OK'],
  },
  {
    name: 'the list of leases hangs',
    request: call('m1', 'etcdserverpb.Lease/LeaseLeases', {}),
    answer: [END, 'OK'],
  },
  {
    name: 'a new watch hangs',
    request: call('m1', 'etcdserverpb.Watch/Watch', { createRequest: { key: '/a' } }),
    answer: [END, 'OK'],
  },
  { name: 'a keep-alive hangs', request: keepAlive('m1'), answer: [END, 'OK'] },
  {
    name: 'a keep-alive through another member works',
    queue: 'empty',
    request: keepAlive('m2'),
    answer: [12, 'OK'],
  },
  {
    name: 'a keep-alive through another member fails after 7 s',
    queue: 'not empty',
    request: keepAlive('m2'),
    answer: [19, TIMED_OUT],
  },
  {
    name: 'a TTL query through another member works',
    queue: 'empty',
    request: timeToLive('m2'),
    answer: [12, 'OK'],
  },
  {
    name: 'a TTL query through another member fails after 7 s',
    queue: 'not empty',
    request: timeToLive('m2'),
    answer: [19, TIMED_OUT],
  },
  { name: 'a TTL query hangs', queue: 'empty', request: timeToLive('m1'), answer: [END, 'OK'] },
  {
    name: 'a TTL query fails after 1 s',
    queue: 'not empty',
    request: timeToLive('m1'),
    answer: [13, `${TIMED_OUT}, waiting for the applied index took too long`],
  },
  {
    name: 'etcdctl member list times out',
    versions: FROM_3_5,
    queue: 'not empty',
    request: listMembers,
    answer: [17, expect.stringMatching(/Error: context deadline exceeded$/)],
  },
  {
    name: 'etcdctl member list answers',
    versions: ['3.4'],
    request: listMembers,
    answer: [12, containing('started, m3')],
  },
  {
    name: 'a serializable MemberList answers',
    request: call('m1', 'etcdserverpb.Cluster/MemberList', {}),
    answer: [12, 'OK'],
  },
  { name: '/members answers', request: get('2380/members'), answer: [12, ANY_200] },
  { name: '/metrics answers', request: get('2379/metrics'), answer: [12, ANY_200] },
  ...['2379', '2380'].flatMap((port): Row[] => [
    {
      name: `/version on port ${port} answers`,
      versions: ['3.4', '3.5'],
      request: get(`${port}/version`),
      answer: [12, ANY_200],
    },
    {
      name: `/version on port ${port} hangs`,
      versions: ['3.6', '3.7'],
      request: get(`${port}/version`),
      answer: [END, ANY_200],
    },
  ]),
  {
    name: '/health fails after 7 s',
    versions: FROM_3_5,
    queue: 'not empty',
    request: get('2379/health'),
    answer: [19, '503 {"health":"false","reason":"RANGE ERROR:context deadline exceeded"}'],
  },
  {
    name: '/health hangs',
    versions: FROM_3_5,
    queue: 'empty',
    request: get('2379/health'),
    answer: [END, HEALTHY],
  },
  {
    name: '/health fails after 1 s',
    versions: ['3.4'],
    queue: 'not empty',
    request: get('2379/health'),
    answer: [13, '503 {"health":"false"}'],
  },
  {
    name: '/health succeeds',
    versions: ['3.4'],
    queue: 'empty',
    request: get('2379/health'),
    answer: [12, '200 {"health":"true"}'],
  },
  ...['livez', 'readyz', 'health?serializable=true'].map(
    (path): Row => ({
      name: `/${path} hangs, and then succeeds`,
      versions: FROM_3_5,
      request: get(`2379/${path}`),
      answer: [END, path.startsWith('health') ? HEALTHY : '200 ok'],
    }),
  ),
]

describe.for(['empty', 'not empty'] as const)('a blocked leader whose queue is %s', (queue) => {
  describe.for(casesOf(ALL))('(%s, %s)', ([version, hold]) => {
    const rows = ROWS.filter(
      (row) => (row.queue ?? queue) === queue && (row.versions?.includes(version) ?? true),
    ).map((row, index) => ({ ...row, id: `row-${index}` }))
    // No row writes, so they can share a run.
    let run: Simulation
    beforeAll(() => {
      run = simulate(version, [
        grant(8, 'm1', LEASE.id, 60),
        ...block('m1', hold),
        ...(queue === 'empty' ? [] : [QUEUED_WRITE]),
        ...rows.map(({ request, id }) => request(id)),
      ])
    })

    for (const { name, id, answer } of rows)
      test(name, () => expect(answerTo(run, id)).toEqual(answer))
  })
})

describe.for([
  ['leader', 'm1'],
  ['follower', 'm2'],
] as const)('a blocked %s', ([, blocked]) => {
  test.for(casesOf(ALL))(
    'does not delay a write or a linearizable read through another member (%s, %s)',
    ([version, hold]) => {
      const steps = [...block(blocked, hold), put(11, 'm3', '/a', 'write'), read('m3')('read')]
      const run = simulate(version, steps, { duration: '13s' })

      expect(answerTo(run, 'write')).toEqual([11, 'OK'])
      expect(answerTo(run, 'read')).toEqual([12, 'OK'])
    },
  )

  const waitsForQuota = ([version, hold]: readonly string[]) =>
    version === '3.5' && hold === 'defrag'

  test.for(casesOf(ALL).filter((one) => !waitsForQuota(one)))(
    'commits a write at once, but fails it after 7 s (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [...block(blocked, hold), put(12, blocked, '/a', 'it')])

      expect(answerTo(run, 'it')).toEqual([19, TIMED_OUT])
      expect(timesOf(run, 'kv.changed', { machine: 'm3', key: '/a' })).toEqual([12])
      expect(timesOf(run, 'kv.changed', { machine: blocked, key: '/a' })).toEqual([END])
    },
  )

  const success = [{ requestPut: { key: '/a', value: 'blue' } }]

  test.for([
    ['put', put(12, blocked, '/a', 'it')],
    ['transaction', rpc(12, blocked, 'etcdserverpb.KV/Txn', { success }, 'it')],
  ] as const)('on 3.5, holds a %s at the quota check during a defragmentation', ([, write]) => {
    const run = simulate('3.5', [...block(blocked, 'defrag'), write])

    expect(answerTo(run, 'it')).toEqual([END, 'OK'])
    expect(timesOf(run, 'kv.changed', { machine: 'm3', key: '/a' })).toEqual([END])
  })

  test.for(casesOf(ALL))(
    'keeps a watch open and silent, and then catches up in order (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [
        etcdctl(9, blocked, 'watch --prefix /key', 'it'),
        ...block(blocked, hold),
        put(12, 'm3', '/key1'),
        put(13, 'm3', '/key2'),
      ])

      expect(new Set(timesOf(run, 'etcdctl.output', { id: 'it' }))).toEqual(new Set([END]))
      expect(run.result('it')).toMatchObject({
        output: 'PUT\n/key1\nblue\nPUT\n/key2\nblue\n',
        exitCode: null,
      })
    },
  )
})

test.for([
  ['3.5', 'commit'],
  ['3.7', 'defrag'],
] as const)(
  'a member rejects writes once over 5,000 entries are unapplied, and others do not (%s, %s)',
  ([version, hold]) => {
    const backlog = Array.from({ length: 5000 }, (_, index) => put(11, 'm3', '/a', `put ${index}`))
    const run = simulate(
      version,
      [
        ...block('m1', hold),
        ...backlog,
        put(13, 'm1', '/a', 'at the limit'),
        put(14, 'm1', '/a', 'over the limit'),
        put(14, 'm2', '/a', 'elsewhere'),
      ],
      { duration: '21s' },
    )

    expect(answerTo(run, 'at the limit')).toEqual([20, TIMED_OUT])
    expect(answerTo(run, 'over the limit')).toEqual([14, 'code 2: etcdserver: too many requests'])
    expect(answerTo(run, 'elsewhere')).toEqual([14, 'OK'])
  },
)

test.for(FROM_3_5)(
  'a call waits while the next entry enables auth, and is then refused (%s)',
  (version) => {
    const run = simulate(version, [
      etcdctl(8, 'm1', 'user add root:secret'),
      etcdctl(8.5, 'm1', 'user grant-role root root'),
      ...block('m2', 'defrag'),
      etcdctl(11, 'm1', 'auth enable'),
      rpc(12, 'm2', 'etcdserverpb.KV/DeleteRange', { key: '/a' }, 'it'),
    ])

    expect(answerTo(run, 'it')).toEqual([END, 'code 3: etcdserver: user name is empty'])
  },
)

// The client API on both sides of each change between releases. The results of 3.4 and 3.5 were
// measured, unless a test says otherwise; those of 3.6 and 3.7 come from etcd's source.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { type EtcdVersion, V3_VERSIONS } from '../../../../src/base/version.ts'
import type { MethodName, RequestOf } from '../../../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../../../src/etcd/api/schema.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../../src/index.ts'
import type { HttpRequest } from '../../../../src/sim/network/http.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { callRpc, startCall, startMembers } from './v3-world.ts'

/** Starts a cluster, with helpers that send requests to m1. */
function start(etcdVersion: EtcdVersion, flags: readonly string[] = [], size = 1) {
  const run = startMembers(size, flags, [], { etcdVersion })
  const wait = (count: number) => run.runUntil(run.now + seconds(count))
  const call = <M extends MethodName>(
    method: M,
    message: MessageInit<RequestOf<M>>,
    token?: string,
  ) => {
    const { messages, failure } = callRpc(run, 'm1', method, message, token)
    return { response: messages[0], code: failure?.code ?? 0, text: failure?.text }
  }
  const login = (name: string, password = 'p', token?: string) =>
    call('etcdserverpb.Auth/Authenticate', { name, password }, token)

  /** Enables authentication and returns the tokens of root and of a user with one permission on `a`. */
  function enableAuth(permType = 0) {
    for (const name of ['root', 'user']) {
      call('etcdserverpb.Auth/UserAdd', { name, password: 'p' })
      call('etcdserverpb.Auth/RoleAdd', { name })
      call('etcdserverpb.Auth/UserGrantRole', { user: name, role: name })
    }
    call('etcdserverpb.Auth/RoleGrantPermission', { name: 'user', perm: { permType, key: 'a' } })
    call('etcdserverpb.Auth/AuthEnable', {})
    return { root: login('root').response?.token, user: login('user').response?.token }
  }

  /** Returns the status and body of an HTTP request, and its `X-Etcd-Index`. */
  function http(
    method: HttpRequest['method'],
    path: string,
    port = 2379,
    headers: [string, string][] = [],
    body = '',
  ) {
    const id = `http-${run.now}`
    const result = { status: 0, body: '', index: '' }
    run.on('client.responded', ({ event }) => {
      if (event.id !== id) return
      const index = event.headers.find(([name]) => name === 'X-Etcd-Index')?.[1] ?? ''
      Object.assign(result, { status: event.status, body: event.body, index })
    })
    const to = { host: '10.0.0.1', port }
    run.applyAction({
      kind: 'raw-request',
      id,
      from: 'operator',
      to,
      method,
      path,
      headers,
      body,
    })
    wait(1)
    return result
  }

  const watch = (
    createRequest: MessageInit<'WatchCreateRequest'>,
    token?: string,
    member = 'm1',
  ) => {
    const stream = startCall(run, member, 'etcdserverpb.Watch/Watch', { createRequest }, token)
    wait(1)
    return () => stream.received().messages
  }

  return { run, wait, call, login, enableAuth, http, watch }
}

type Cluster = ReturnType<typeof start>

const PUT = 'etcdserverpb.KV/Put'
const GRANT = 'http://10.10.10.2:2379/v3/lease/grant'
const TXN = 'etcdserverpb.KV/Txn'
const CHANGE_PASSWORD = 'etcdserverpb.Auth/UserChangePassword'

interface Change {
  readonly observe: (cluster: Cluster) => unknown
  /** The result on each version at which it changes. It is null where the test does not apply. */
  readonly since: { readonly '3.4': unknown } & Partial<Record<EtcdVersion, unknown>>
  readonly flags?: readonly string[]
  readonly size?: number
}

const CHANGES: Readonly<Record<string, Change>> = {
  'a watch from `a` onwards by a user who may read only `a`': {
    observe: ({ watch, enableAuth }) =>
      watch({ key: 'a', rangeEnd: '\0' }, enableAuth().user)()[0]?.canceled,
    since: { '3.4': false, '3.6': true },
  },
  'AuthStatus by a user': {
    observe: ({ call, enableAuth }) =>
      call('etcdserverpb.Auth/AuthStatus', {}, enableAuth().user).code,
    since: { '3.4': 12, '3.5': 7, '3.7': 0 },
  },
  'MoveLeader without a token and by a user': {
    observe: ({ call, enableAuth }) =>
      [undefined, enableAuth().user].map(
        (token) => call('etcdserverpb.Maintenance/MoveLeader', { targetId: '7' }, token).code,
      ),
    since: { '3.4': [9, 9], '3.5': [3, 7] },
  },
  'a login with an outdated token attached': {
    observe: ({ call, login, enableAuth }) => {
      const { root, user } = enableAuth()
      call(CHANGE_PASSWORD, { name: 'user', password: 'new' }, root)
      return login('user', 'new', user).code
    },
    since: { '3.4': 16, '3.5': 0 },
  },
  'a login after a change to the empty password': {
    observe: ({ call, login, enableAuth }) => {
      call(CHANGE_PASSWORD, { name: 'user', password: '' }, enableAuth().root)
      return [login('user', '').code, login('user').code]
    },
    since: { '3.4': [0, 3], '3.5': [3, 3] },
  },
  'a login after a user without a password was given one': {
    observe: ({ call, login, enableAuth }) => {
      call('etcdserverpb.Auth/UserAdd', { name: 'x', options: { noPassword: true } })
      call(CHANGE_PASSWORD, { name: 'x', password: 'p' }, enableAuth().root)
      return login('x').code
    },
    since: { '3.4': 2 },
  },
  'passwords of 72 and 73 bytes': {
    observe: ({ call }) =>
      (['etcdserverpb.Auth/UserAdd', CHANGE_PASSWORD] as const).flatMap((method) =>
        [72, 73].map((size) => call(method, { name: `u${size}`, password: 'p'.repeat(size) }).code),
      ),
    since: { '3.4': [0, 0, 0, 0], '3.5': [0, 2, 0, 2] },
  },
  'a token with the prefix Bearer': {
    observe: ({ call, enableAuth }) => call(PUT, { key: 'a' }, `Bearer ${enableAuth().root}`).code,
    since: { '3.4': 16, '3.6': 0 },
  },
  'the permissions of the role root': {
    observe: ({ call, enableAuth }) =>
      call('etcdserverpb.Auth/RoleGet', { role: 'root' }, enableAuth().root).response?.perm,
    since: { '3.4': [], '3.6': [{ permType: 2, key: '', rangeEnd: '\0' }] },
  },
  'a put with a permission of an unknown type': {
    observe: ({ call, enableAuth }) => call(PUT, { key: 'a' }, enableAuth(3).user).code,
    since: { '3.4': 7 },
  },
  'a put under NOSPACE after an alarm of an unknown type was cleared': {
    observe: ({ call }) => {
      call('etcdserverpb.Maintenance/Alarm', { action: 1, alarm: 1 })
      for (const action of [1, 2]) call('etcdserverpb.Maintenance/Alarm', { action, alarm: 3 })
      return call(PUT, { key: 'a' }).code
    },
    since: { '3.4': 8 },
  },
  'Alarm with an invalid token': {
    observe: ({ call, enableAuth }) => {
      enableAuth()
      return call('etcdserverpb.Maintenance/Alarm', {}, 'invalid.1').code
    },
    since: { '3.4': 2, '3.5': 16 },
  },
  'a transaction with a future read before a put with an unknown lease': {
    observe: ({ call }) =>
      call(TXN, {
        success: [
          { requestRange: { key: 'a', revision: 9 } },
          { requestPut: { key: 'a', lease: '1' } },
        ],
      }).code,
    since: { '3.4': 5, '3.6': 11 },
  },
  'a transaction whose put lacks both its key and its lease': {
    observe: ({ call }) =>
      call(TXN, { success: [{ requestPut: { key: 'a', lease: '1', ignoreValue: true } }] }).code,
    since: { '3.4': 3, '3.7': 5 },
  },
  'the panic of a transaction that deletes the key of its put': {
    observe: ({ run, call }) => {
      const lines: string[] = []
      run.on('journal.line', ({ event }) => lines.push(event.text))
      call(PUT, { key: 'b' })
      const requestDeleteRange = { key: 'a', rangeEnd: '\0' }
      call(TXN, {
        success: [{ requestDeleteRange }, { requestPut: { key: 'b', ignoreValue: true } }],
      })
      return lines.find((line) => line.startsWith('panic: '))
    },
    since: {
      '3.4': 'panic: unexpected error during txn: etcdserver: key not found',
      '3.5': 'panic: unexpected error during txn with writes',
      '3.7': 'panic: runtime error: index out of range [0] with length 0',
    },
  },
  'the lease in keys_only, sorted by key, by value, and in a transaction': {
    observe: ({ call }) => {
      call('etcdserverpb.Lease/LeaseGrant', { id: '5', ttl: 100 })
      call(PUT, { key: 'a', lease: '5' })
      const requestRange = { key: 'a', keysOnly: true }
      const { response } = call(TXN, { success: [{ requestRange }, { requestPut: { key: 'b' } }] })
      return [
        call('etcdserverpb.KV/Range', requestRange).response,
        call('etcdserverpb.KV/Range', { ...requestRange, sortTarget: 4 }).response,
        response?.responses[0]?.responseRange,
      ].map((range) => range?.kvs[0]?.lease)
    },
    since: { '3.4': ['5', '5', '5'], '3.7': ['0', '5', '0'] },
  },
  'a watch from revision -1': {
    observe: ({ call, watch }) => {
      call(PUT, { key: 'a', value: 'earlier' })
      const received = watch({ key: 'a', startRevision: -1 })
      call(PUT, { key: 'a', value: 'later' })
      watch({ key: 'b' })
      return received().flatMap(({ canceled, events }) =>
        canceled ? 'cancelled' : events.map(({ kv }) => kv?.value),
      )
    },
    since: { '3.4': ['later'], '3.5': ['cancelled'] },
  },
  'whether the responses to a watch from -2 cancel it, after a compaction at 0': {
    observe: ({ call, watch }) => {
      call('etcdserverpb.KV/Compact', { revision: 0 })
      return watch({ key: 'a', startRevision: -2 })().map(({ canceled }) => canceled)
    },
    since: { '3.4': [false, false], '3.5': [true] },
  },
  'whether an idle cluster keeps proposing periodic compactions': {
    flags: ['--auto-compaction-mode=periodic', '--auto-compaction-retention=10s'],
    observe: ({ call, wait }) => {
      const index = () => call('etcdserverpb.Maintenance/Status', {}).response?.raftIndex
      wait(30)
      const before = index()
      wait(30)
      return index() !== before
    },
    since: { '3.4': true, '3.6': false },
  },
  'a request for the KV hash from another cluster': {
    observe: ({ http }) =>
      http('GET', '/members/hashkv', 2380, [['X-Etcd-Cluster-Id', '1']], '{}').status,
    since: { '3.4': 200, '3.5': 412 },
  },
  'a v2 update of the TTL of a directory': {
    flags: ['--enable-v2'],
    observe: ({ http }) => {
      http('PUT', '/v2/keys/d?dir=true')
      const { status, body } = http('PUT', '/v2/keys/d?dir=true&ttl=1050&prevExist=true')
      return [status, JSON.parse(body).cause]
    },
    since: { '3.4': [200, undefined], '3.5': [500, 'nodePath /1/d : Not a file ()'], '3.6': null },
  },
  'the v2 index before and after deleting an unknown role': {
    flags: ['--enable-v2'],
    observe: ({ http }) => {
      const before = http('GET', '/v2/keys/a').index
      return [before, http('DELETE', '/v2/auth/roles/x').status, http('GET', '/v2/keys/a').index]
    },
    since: { '3.4': ['3', 404, '7'], '3.6': null },
  },
}

describe.each(sampleCases(Object.entries(CHANGES)))('%s', (_, { observe, since, flags, size }) => {
  const cases = V3_VERSIONS.map((version) => {
    const [, expected] = Object.entries(since).findLast(([from]) => from <= version) ?? []
    return [version, expected] as const
  })

  test.each(cases.filter(([, expected]) => expected !== null))('on %s: %j', (version, expected) => {
    const cluster = start(version, flags, size)

    expect(observe(cluster)).toEqual(expected)
    expect(cluster.run.violations()).toEqual([])
  })
})

/** Runs the steps on three members, of which m1 leads from 9 s on. */
function runSteps(version: EtcdVersion, steps: string, flags = '') {
  const text = `
etcd-version: "${version}"
cluster: { size: 3, flags: [${flags}] }
limits: { catch-up-entries: 1, inflight-messages: 1, lease-checkpoint-seconds: 5 }
duration: 60s
steps:
  - { at: 8s, etcdctl: move-leader $m1 }${steps}`
  const run = runScenario(parseScenario(text, { file: 'steps.yaml', read: () => undefined }))
  const outputOf = (id: string): string =>
    [...run.trace.from(1)]
      .map(({ event }) => {
        if (event.kind === 'etcdctl.output' && event.id === id) return event.text
        return event.kind === 'etcdctl.exited' && event.id === id ? event.output : ''
      })
      .join('')
      .trim()
  return { outputOf, violated: run.violations.map(({ invariant }) => invariant) }
}

describe.each(sampleCases(V3_VERSIONS))('etcd %s', (version) => {
  test('a late response to a retried ReadIndex confirms a stale read only on 3.4', () => {
    const run = runSteps(
      version,
      `
  - { at: 9s, etcdctl: { run: put k old, to: m1 } }
  - { at: 10s, delay: { from: m1, to: m2, by: 700ms }, duration: 1s }
  - { at: 10.01s, etcdctl: { run: get k, to: m2 } }
  - { at: 10.1s, delay: { from: m2, to: m1, by: 3.2s } }
  - { at: 10.1s, partition-oneway: { from: m3, to: m1 } }
  - { at: 10.1s, pause: m1, duration: 3.4s }
  - { at: 13.4s, etcdctl: { run: put k new, to: m3 } }
  - { at: 13.55s, etcdctl: { run: get k, to: m1 } }`,
    )

    expect(run.violated).toEqual(version === '3.4' ? ['revisions-increase'] : [])
  })

  test('a transaction with a future read splits the members before 3.7, also after a restart', () => {
    const reads = (at: string, id: string) =>
      ['m1', 'm2']
        .map(
          (to) => `
  - { at: ${at}, etcdctl: { run: get k --print-value-only, to: ${to} }, as: ${id}-${to} }`,
        )
        .join('')
    const run = runSteps(
      version,
      `
  - { at: 9s, etcdctl: put k old }
  - { at: 10s, etcdctl: { run: txn, to: m1, input: "\\nput k new\\nget k --rev=9\\n\\n\\n" }, allow-failure: true }${reads('11s', 'first')}
  # Without a later commit, m1 would apply the transaction again, and then without its read.
  - { at: 11.5s, etcdctl: put other 1 }
  - { at: 12s, crash: [m1, m2], duration: 1s }${reads('50s', 'later')}`,
    )

    const values = version === '3.7' ? ['old', 'old'] : ['old', 'new']
    expect(['first-m1', 'first-m2'].map(run.outputOf)).toEqual(values)
    expect(['later-m1', 'later-m2'].map(run.outputOf)).toEqual(values)
    expect(run.violated.includes('state-machine-safety')).toBe(version !== '3.7')
  })

  test('after a snapshot, watchers repeat events and start early only on 3.4 (source)', () => {
    const run = runSteps(
      version,
      `
  - { at: 9s, etcdctl: { run: watch k, to: m3 }, as: now }
  - { at: 9s, etcdctl: { run: watch k --rev=99, to: m3 }, as: future }
  - { at: 10s, etcdctl: { run: put k 1, to: m1 } }
  - { at: 11s, pause: m3, duration: 4s }
  - { at: 11.5s, etcdctl: { run: put other 0, to: m1 } }
  - { at: 12s, etcdctl: { run: put other 1, to: m1 } }
  - { at: 13s, etcdctl: { run: put other 2, to: m1 } }
  - { at: 14s, etcdctl: { run: put other 3, to: m1 } }
  - { at: 50s, etcdctl: { run: put k 2, to: m1 } }`,
      '--snapshot-count=1',
    )

    const values = ['now', 'future'].map((id) => run.outputOf(id).replace(/\D/g, ''))
    expect(values).toEqual(version === '3.4' ? ['112', '2'] : ['12', ''])
    expect(run.violated).toEqual([])
  })

  test('a deposed leader with a stalled disk revokes a renewed lease only on 3.4 (source)', () => {
    const run = runSteps(
      version,
      `
  - { at: 9s, curl: { url: "${GRANT}", method: POST, body: '{"ID":1,"TTL":6}' } }
  - { at: 9.5s, etcdctl: put k v --lease=1 }
  - { at: 10s, slow-disk: { machine: m1, by: 12s }, duration: 1s }
  - { at: 10.1s, etcdctl: { run: put x 1, to: m1 }, allow-failure: true }
  - { at: 14s, etcdctl: { run: lease keep-alive 1, to: m2 }, allow-failure: true }
  - { at: 30s, etcdctl: { run: get k --print-value-only, to: m2 }, as: read }`,
    )

    expect(run.outputOf('read')).toBe(version === '3.4' ? '' : 'v')
  })

  // 3.4 panics with these flags.
  if (version !== '3.4')
    test('a lease checkpoint survives a restart without the persist flag from 3.6 on (source)', () => {
      const isGate = version >= '3.6'
      const run = runSteps(
        version,
        `
  - { at: 9s, curl: { url: "${GRANT}", method: POST, body: '{"ID":1,"TTL":100}' } }
  - { at: 38s, etcdctl: put k 1 }
  - { at: 38.2s, crash: [m1, m2, m3], duration: 1s }
  - { at: 58s, etcdctl: lease timetolive 1, as: ttl }`,
        isGate ? '--feature-gates=LeaseCheckpoint=true' : '--experimental-enable-lease-checkpoint',
      )

      const remaining = Number(/remaining\((\d+)/.exec(run.outputOf('ttl'))?.[1])
      expect(remaining).toBeGreaterThan(50)
      expect(remaining < 75).toBe(isGate)
    })

  longTest('the CORRUPT alarm names the differing member from 3.6 on (source)', () => {
    const run = runSteps(
      version,
      `
  - { at: 9s, etcdctl: put k 1 }
  - { at: 10s, etcdctl: { run: txn, to: m1, input: "\\nput k 2\\nget k --rev=9\\n\\n\\n" }, allow-failure: true }
  - { at: 20s, etcdctl: alarm list, as: alarms }`,
      version >= '3.6' ? '--corrupt-check-time=3s' : '--experimental-corrupt-check-time=3s',
    )

    // The members of 3.7 do not differ.
    const expected = { '3.6': /^memberID:[1-9]\d* alarm:CORRUPT$/, '3.7': /^$/ }[version as string]
    expect(run.outputOf('alarms')).toMatch(expected ?? /^(memberID:0 )?alarm:CORRUPT$/)
  })
})

describe.each(sampleCases(V3_VERSIONS))(
  'a member of %s that has missed a login (source)',
  (version) => {
    /** Reads from a follower with a token that m1 has issued during a short partition. */
    function readBehind(missedWrites: number) {
      const { run, wait, call, login, enableAuth } = start(version, [], 3)
      const { root } = enableAuth()
      const status = callRpc(run, 'm2', 'etcdserverpb.Maintenance/Status', {}, root).messages[0]
      const lagging = status?.leader === status?.header?.memberId ? 'm3' : 'm2'
      wait(1)
      run.apply({
        partition: [[lagging], ['m1', 'm2', 'm3'].filter((name) => name !== lagging)],
        duration: '1s',
      })
      for (let count = 0; count < missedWrites; count += 1)
        call('etcdserverpb.KV/Put', { key: 'a' }, root)
      const token = login('root').response?.token
      return callRpc(run, lagging, 'etcdserverpb.KV/Range', { key: 'a', serializable: true }, token)
    }

    test('answers once it has caught up', () => {
      expect(readBehind(3)).toMatchObject({ failure: undefined, messages: [{ count: 1 }] })
    })

    test('rejects the token from 3.5 on, if it has missed nothing else', () => {
      expect(readBehind(0).failure?.code).toBe(version === '3.4' ? undefined : 16)
    })
  },
)

// Measured on 3.6.14 and 3.7.1.
test.for(['3.6', '3.7'] as const)('%s reports the errors of a txn in request order', (version) => {
  const { call } = start(version)
  const range = { requestRange: { key: 'a', sortOrder: 3 } }
  const put = (key: string) => ({ requestPut: { key } })

  for (const success of [
    [range, put('')],
    [put('a'), put('a'), range],
  ])
    expect(call('etcdserverpb.KV/Txn', { success }).text).toBe('etcdserver: invalid sort option')
})

// Measured on 3.6.14 and 3.7.1.
test.for(['3.6', '3.7'] as const)('%s names the revision of a cached hash, even 0', (version) => {
  const { call } = start(version)
  const hashRevision = () => call('etcdserverpb.Maintenance/HashKV', {}).response?.hashRevision ?? 0

  expect(hashRevision()).toBe(1)
  call('etcdserverpb.KV/Compact', { revision: 0, physical: true })
  expect(hashRevision()).toBe(0)
})

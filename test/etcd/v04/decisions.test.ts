import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatGoDuration } from '../../../src/base/go/duration.ts'
import { parseForm } from '../../../src/base/go/form.ts'
import {
  parseDeleteRequest,
  parsePostRequest,
  parsePutRequest,
} from '../../../src/etcd/v04/api/keys-write.ts'
import {
  type BootFacts,
  planAfterDiscovery,
  planBoot,
} from '../../../src/etcd/v04/boot/boot-decision.ts'
import { formatRetryInterval, retryDelaySeconds } from '../../../src/etcd/v04/boot/join.ts'
import {
  encodeCommitIndex,
  parseJoinRequest,
  renderJoinRequest,
} from '../../../src/etcd/v04/boot/join-codec.ts'
import {
  decideConfig,
  decideConnectionFailure,
  decideJoin,
  decideVersion,
} from '../../../src/etcd/v04/boot/join-decision.ts'
import { formatLogPrefix } from '../../../src/etcd/v04/log.ts'
import { nextTickTime } from '../../../src/etcd/v04/raft/transporter.ts'

const FIRST: BootFacts = {
  boot: 'first',
  discoveryUrl: 'http://d/t',
  peers: [],
  loggedPeers: [],
  ownPeer: 'a:1',
  maxRounds: 3,
  isRemoved: false,
}

test('a first boot uses discovery, else joins -peers, else bootstraps', () => {
  const peers = ['b:1']

  expect(planBoot({ ...FIRST, peers })).toEqual({ kind: 'discover' })
  expect(planBoot({ ...FIRST, discoveryUrl: '', peers })).toEqual({
    kind: 'join',
    peers,
    rounds: 3,
  })
  expect(planBoot({ ...FIRST, discoveryUrl: '' })).toEqual({ kind: 'bootstrap' })
})

test('discovered peers replace -peers, which are used only if discovery fails', () => {
  const facts = { ...FIRST, peers: ['given:1'] }
  const failed = { kind: 'failed', error: 'x', reason: 'service-unreachable' } as const

  expect(planAfterDiscovery(facts, { kind: 'peers', peers: ['b:1'] }, false)).toEqual({
    kind: 'join',
    peers: ['b:1'],
    rounds: 3,
  })
  expect(planAfterDiscovery(facts, { kind: 'initial-leader' }, true)).toEqual({ kind: 'bootstrap' })
  expect(planAfterDiscovery(facts, failed, false)).toEqual({
    kind: 'join',
    peers: ['given:1'],
    rounds: 3,
  })
  expect(planAfterDiscovery(FIRST, failed, false)).toEqual({
    kind: 'fail',
    reason: 'service-unreachable',
  })
})

test('a restarting member tries peers from its log, discovery and -peers once, keeping duplicates', () => {
  const facts: BootFacts = {
    ...FIRST,
    boot: 'restart',
    loggedPeers: ['b:1', 'a:1', 'c:1'],
    peers: ['d:1'],
  }
  const failed = { kind: 'failed', error: 'x', reason: 'no-peer-listed' } as const

  expect(planAfterDiscovery(facts, { kind: 'peers', peers: ['c:1', 'b:1'] }, false)).toEqual({
    kind: 'join',
    peers: ['b:1', 'c:1', 'c:1', 'b:1', 'd:1'],
    rounds: 1,
  })
  expect(planAfterDiscovery({ ...facts, loggedPeers: ['a:1'], peers: [] }, failed, false)).toEqual({
    kind: 'resume',
  })
})

test('a joining member handles version, config and join responses as etcd does', () => {
  const response = (status: number, body: string) => ({ status, body })
  const config = response(200, '{"activeSize":9,"removeDelay":1800,"syncInterval":5}\n')

  expect(decideVersion(response(200, '2'))).toEqual({ kind: 'continue' })
  expect(decideVersion(response(200, '1'))).toEqual({
    kind: 'rejected',
    reason: 'version-mismatch',
  })
  expect(decideVersion(response(404, '404 page not found\n')).kind).toBe('failed')
  expect(decideConfig(config, { isListed: false, memberCount: 8 })).toEqual({ kind: 'continue' })
  expect(decideConfig(config, { isListed: true, memberCount: 9 })).toEqual({ kind: 'continue' })
  expect(decideConfig(config, { isListed: false, memberCount: 9 })).toEqual({
    kind: 'rejected',
    reason: 'cluster-full',
  })
  expect(decideJoin(response(200, '\xac\x02\0\0\0\0\0\0'))).toEqual({ kind: 'joined', index: 300 })
  expect(
    decideJoin(response(400, '{"errorCode":109,"message":"Peer address has existed","cause":"u"}')),
  ).toEqual({
    kind: 'failed',
    error: 'fail on join request: Peer address has existed (u)',
    isAddressTaken: true,
  })
  expect(
    decideJoin(response(500, '{"errorCode":300,"message":"Raft Internal Error"}')),
  ).toMatchObject({ error: 'fail on join request: Raft Internal Error ()' })
  expect(decideJoin(response(400, '{"errorCode":103}'))).toEqual({
    kind: 'rejected',
    reason: 'cluster-full',
  })
})

test('formats connection failures as in the recordings', () => {
  const url = 'http://10.10.10.1:7001/version'
  const texts = (['refused', 'dial-timeout', 'header-timeout', 'reset'] as const).map((failure) => {
    const decision = decideConnectionFailure('version', url, failure)
    return decision.kind === 'failed' ? decision.error : ''
  })

  expect(texts).toMatchInlineSnapshot(`
    [
      "fail checking join version: Client Internal Error (Get "http://10.10.10.1:7001/version": dial tcp 10.10.10.1:7001: connect: connection refused)",
      "fail checking join version: Client Internal Error (Get "http://10.10.10.1:7001/version": dial tcp 10.10.10.1:7001: i/o timeout)",
      "fail checking join version: Client Internal Error (Get "http://10.10.10.1:7001/version": net/http: timeout awaiting response headers)",
      "fail checking join version: Client Internal Error (Get "http://10.10.10.1:7001/version": EOF)",
    ]
  `)
})

test('the commit index of a join round-trips through eight bytes', () => {
  fc.assert(
    fc.property(fc.nat(), (index) => {
      const body = encodeCommitIndex(index)

      expect(body).toHaveLength(8)
      expect(decideJoin({ status: 200, body })).toEqual({ kind: 'joined', index })
    }),
  )
  expect(encodeCommitIndex(19)).toBe('\x13\0\0\0\0\0\0\0')
})

test('a join request round-trips, and an empty body joins a member with an empty name', () => {
  const request = { member: 'm', peerUrl: 'http://p', clientUrl: 'http://c' }

  expect(renderJoinRequest(request)).toBe(
    '{"minVersion":2,"maxVersion":2,"name":"m","raftURL":"http://p","etcdURL":"http://c"}',
  )
  expect(parseJoinRequest(renderJoinRequest(request))).toMatchObject({
    kind: 'command',
    command: { name: 'etcd:join', ...request, clusterId: null },
  })
  expect(parseJoinRequest('')).toMatchObject({ kind: 'command', command: { member: '' } })
  expect(parseJoinRequest('{bad')).toEqual({
    kind: 'malformed',
    error: "invalid character 'b' looking for beginning of object key string",
  })
})

test('logs the retry interval with Go rounding and sleeps only whole seconds', () => {
  const printed = [50, 59, 60, 65, 79, 85, 95, 99].map((units) => formatRetryInterval(null, units))

  expect(printed).toEqual(['2.5', '3.0', '3.0', '3.2', '4.0', '4.2', '4.8', '5.0'])
  expect([50, 59, 60, 79, 99].map((units) => retryDelaySeconds(null, units))).toEqual([
    2, 2, 3, 3, 4,
  ])
  expect(formatRetryInterval(10, 0)).toBe('10.0')
})

test('PUT parameters select the command, and the TTL is validated first', () => {
  const put = (text: string) => parsePutRequest('/k', parseForm(text), 1_000_000)
  const kinds = [
    'value=1',
    'value=1&prevExist=false',
    'value=1&prevExist=true',
    'value=1&prevExist=true&prevIndex=3',
    'value=1&prevValue=0',
  ].map((text) => {
    const parsed = put(text)
    return parsed.kind === 'command' ? parsed.command.name : parsed.code
  })

  expect(kinds).toEqual([
    'etcd:set',
    'etcd:create',
    'etcd:update',
    'etcd:compareAndSwap',
    'etcd:compareAndSwap',
  ])
  expect(put('value=1&ttl=2')).toMatchObject({ command: { expirationUs: 3_000_000 } })
  expect(put('value=1&ttl=x&prevIndex=y')).toEqual({
    kind: 'invalid',
    code: 202,
    cause: 'Update',
  })
  expect(put('prevIndex=y&prevValue=')).toEqual({
    kind: 'invalid',
    code: 203,
    cause: 'CompareAndSwap',
  })
  expect(put('prevValue=')).toMatchObject({ code: 201 })
  expect(put('prevExist=true')).toMatchObject({ code: 204 })
  expect(parsePostRequest('/q', parseForm('value=1'), 0)).toMatchObject({
    command: { isInOrder: true },
  })
  expect(parseDeleteRequest('/k', parseForm('prevIndex='))).toEqual({
    kind: 'invalid',
    code: 203,
    cause: 'CompareAndDelete',
  })
})

test('parses forms as Go does: decodes plus signs and escapes, and drops malformed pairs', () => {
  const form = parseForm('a=1+2&b=%41%zz&c&a=3&d=%26')

  expect([...form]).toEqual([
    ['a', ['1 2', '3']],
    ['c', ['']],
    ['d', ['&']],
  ])
})

test('formats log prefixes and durations as go-log and Go do', () => {
  const nowUs = 1_407_628_800_123_456

  expect(formatLogPrefix(nowUs)).toBe('[etcd] Aug 10 00:00:00.123 ')
  expect([0, 17, 163_113, 2_108_645, 90_500_000, 1_800_000_000].map(formatGoDuration)).toEqual([
    '0s',
    '17µs',
    '163.113ms',
    '2.108645s',
    '1m30.5s',
    '30m0s',
  ])
})

test('a ticker stays on its schedule and drops missed ticks', () => {
  fc.assert(
    fc.property(
      fc.nat(1_000_000),
      fc.integer({ min: 1, max: 10_000 }),
      fc.nat(99_999),
      (at, interval, late) => {
        const next = nextTickTime(at, interval, at + late)

        expect((next - at) % interval).toBe(0)
        expect(next).toBeGreaterThan(at + late)
        expect(next - (at + late)).toBeLessThanOrEqual(interval)
      },
    ),
  )
})

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { type Duration, requireDuration } from '../../src/base/text/duration.ts'
import { seconds } from '../../src/base/time.ts'
import { faults } from '../../src/frontends/testing/testing.ts'
import { parseSteps } from '../../src/harness/scenario/parse-steps.ts'
import { Simulation, type Step, scenario } from '../../src/index.ts'
import { measureClientCoverage } from '../../src/search/client-coverage.ts'
import {
  type ClientCall,
  type Clients,
  createProfile,
  listCalls,
} from '../../src/search/faults/profile.ts'
import { createFaultSpace, type FaultOptions, toMicros } from '../../src/search/faults/space.ts'
import { drawFaults } from '../../src/search/strategies/clients.ts'
import { longTest, sampleCases } from '../support/long-suite.ts'

const CLUSTER = scenario({ cluster: 3, duration: '1m' })

const call = (
  at: number,
  path: string,
  body: string | Record<string, unknown> = {},
): ClientCall => ({
  at: seconds(at),
  caller: 'operator',
  method: 'POST',
  path,
  body: typeof body === 'string' ? body : { kind: 'grpc', messages: [body] },
  isStream: /watch/i.test(path),
})

const profileOf = (calls: readonly ClientCall[]) =>
  createProfile({ simulation: Simulation.start(CLUSTER), calls, origin: 0, end: seconds(200) })

const LOCK = [
  call(1, '/etcdserverpb.Lease/LeaseGrant', { ttl: 60 }),
  call(2, '/etcdserverpb.KV/Txn', { success: [{ requestPut: { key: '/lock/7', lease: '7' } }] }),
]

function drawLists(clients: Clients, options: FaultOptions = {}) {
  const space = createFaultSpace(['m1', 'm2', 'm3'], options, clients)
  return Array.from({ length: 100 }, (_, seed) =>
    drawFaults(space, new Random(`${seed}`), `${seed}`).flat(),
  )
}

function sample(calls: readonly ClientCall[], isRealTime: boolean, options: FaultOptions = {}) {
  const steps = drawLists({ profile: profileOf(calls), isRealTime }, options).flat()
  parseSteps(steps, { scenario: CLUSTER })
  return steps
}

const latest = (steps: readonly Step[], key: 'at' | 'duration') =>
  Math.max(...steps.map((step) => requireDuration((step[key] ?? '0s') as Duration, key)))

describe('a profile', () => {
  test('has the TTLs of gRPC, JSON and v2 requests, and the prefixes of leased keys', () => {
    const others = [call(3, '/v3/lease/grant', '{"TTL":30}'), call(4, '/v2/keys/a', 'ttl=5')]
    const profile = profileOf([...LOCK, ...others])

    expect(listCalls(profile, 'renewal').map(({ ttlMs }) => ttlMs)).toEqual([60_000, 30_000, 5000])
    expect(profile.leasedPrefixes).toEqual(['/lock/'])
  })

  test('lasts until the end of the test, also after the last call', () => {
    expect(profileOf([call(3, '/v3/kv/put')]).lengthMs).toBe(200_000)
  })
})

describe('faults for a lease of 60 s', () => {
  const REVOKE = expect.objectContaining({ expire: { 'lease-of': '/lock/' } })

  longTest('outlast it in virtual time, and never revoke it', () => {
    const steps = sample(LOCK, false)

    expect(latest(steps, 'duration')).toBeGreaterThan(seconds(60))
    expect(latest(steps, 'at')).toBeGreaterThan(seconds(100))
    expect(steps).not.toContainEqual(REVOKE)
  })

  longTest('are short in real time, and revoke it', () => {
    const steps = sample(LOCK, true)

    expect(latest(steps, 'duration')).toBeLessThanOrEqual(seconds(3))
    expect(steps).toContainEqual(REVOKE)
  })

  longTest('revoke the lease of a waiter too, unless that kind is excluded', () => {
    const calls = [...LOCK, ...LOCK, call(3, '/v3/watch')]
    const ofWaiter = sample(calls, true).filter(({ expire }) => Object(expire).nth === 2)

    expect(ofWaiter.length).toBeGreaterThan(10)
    expect(JSON.stringify(sample(calls, true, { exclude: ['expire lease-of'] }))).not.toContain(
      'lease-of',
    )
  })

  test('keep to `after`, `within` and `maxDuration`', () => {
    const steps = sample(LOCK, false, { after: '3s', within: '5s', maxDuration: '2s' })

    expect(steps.filter(({ at }) => toMicros(at) < seconds(3))).toEqual([])
    expect(latest(steps, 'duration')).toBeLessThanOrEqual(seconds(2))
    expect(latest(steps, 'at')).toBeLessThanOrEqual(seconds(5))
  })
})

describe.each([
  [
    'gRPC',
    '/etcdserverpb.Lease/LeaseGrant',
    '/etcdserverpb.KV/Range',
    '/etcdserverpb.Lease/LeaseRevoke',
  ],
  ['JSON', '/v3/lease/grant', '/v3/kv/range', '/v3/lease/revoke'],
])('over %s', (protocol, grant, range, revoke) => {
  const isJson = protocol === 'JSON'
  const onM1 = (calls: readonly ClientCall[]) => calls.map((one) => ({ ...one, caller: 'm1' }))

  longTest('the holder of a brief lock is paused at its call for longer than the TTL', () => {
    const lease = call(2, grant, isJson ? '{"TTL":120}' : { ttl: 120 })
    const calls = [call(1, range), lease, call(3, range), call(4, revoke), call(5, range)]
    const pauses = sample(onM1(calls), false).filter(
      (step) => 'pause' in step && step.nth === 2 && latest([step], 'duration') > seconds(120),
    )

    expect(pauses.length).toBeGreaterThan(10)
    expect(listCalls(profileOf(calls), 'lease')).toMatchObject([{ path: range, atMs: 3000 }])
  })

  test('the history is compacted after a change and before a read at a pinned revision', () => {
    const pinned = call(10.01, range, isJson ? '{"revision":"2"}' : { revision: 2 })
    const calls = [call(10, range), pinned, call(100, range)]
    const profile = { ...profileOf(onM1(calls)), revisionsMs: [1000, 15_000] }
    const aimed = drawLists({ profile, isRealTime: false }).filter(
      ([first, second]) =>
        first?.expire === 'history' &&
        toMicros(first.after) > seconds(5) &&
        toMicros(second?.duration) > toMicros(first.after),
    )

    expect(aimed.length).toBeGreaterThan(10)
  })
})

describe('the fifth call of an application, which is a write', () => {
  const PUT = '/v3/kv/put'
  const calls = [1, 2, 3, 4].map((at) => call(at, '/v3/kv/range'))
  const drawFirstFaults = (writeAt: number) => {
    const ofApp = [...calls, call(writeAt, PUT)].map((one) => ({ ...one, caller: 'app' }))
    const clients = { profile: profileOf(ofApp), isRealTime: false }
    return drawLists(clients, { appHosts: ['app'] }).map(([first]) => first)
  }

  test('gets its application killed', () => {
    const kills = drawFirstFaults(50).filter(
      (step) => Object(step?.kill).program === 'app' && JSON.stringify(step?.when)?.includes(PUT),
    )

    expect(kills.length).toBeGreaterThan(10)
  })

  test('is kept from etcd by a fault that starts shortly before it', () => {
    expect(drawFirstFaults(50)).toContainEqual(
      expect.objectContaining({ at: '49.8s', isolate: 'app' }),
    )
  })

  test('is kept from etcd by a fault at the previous response, if it follows that at once', () => {
    const isolations = drawFirstFaults(4.01).filter((step) => step?.isolate && step.nth === 4)

    expect(isolations.length).toBeGreaterThan(2)
  })
})

test('shrinking removes a fault that becomes unnecessary once another has shrunk', () => {
  const lists = faults(3, { kinds: ['isolate'] })
  const fails = (list: readonly Step[]) => list.length > 1 || list[0]?.duration === '100ms'

  const { counterexample } = fc.check(
    fc.property(lists, (list) => !fails(list)),
    { seed: 1 },
  )

  expect(counterexample?.[0]).toHaveLength(1)
})

longTest('in real time, a watch is silenced whichever client it is attributed to', () => {
  const calls = [call(1, '/v3/watch'), { ...call(2, '/v3/kv/put'), caller: 'm1' }]

  expect(sample(calls, true).map((step) => step['half-open'])).toContainEqual(['operator', 'm1'])
})

test('a watch that resumes behind a compaction counts as that situation', () => {
  const simulation = Simulation.start(CLUSTER)
  const profile = profileOf([call(1, '/v3/watch')])
  const body = '{"create_request": {"key": "YQ==", "start_revision": 2}}'
  const watch = { to: '10.10.10.1:2379', path: '/v3/watch', method: 'POST', body } as const
  simulation.apply([
    { at: '8s', etcdctl: 'put a 1' },
    { at: '9s', etcdctl: 'put a 2' },
    { at: '10s', expire: 'history' },
    { at: '11s', 'raw-request': watch },
  ])

  simulation.runUntil('10.5s')
  expect(measureClientCoverage(simulation, profile).coverage).toEqual([])
  simulation.runUntil('12s')
  expect(measureClientCoverage(simulation, profile).coverage).toEqual([
    'a watch fell behind a compaction',
  ])
})

test.each(
  sampleCases([
    ['gRPC', '/etcdserverpb.KV/Range', { key: 'a', serializable: true }],
    ['JSON', '/v3/kv/range', '{"key": "YQ==", "serializable": true}'],
  ]),
)('a serializable %s read gets a partition that lasts until the read', (_, path, body) => {
  const steps = sample([call(20, '/v3/kv/put'), call(30, path, body)], true)
  const spansRead = (step: Step) =>
    'partition' in step &&
    latest([step], 'at') <= seconds(20) &&
    latest([step], 'duration') > seconds(10)

  expect(steps.filter(spansRead).length).toBeGreaterThan(30)
})

test('a serializable read counts as stale only if its member is behind', () => {
  const simulation = Simulation.start(CLUSTER)
  const body = '{"key": "YQ==", "serializable": true}'
  const profile = profileOf([call(1, '/v3/kv/range', body)])
  const read = { to: '10.10.10.1:2379', path: '/v3/kv/range', method: 'POST', body } as const
  simulation.apply([
    { at: '8s', etcdctl: 'put a 1' },
    { at: '9s', partition: [['m1'], ['m2', 'm3']] },
    { at: '10s', 'raw-request': read },
    { at: '15s', etcdctl: { run: 'put a 2', from: 'm2' } },
    { at: '17s', 'raw-request': read },
  ])

  simulation.runUntil('16s')
  expect(measureClientCoverage(simulation, profile).coverage).not.toContain('a read was stale')
  simulation.runUntil('18s')
  expect(measureClientCoverage(simulation, profile).coverage).toContain('a read was stale')
})

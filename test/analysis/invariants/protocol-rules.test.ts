// Each scenario takes etcd to both sides of some rules of discovery and membership. It must pass as
// it is, and fail once its events are altered to show another decision.

import { describe, expect, test } from 'vitest'
import { Checker } from '../../../src/analysis/invariants/checker.ts'
import type { CheckerEvent } from '../../../src/analysis/invariants/invariant.ts'
import { minutes } from '../../../src/base/time.ts'
import { compile } from '../../../src/harness/engine/compile.ts'
import { scenario } from '../../../src/index.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { sampleCases } from '../../support/long-suite.ts'

type Input = Parameters<typeof scenario>[0]
type Alteration = (record: CheckerEvent) => CheckerEvent | undefined

/** Returns a function that lists the violations in the altered events of a scenario. */
function checkerOf(input: Input) {
  const events: [CheckerEvent, 'emit' | 'emitTransient'][] = []
  return (alter: Alteration = (record) => record): string => {
    if (events.length === 0) {
      const built = scenario(input)
      SimulatedWorld.create(compile(built, {}), {
        emit: (record) => events.push([record as CheckerEvent, 'emit']),
        emitTransient: (record) => events.push([record as CheckerEvent, 'emitTransient']),
      }).runUntil(built.endsAt)
    }
    let checker = new Checker()
    for (const [record, method] of events) {
      if (record.event.kind === 'action.applied') checker = checker.fork()
      const altered = alter(record)
      if (altered !== undefined) checker[method](altered)
    }
    return checker.violations.map(({ message }) => message).join('\n')
  }
}

const set =
  (kind: string, fields: object): Alteration =>
  (record) =>
    record.event.kind === kind
      ? ({ ...record, event: { ...record.event, ...fields } } as CheckerEvent)
      : record

describe('reconfiguration', () => {
  const commands = [
    'add m2 --peer-urls=http://10.10.10.2:2380 --learner',
    'add x --peer-urls=http://10.10.10.9:2380 --learner',
    'promote $m2',
    'remove $m1',
  ]
  const etcdctl = (second: number, command: string) => ({
    at: `${second}s`,
    etcdctl: { run: `member ${command}`, from: 'm1' },
  })
  const check = checkerOf({
    'etcd-version': '3.6',
    cluster: { size: 1, spares: 1 },
    steps: [
      ...commands.map((command, index) => etcdctl(3 + index, command)),
      { at: '8s', join: 'm2' },
      etcdctl(15, 'promote $m2'),
      etcdctl(20, 'add y --peer-urls=http://10.10.10.8:2380'),
      etcdctl(21, 'add z --peer-urls=http://10.10.10.7:2380'),
      etcdctl(22, 'remove $m2'),
    ],
    duration: '24s',
  })

  test('accepts the decisions of etcd', () => expect(check()).toBe(''))

  test.each([
    ['api.state-loaded', { maxLearners: 2 }, /a valid request was refused: add/],
    ['api.state-loaded', { maxLearners: 0 }, /an invalid request was accepted: add/],
    ['api.state-loaded', { isStrictReconfig: false }, /"remove .*started\) instead of accepted/],
    ['api.change-checked', { match: 89, ownMatch: 100 }, /accepted instead of .*not-ready/],
    ['api.change-checked', { match: 90, ownMatch: 100 }, /not-ready\) instead of accepted/],
    ['api.change-checked', { unnamed: [] }, /"add .*started\) instead of accepted/],
  ])('reports %s with %o', (kind, fields, message) => {
    expect(check(set(kind, fields))).toMatch(message)
  })

  test('reports a change that leaves too few started members', () => {
    const accept = set('api.change-checked', { refusal: undefined })
    const messages = check((record) =>
      'refusal' in record.event && record.event.refusal === 'not-enough-started'
        ? accept(record)
        : record,
    )

    expect(messages).toMatch(/accepted instead of refused \(not-enough-started/)
  })
})

describe.each(['discovery-v2', 'discovery-v3'] as const)('a surplus machine in %s', (bootstrap) => {
  const check = checkerOf({
    'etcd-version': '3.6',
    cluster: { size: 3, bootstrap, 'boot-at': ['0s', '3s', '6s'] },
    discovery: { size: 2 },
    'allow-etcd-failure': true,
    duration: '12s',
  })

  test('accepts the decisions of etcd', () => expect(check()).toBe(''))

  test('reports a machine that is turned away too early', () => {
    expect(check(set('discovery.token-stored', { size: 3 }))).toMatch(
      /m3 found the cluster full, although only 2 of 3/,
    )
  })
})

describe('the active size of etcd 0.4', () => {
  const check = checkerOf({
    'etcd-version': '0.4',
    cluster: {
      size: 4,
      'boot-at': ['0s', '2s', '4s', '6s'],
      flags: ['-cluster-active-size=3', '-cluster-remove-delay=5'],
    },
    steps: [{ at: '10s', crash: 'm3' }],
    duration: '25s',
  })

  test('accepts the decisions of etcd', () => expect(check()).toBe(''))

  test.each([
    ['member.join-applied', { size: 3 }, /admitted instead of refused \(error 103/],
    ['member.join-applied', { errorCode: 103 }, /refused \(error 103\) instead of admitted/],
    ['member.join-applied', { peerUrl: 'http://10.10.10.1:7001' }, /instead of .*109/],
    ['member.removal-proposed', { silentUs: 5_000_000 }, /m3, which was neither surplus/],
    ['member.removal-proposed', { member: 'm1' }, /its own removal/],
  ])('reports %s with %o', (kind, fields, message) => {
    expect(check(set(kind, fields))).toMatch(message)
  })
})

describe('a registration of etcd 0.4', () => {
  const input = {
    'etcd-version': '0.4',
    cluster: { size: 1, bootstrap: 'discovery' },
    duration: '9d',
  } as const
  const crash = { at: '22h', crash: 'm1' }
  const check = checkerOf({ ...input, steps: [crash] })

  test('accepts the decisions of etcd', () => expect(check()).toBe(''))

  test.each([
    ['discovery.heartbeat-sent', 2, 'was not refreshed within 21 hours'],
    ['store.expired', 2, 'outlived its 7 days'],
    ['store.expired', -2, 'expired before 7 days'],
  ])('reports %s that is off by %d minutes', (kind, by, problem) => {
    const messages = check((record) =>
      record.event.kind === kind ? { ...record, t: record.t + minutes(by) } : record,
    )

    expect(messages).toBe(`The registration of m1 ${problem}.`)
  })

  test.each(
    sampleCases([
      { pause: 'm1', duration: '21h30m' },
      { 'clock-skew': { machine: 'm1', by: '7d' } },
      { discovery: 'refusing', duration: '8d' },
    ] as const),
  )('allows for %o', (fault) => {
    expect(checkerOf({ ...input, steps: [{ at: '1m', ...fault }, crash] })()).toBe('')
  })
})

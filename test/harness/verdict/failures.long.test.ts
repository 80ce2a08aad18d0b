// Failures that a nearby claim, fault or option must not excuse, and how they are reported.

import { describe, expect, test } from 'vitest'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { observeBaseline } from '../../../src/harness/verdict/baseline.ts'
import { markGenerated } from '../../../src/harness/verdict/evidence/faults.ts'
import { decideStuckClients } from '../../../src/harness/verdict/search-verdict.ts'
import { decideVerdict } from '../../../src/harness/verdict/verdict.ts'
import { sometimes } from '../../../src/index.ts'
import { finish, start } from './finish.ts'

const ONE = 'cluster: 1\nduration: 10s'

const listFailures = (...args: Parameters<typeof finish>) => decideVerdict(finish(...args)).failures

test.each([
  ['without a fault', []],
  ['before the first fault', ['{ at: 22s, pause: m1, duration: 10ms }']],
])('an exit %s fails although a restart repairs it', (_, faults) => {
  const failures = listFailures('cluster: { size: 1, spares: 1 }\nduration: 25s', [
    '{ at: 5s, boot: { machine: m2, flags: [--initial-cluster-state=existing, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }',
    '{ at: 9s, etcdctl: "member add m2 --peer-urls=http://10.10.10.2:2380" }',
    ...faults,
  ])

  expect(failures).toMatchObject([{ name: 'exit', expected: 'etcd to keep running' }])
})

test('each exit of a removed member that has to serve is counted', () => {
  const failures = listFailures('etcd-version: "3.4"\ncluster: 3\nduration: 25s', [
    '{ at: 10s, remove-member: m3 }',
    '{ at: 11s, reboot: { machine: m3, flags: [--initial-cluster-state=existing] } }',
  ])

  expect(failures).toMatchObject([{ received: expect.stringContaining('2 times, first at 12') }])
})

describe('a member that stays down', () => {
  const decide = (claim: string, ...steps: string[]) =>
    listFailures(`cluster: 3\nduration: 15s\nexpect: [${claim}]`, [
      '{ at: 8s, crash: { machine: m3, disk: wiped }, duration: 1s }',
      ...steps,
    ]).filter(({ kind }) => kind === 'system')

  test.each([
    '{ at: 15s, leader: any }',
    '{ since: 14s, never: { leader: none } }',
    '{ at: 15s, healthy: true }',
    '{ never: { diagnosis: quorum-lost } }',
    '{ never: { exit-code: 1, on: m3 } }',
    '{ by: 7s, exit-code: 1, on: m3 }',
    '{ by: 15s, exit-code: 1, on: m2 }',
    '{ by: 15s, exit-code: 2, on: m3 }',
  ])('is not excused by %s', (claim) => expect(decide(claim)).toHaveLength(1))

  test.each([
    '{ since: 14s, never: { healthy: true } }',
    '{ by: 15s, journal: already been bootstrapped, on: m3 }',
  ])('is declared by %s', (claim) => expect(decide(claim)).toEqual([]))

  test.each(['{ since: 14s, never: { leader: any } }', '{ at: 15s, leader: none }'])(
    'is declared by %s only if the cluster ends without a leader',
    (claim) => {
      expect(decide(claim, '{ at: 11s, crash: m2 }')).toEqual([])
      expect(decide(claim)).toHaveLength(1)
    },
  )
})

test.each([
  ['', 3],
  ['{ at: 9999ms, stop: leader }', 2],
  ['{ at: 9s, pause: m1 }', 2],
  ['{ at: 9s, kill: m1 }', 2],
])('the evidence after "%s" counts %i running members', (step, running) => {
  const { evidence } = decideVerdict(finish('cluster: 3\nduration: 10s', [step]))

  expect(evidence.system.running).toBe(running)
})

test.each([
  '{ never: { event: { kind: lease.expired } } }',
  '{ never: { leader: none }, since: 5s }',
  '{ never: { event: { kind: workload.finished, id: first } }, since: 8s }',
])('an unfinished workload is not excused by %s', (claim) => {
  const failures = listFailures(`${ONE}\nexpect: [${claim}]`, [
    '{ at: 5s, workload: { for: 1s }, as: first }',
    '{ at: 9s, workload: { for: 1s } }',
  ])

  expect(failures.map(({ received }) => received)).toContain('its clients were still running')
})

test.each([
  ['7s', 1],
  ['4s', 0],
])('with a generated fault at %s, a request that fails at 5s is reported %i times', (at, count) => {
  const run = start(ONE, ['{ at: 5s, etcdctl: member remove abc }'])
  const faults = [{ at, pause: 'm1', duration: '1ms' }]
  run.scheduleSteps(markGenerated(parseSteps(faults, run.stepScope)))
  run.runToEnd()

  expect(decideVerdict(run, { hasGeneratedFaults: true }).failures).toHaveLength(count)
})

test('a `sometimes` that throws is not also reported as never true', () => {
  const broken = sometimes('broken', () => {
    throw new Error('no such field')
  })

  expect(listFailures(ONE, [], { properties: [broken] })).toMatchObject([
    { message: expect.stringContaining('no such field') },
  ])
})

describe('failOnKnownBugs', () => {
  const SCENARIO = `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
allow-etcd-failure: true
duration: 20s`
  const STEPS = ['{ at: 0s, when: { kind: discovery.registered, machine: m1 }, kill: m1 }']

  test.each([false, true])(
    '%s: decides whether the clients of a stuck cluster count',
    (failOnKnownBugs) => {
      const baseline = observeBaseline(finish(SCENARIO, []))
      const decision = decideStuckClients(finish(SCENARIO, STEPS, { failOnKnownBugs }), baseline)

      expect(decision?.verdict.kind).toBe(failOnKnownBugs ? undefined : 'expected-failure')
    },
  )
})

test.each([
  ['a reboot', '{ at: 12s, reboot: m3 }', 0],
  ['a wipe of another machine that is off', '{ at: 12s, wipe: m4 }', 0],
  [
    'the start of etcd with other flags',
    '{ at: 12s, start: { machine: m3, flags: [--no-such-flag] } }',
    1,
  ],
])('a removed member has to serve only if it was changed: %s', (_, step, count) => {
  const failures = listFailures(
    'etcd-version: "3.4"\ncluster: { size: 3, spares: 1 }\nduration: 16s',
    ['{ at: 10s, remove-member: m3 }', step],
  )

  expect(failures.filter(({ name }) => name === 'exit')).toHaveLength(count)
})

describe('a step that has not run says why', () => {
  const wait = (at: string, kind: string, more = '') =>
    `{ at: ${at}, when: { kind: ${kind} }, ${more} kill: m1 }`

  test('for each of several steps that wait for an event', () => {
    const steps = [
      wait('5s', 'lease.expired'),
      wait('5s', 'member.added', 'within: 1s,'),
      wait('6s', 'member.removed', 'within: 4s,'),
    ]

    expect(listFailures(ONE, steps).map(({ message }) => message)).toEqual([
      expect.stringContaining('still waiting for lease.expired'),
      expect.stringContaining('waited 1s for member.added'),
      expect.stringContaining('waited 4s for member.removed'),
    ])
  })

  test('if the run ends before its time limit', () => {
    const run = start(ONE, [wait('5s', 'member.added', 'within: 4s,')])
    run.runUntil('6s')

    expect(decideVerdict(run).failures).toMatchObject([
      { message: expect.stringContaining('still waiting') },
    ])
  })
})

test.each([
  ['2', 'expect: [{ at: 9s, leader: none }]', [], true],
  ['1', 'expect: [{ at: 9s, leader: none }]', [], false],
  ['2', '', ['{ at: 5s, reboot: { machine: m1, flags: [--no-such-flag] } }'], false],
])(
  'the hint about `fixed-seed` is for a claim that fails with another seed: seed %s, "%s"',
  (seed, claim, steps, hasHint) => {
    const [failure] = listFailures(`${ONE}\nseed: 1\nfixed-seed: true\n${claim}`, steps, { seed })

    expect(failure).toBeDefined()
    expect(`${failure?.hint}`.includes('fixed-seed')).toBe(hasHint)
  },
)

test('every panic of a restart loop is counted, also those that were fast-forwarded', () => {
  const run = finish('etcd-version: "3.4"\ncluster: 3\nduration: 10m', [
    '{ at: 8s, crash: { machine: m3, disk: wiped } }',
    '{ at: 9s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }',
  ])
  const { failures, evidence } = decideVerdict(run)

  expect(failures[0]?.received).toContain(`exit code 2, ${evidence.system.exits} times`)
})

test('an exit without a cause is reported without the allowed exits of other machines', () => {
  const failures = listFailures('cluster: 3\nduration: 22s', [
    '{ at: 6s, reboot: { machine: m2, flags: [--heartbeat-interval=900] } }',
    '{ at: 5s, pause: m1, duration: 1ms }',
    '{ at: 8s, reboot: { machine: m3, flags: [--heartbeat-interval=900] } }',
    '{ at: 12s, stop: m3 }',
  ])

  expect(failures[0]?.message).toMatch(/^etcd is not running on m2: /)
})

test('an asserted exit does not cover another exit code of the same machine', () => {
  const failures = listFailures(
    `cluster: 3\nduration: 14s\nexpect: [{ by: 14s, exit-code: 1, on: m3 }]`,
    [
      '{ at: 5s, reboot: { machine: m3, flags: [--heartbeat-interval=900] } }',
      '{ at: 9s, reboot: { machine: m3, flags: [--no-such-flag] } }',
      '{ at: 12s, stop: m3 }',
    ],
  )

  expect(failures).toMatchObject([{ signature: 'system exit 2' }])
})

test('a member that was reconfigured and ran before its removal may stay down', () => {
  const steps = [
    '{ at: 5s, reboot: { machine: m3, flags: [--snapshot-count=50] } }',
    '{ at: 14s, remove-member: m3 }',
  ]

  expect(listFailures('cluster: 3\nduration: 16s', steps)).toEqual([])
})

test('a repeated request says how many were sent before the run ended', () => {
  const run = start(ONE, ['{ at: 5s, put: { key: a }, repeat: 3, every: 1s }'])
  run.runUntil('6.5s')

  expect(decideVerdict(run).failures).toMatchObject([
    { message: expect.stringContaining('after 2 of its 3 requests') },
  ])
})

test('a scenario without `fixed-seed` gets no hint about its seed', () => {
  const [failure] = listFailures(`${ONE}\nseed: 1\nexpect: [{ at: 9s, leader: none }]`, [], {
    seed: '2',
  })

  expect(failure).toBeDefined()
  expect(`${failure?.hint}`).not.toContain('fixed-seed')
})

test('failed requests and faults without a target are reported in the order of their times', () => {
  const failures = listFailures(ONE, [
    '{ at: 5s, etcdctl: member remove abc }',
    '{ at: 6s, heal: true }',
    '{ at: 7s, etcdctl: member remove def }',
  ])

  expect(failures.map(({ at }) => Math.floor(at / 1_000_000))).toEqual([5, 6, 7])
})

test('a pause of a peer does not explain the exit of a joiner that has a wrong URL for it', () => {
  const failures = listFailures('cluster: { size: 1, spares: 1 }\nduration: 15s', [
    '{ at: 8s, pause: m1, duration: 3s }',
    '{ at: 8s, boot: { machine: m2, flags: [--initial-cluster-state=existing, "--initial-cluster=m1=http://10.10.10.1:9,m2=http://10.10.10.2:2380"] } }',
  ])

  expect(failures).toMatchObject([{ expected: 'etcd to keep running' }])
})

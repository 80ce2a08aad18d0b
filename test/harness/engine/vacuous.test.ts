// Assertions that could not have failed, each beside a similar one that could.

import { describe, expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import {
  runScenario,
  type ScenarioInput,
  SimError,
  Simulation,
  scenario,
} from '../../../src/index.ts'
import { describeLong, sampleCases } from '../../support/long-suite.ts'

/** Returns "passed", or "rejected: ", "warned: " or "failed: " with the reasons. */
function outcomeOf(text: string): string {
  try {
    const { verdict, warnings } = runScenario(
      parseScenario(`${text}\nduration: 25s`, { file: 'a.yaml', read: () => undefined }),
    )
    const idle = warnings.find(({ kind }) => kind === 'idle-assertion')
    if (verdict.kind === 'passed' && idle !== undefined) return `warned: ${idle.message}`
    return verdict.kind === 'passed' ? 'passed' : `failed: ${verdict.reasons.join(' ')}`
  } catch (thrown) {
    if (thrown instanceof SimError) return `rejected: ${thrown.message}`
    throw thrown
  }
}

type Case = readonly [expectation: string, outcome: RegExp]

const PASSED = /^passed$/

function describeCases(name: string, base: string, cases: readonly Case[]): void {
  describe(name, () => {
    test.each(sampleCases(cases))('%s', (expectation, outcome) => {
      expect(outcomeOf(`${base}\nexpect: [{ ${expectation} }]`)).toMatch(outcome)
    })
  })
}

const never = (pattern: string, rest = ''): string =>
  `never: { event: { kind: ${pattern} } }${rest}`

describeCases(
  'a cluster with a write and a crash',
  `cluster: 3
steps:
  - { at: 10s, etcdctl: put /colour green, as: write }
  - { at: 11s, etcdctl: watch /colour, as: w }
  - { at: 12s, etcdctl: del /colour }
  - { at: 15s, crash: m3 }`,
  [
    [never('store.expired'), /^rejected.*need the v2 API.*lease\.expired/],
    [never('discovery.failed'), PASSED],
    [never('cluster.created'), /^rejected.*need etcd 0\.4/],
    [never('config.rejected'), PASSED],
    [never('machine.paused'), PASSED],
    [never('lease.expired'), PASSED],
    [never('raft.became-leader, name: n1'), /^rejected.*"n1" is not the name of a member/],
    [never('raft.became-leader, name: m1', ', since: 22s'), PASSED],
    [never('raft.became-leader, memberId: m1'), /^warned.*no event of the run/],
    [never('raft.became-leader, memberId: abc123'), /^warned.*no event of the run/],
    [never('raft.became-leader, machine: { matches: "^n" }'), /^rejected.*not a host/],
    [never('member.removed, peerMachine: m4'), /^rejected.*not a host/],
    [never('member.removed, peerMachine: m3'), PASSED],
    [never('raft.became-leader, machine: m1, name: m2'), PASSED],
    [never('machine.crashed, machine: operator'), PASSED],
    ['never: { leader: none, healthy: true }', /^rejected.*one assertion/],
    ['never: { leader: m1, followers: [m1] }', /^rejected.*one assertion/],
    ['never: { leader: none, followers: [m3] }, since: 10s', /^rejected.*one assertion/],
    ['never: { journal: { contains: elceted leader } }', PASSED],
    ['never: { journal: { contains: electeds } }', PASSED],
    ['never: { response: w, output: { contains: DELTE } }', PASSED],
    ['at: 9s, store: { /colour: null }, on: m1', PASSED],
    [never('member.added, peerUrl: "http://10.10.10.1:2381"'), /^warned.*no event of the run/],
    [never('raft.became-leader, name: write'), /^rejected.*not the name of a member/],
    [never('raft.became-leader, term: -1'), /^rejected.*not negative/],
    [never('raft.became-leader, machine: null'), /^rejected.*is a string/],
    [never('raft.became-follower, previousRole: leader'), /^warned.*no event of the run/],
    [never('link.dropping, machine: m1'), /^rejected.*use "from"/],
    [never('http.requested, port: 4001'), PASSED],
    [never('http.responded, status: 5000'), /^rejected.*599/],
    [never('journal.line, text: panic'), /^rejected.*matched exactly/],
    [never('journal.line, source: m1'), /^warned.*no event of the run/],
    [never('machine.crashed, disk: lost'), /^rejected.*unsynced-lost/],
    [never('unit.exited, unit: etcd'), /^warned.*no event of the run/],
    [never('unit.exited, unit: etcd.service'), PASSED],
    [never('process.exited, program: etdc'), /^warned.*no event of the run/],
    [never('etcdctl.exited, id: wirte'), /^warned.*no event of the run/],
    [never('action.applied, action.kind: crahs'), /^rejected.*Did you mean "crash"/],
    [never('action.applied, action.disc: torn'), PASSED],
    [never('kv.changed, key: /colur'), /^warned.*nothing wrote/],
    [never('kv.changed, key: /colour', ', since: 13s'), PASSED],
    [never('raft.became-leader, machine: m3', ', since: 15s'), /^warned.*m3 was off/],
    [never('raft.became-leader', ', since: 25s'), /^rejected.*is empty/],
    [
      'at: 20s, since: 16s, event: { kind: raft.voted, machine: m3 }, count: 0',
      /^warned.*m3 was off/,
    ],
    ['never: { exit-code: 137 }', /^rejected.*signal/],
    ['never: { exit-code: 3 }', /^rejected.*never exits with code 3/],
    ['never: { exit-code: 1, on: m3 }, since: 16s', /^warned.*m3 was off/],
    ['never: { exit-code: 1, on: m3 }', PASSED],
    ['never: { journal: "panic|fatal" }', /^rejected.*regular expression.*\{ matches: /],
    ['never: { journal: { contains: "panic|fatal" } }', PASSED],
    ['never: { journal: { contains: panic }, on: m3 }, since: 16s', /^warned.*m3 was off/],
    ['never: { journal: { matches: "panic|fatal" } }', PASSED],
    ['never: { leader: m3 }, since: 16s', /^warned.*not running/],
    ['at: 20s, store: { /colur: null }, on: m1', /^warned.*nothing wrote/],
    ['at: 20s, store: { colour: null }, on: m1', /^warned.*nothing wrote/],
    ['at: 20s, store: { /colour: null }, on: m1', PASSED],
    ['never: { store: { /colour: gren }, on: m1 }', PASSED],
    ['never: { store: { /colour: green }, on: m1 }, since: 13s', PASSED],
    ['never: { response: w, output: { contains: PUT } }', PASSED],
    ['at: 9s, linearizable: true', /^warned.*no client operation/],
    ['at: 20s, linearizable: true, leader: any', PASSED],
    ['at: 20s, linearizable: true', PASSED],
    ['by: 20s, since: 15s, leader: any', PASSED],
    ['at: 10s, store: { /colour: null }, on: m1', PASSED],
    ['never: { members: [m1, m2] }', PASSED],
    ['never: { members: [m1], on: m1 }, since: 10s }, { at: 20s, leader: any', PASSED],
    ['always: one-cluster-per-token', /^warned.*nothing to check/],
    ['always: election-safety', PASSED],
  ],
)

describeCases(
  'keys and leases',
  `cluster: 3
steps:
  - { at: 8s, etcdctl: watch /other, as: other }
  - { at: 8s, etcdctl: watch --prefix /, as: all }
  - { at: 10s, etcdctl: put /a 1 --lease=1234, allow-failure: true, as: bad }
  - { at: 10s, put: { key: /b, value: "1", ttl: 600 } }
  - { at: 12s, etcdctl: { run: member remove $m3, to: m1 } }`,
  [
    ['never: { response: other, output: { contains: DELETE } }', PASSED],
    ['never: { response: all, output: { contains: DELETE } }', PASSED],
    ['at: 20s, store: { /a: null }, on: m1', PASSED],
    ['at: 20s, store: { /a: null }, on: m1 }, { at: 20s, response: bad, exit-code: 1', PASSED],
    ['at: 9s, store: { /b: null }, on: m1 }, { at: 20s, store: { /b: "1" }, on: m1', PASSED],
    [never('lease.expired'), PASSED],
    [never('member.removed, peerMachine: m2'), PASSED],
    ['never: { members: [m1, m3] }', PASSED],
  ],
)

describeCases(
  'a short TTL, and a write during a fault',
  `cluster: 1
steps:
  - { at: 5s, put: { key: /a, value: "1", ttl: 10 } }
  - { at: 6s, partition: [[operator], [m1]], duration: 7s }
  - { at: 7s, etcdctl: put /b 1, allow-failure: true }`,
  [
    [never('lease.expired', ', until: 14s'), PASSED],
    ['at: 20s, store: { /b: null }, on: m1', PASSED],
  ],
)

describeCases(
  'keys that are meant to disappear',
  `cluster: 1
steps:
  - { at: 5s, put: { key: /job, value: x } }
  - { at: 5s, put: { key: /a, value: x, ttl: 5 } }
  - { at: 6s, etcdctl: del /job/ --prefix }
  - { at: 20s, get: { key: job }, as: slash }
  - { at: 20s, etcdctl: get /jobs, as: plural }
  - { at: 20s, etcdctl: get /jbo --prefix, as: prefix }
  - { at: 20s, get: { key: /a }, as: expired }
  - { at: 20s, get: { key: /b }, as: sibling }
  - { at: 20s, get: { key: /missing }, as: missing }`,
  [
    ['by: 20s, since: 5s, store: { /job: null }, on: m1', /^failed.*\/job is "x"/],
    ['by: 20s, since: 5s, store: { /a: null }, on: m1', PASSED],
    ['by: 20s, since: 15s, store: { /a: null }, on: m1', PASSED],
    ['never: { store: { /job/: x }, on: m1 }, since: 7s', /^warned.*nothing wrote/],
    ['at: 21s, response: slash, value: null', PASSED],
    ['at: 21s, response: plural, output: ""', PASSED],
    ['at: 21s, response: prefix, output: ""', PASSED],
    ['never: { response: plural, output: { contains: x } }', PASSED],
    ['at: 21s, response: expired, value: null', PASSED],
    ['at: 21s, response: sibling, value: null', PASSED],
    ['at: 21s, response: missing, value: null', PASSED],
  ],
)

describeCases(
  'members that each start a cluster',
  `etcd-version: "0.4"
cluster:
  size: 2
  user-data: "#cloud-config\\ncoreos: { units: [{ name: etcd.service, command: start }] }"`,
  [
    ['never: { journal: { contains: panic } }', /^failed.*was never healthy/],
    ['at: 20s, leader: any', /^failed.*no single leader/],
    ['at: 20s, leaders: [m1, m2], healthy: false', PASSED],
  ],
)

describeCases(
  'a paused cluster',
  `cluster: 3
steps:
  - { at: 10s, etcdctl: put /a 1 }
  - { at: 11s, select: { role: followers, as: others } }
  - { at: 15s, pause: [m1, m2, m3] }`,
  [
    ['at: 20s, leader: any', /^failed.*m1 is paused/],
    ['at: 20s, followers: [others]', /^failed.*m1 is paused/],
    ['at: 20s, store: { /a: "1" }, on: m1', /^failed.*m1 is paused/],
    ['at: 20s, members: [m1, m2, m3], on: m1', /^failed.*no member list/],
    ['never: { leader: any }, since: 16s', /^warned.*not running/],
    [never('raft.became-candidate', ', since: 16s'), PASSED],
  ],
)

describeCases(
  'requests that cannot connect',
  `cluster: 3
steps:
  - { at: 9s, etcdctl: put /a old }
  - { at: 10s, partition: [[operator], [m1, m2, m3]] }
  - { at: 11s, etcdctl: watch /a, as: w, allow-failure: true }
  - { at: 12s, get: { key: /a }, as: r, allow-failure: true }`,
  [
    ['never: { response: w, output: { contains: DELETE } }', /^warned.*"w" never connected/],
    ['never: { response: r, output: { contains: old } }', /^warned.*"r" never connected/],
    ['never: { response: r, exit-code: 0 }', PASSED],
  ],
)

describeCases(
  'an upgrade',
  `etcd-version: "3.5"
cluster: 1
steps: [{ at: 10s, upgrade: { machine: m1, to: "3.6" } }]`,
  [
    [never('cluster.version-changed, clusterVersion: "3.6"'), /^warned.*no event of the run/],
    [never('cluster.version-changed, clusterVersion: "3.7.0"'), /^warned/],
    [never('http.requested, to: gateway'), /^rejected.*Use one of m1, operator\./],
    [
      'by: 25s, since: 10s, event: { kind: cluster.version-changed, clusterVersion: "3.6.0" }',
      PASSED,
    ],
  ],
)

const TOKEN_URL = 'http://10.10.10.202:4001/v2/keys/_etcd/registry/6a28e078895c5ec737174db2419bb2f3'

describeLong('with four members of etcd 0.4', () =>
  describeCases(
    'a discovery service whose first member is cut off',
    `etcd-version: "0.4"
discovery: { url: "${TOKEN_URL}", ip: 10.10.10.200, members: 3 }
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps:
  - { at: 5s, partition: [[discovery], [discovery-2, discovery-3, m1]], allow-failure: true }
  - { at: 10s, start: { machine: m1, flags: [-name=m1, -peer-addr=10.10.10.1:7001, "-discovery=${TOKEN_URL}"] } }`,
    [
      ['at: 20s, discovery-state: started, registry: [m1]', PASSED],
      ['at: 20s, discovery-state: none, registry: []', /^failed/],
      ['at: 9s, event: { kind: raft.became-leader }', /^failed/],
      ['at: 9s, event: { kind: raft.became-leader, machine: discovery }', PASSED],
    ],
  ),
)

describe('the library', () => {
  const start = (more: Partial<ScenarioInput> = {}) =>
    Simulation.start(scenario({ cluster: 1, duration: '20s', ...more }))

  test('rejects a listener, an invariant and a trigger for events that cannot occur', () => {
    const invariant = {
      name: 'mine',
      description: '',
      kinds: ['store.changed' as const],
      create: () => null,
      clone: () => null,
      onEvent: () => undefined,
    }

    expect(() => start().on('store.expired', () => {})).toThrow(/never be called.*v2 API/)
    expect(() => Simulation.start(start().scenario, { properties: [invariant] })).toThrow(
      /"mine" would never be called/,
    )
    expect(() =>
      start().apply({ when: { kind: 'process.exited', code: '1' }, crash: 'm1' }),
    ).toThrow(/is a number/)
    expect(() => start().apply({ when: { kind: 'standby.started' }, crash: 'm1' })).toThrow(
      /etcd 0\.4/,
    )
  })
})

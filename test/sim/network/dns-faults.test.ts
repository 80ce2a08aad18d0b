import { expect, test } from 'vitest'
import { findActionLimit } from '../../../src/interop/confirm/limits.ts'
import { createSubject, parseText, runText } from '../../search/subjects.ts'
import { longTest } from '../../support/long-suite.ts'
import { rowsOf } from '../../support/report.ts'

const ONE = 'cluster: { size: 1, bootstrap: dns }'
const THREE = 'cluster: { size: 3, bootstrap: dns }'
const PASSED = { kind: 'passed' }

test.each([
  ['{ state: silent }', 'failure: lookup-timeout'],
  ['{ state: unknown-host, from: operator, name: M1.example.com. }', 'failure: unknown-host'],
  ['{ state: wrong-address }', 'failure: dial-timeout'],
  ['{ state: wrong-address, address: 127.0.0.1 }', 'failure: refused'],
  ['{ state: silent, from: m1 }', 'status: 200'],
  ['{ state: silent, name: m2.example.com }', 'status: 200'],
])('a request by name under %s ends with %s', (fault, outcome) => {
  const { verdict } = runText(`${ONE}
steps:
  - { at: 4s, dns: ${fault}, duration: 2s }
  - { at: 5s, curl: { url: "http://m1.example.com:2379/version" }, as: name }
  - { at: 5s, curl: { url: "http://10.10.10.1:2379/version" }, as: address }
  - { at: 7s, curl: { url: "http://m1.example.com:2379/version" }, as: healed }
expect:
  - { at: 16s, response: name, ${outcome} }
  - { at: 16s, response: address, status: 200 }
  - { at: 16s, response: healed, status: 200 }
duration: 16s`)

  expect(verdict).toEqual(PASSED)
})

test('a joiner logs the failed lookup of its peer, and joins once DNS is back', () => {
  const { verdict } = runText(`${ONE}
steps:
  - { at: 4s, dns: { state: silent, from: m2 }, duration: 6s }
  - { at: 4s, join: m2 }
expect:
  - { by: 15s, on: m2, journal: "dial tcp: lookup m1.example.com: i/o timeout" }
  - { at: 28s, healthy: true, members: [m1, m2] }
duration: 28s`)

  expect(verdict).toEqual(PASSED)
})

longTest('a cluster works without DNS until its members have to reconnect', () => {
  const { verdict } = runText(`${THREE}
steps:
  - { at: 5s, dns: { state: silent }, duration: 35s }
  - { at: 9s, reboot: [m1, m2, m3] }
expect:
  - { always: { leader: any }, since: 5s, until: 8s }
  - { at: 39s, leader: none }
  - { at: 48s, healthy: true }
duration: 48s`)

  expect(verdict).toEqual(PASSED)
})

test.each([
  ['silent', 'i/o timeout'],
  ['unknown-host', 'no such host'],
  ['wrong-address', 'cannot find local etcd member "m1" in SRV records'],
])('the report shows DNS that was %s, and then the exit of etcd', (state, error) => {
  const steps = `steps: [{ at: 0s, dns: { state: ${state} }, duration: 4s }]`

  const rows = rowsOf(runText(`${ONE}\n${steps}\nduration: 8s`).report())

  expect(rows[0]).toContain('DNS lookups')
  expect(rows.find((row) => row.includes('exits'))).toContain(error)
})

test.for([
  [
    'exits after 30 s',
    '1m',
    '{ by: 32s, since: 30s, on: m1, journal: "(lookup a.test: i/o timeout))" }',
  ],
  ['starts once it can', '20s', '{ by: 24s, since: 20s, event: { kind: server.listening } }'],
])(
  'a new member that cannot resolve its own entry of the initial cluster %s',
  ([, outage, expected]) => {
    const { verdict } =
      runText(`cluster: { size: 1, flags: [--initial-cluster=m1=http://a.test:2380] }
machines: [{ name: m1, names: [a.test] }]
steps: [{ at: 0s, dns: { state: silent }, duration: ${outage} }]
expect: [${expected}]
duration: 32s`)

    expect(verdict).toEqual(PASSED)
  },
)

longTest.each(['0.4', '3.4', '3.6'])(
  'discovery of etcd %s succeeds once DNS is back',
  (version) => {
    const { verdict } = runText(`etcd-version: "${version}"
cluster: { size: 1, bootstrap: ${version === '3.6' ? 'discovery-v2' : 'discovery'} }
steps: [{ at: 0s, dns: { state: silent }, duration: 5s, allow-failure: true }]
expect:
  - { by: 15s, event: { kind: http.failed, failure: lookup-timeout } }
  - { at: 40s, healthy: true }
duration: 40s`)

    expect(verdict).toEqual(PASSED)
  },
)

test.each([
  ['dns: { state: silent, address: 10.0.0.1 }', 'An address with the state "silent"'],
  ['dns: { state: wrong-address, address: m1 }', 'IPv4'],
  ['dns: { state: silent, from: m9 }', 'Unknown machine "m9"'],
  ['host: { host: dns, state: silent }', 'dns: { state: silent }'],
])('rejects %s', (step, message) => {
  expect(() => parseText(`${ONE}\nsteps: [{ at: 1s, ${step} }]\nduration: 2s`)).toThrow(message)
})

test('a search generates no DNS fault without host names', () => {
  const search = () =>
    createSubject('cluster: 1\nduration: 5s', { faults: { kinds: ['dns'] } }).run()

  expect(search).toThrow('None of the fault kinds [dns] applies')
})

test('confirm says that it cannot break DNS', () => {
  const loaded = parseText(`${ONE}\nduration: 5s`)

  expect(findActionLimit({ kind: 'dns', from: '*', state: 'silent' }, loaded)).toContain(
    'only in the simulator',
  )
})

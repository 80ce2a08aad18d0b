import { describe, expect, test } from 'vitest'
import { formatFailures } from '../../../src/harness/run/format-failures.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'

/** Returns the report of a scenario's failures, without the code frames. */
function report(text: string, isVerbose = false): string {
  const scenario = parseScenario(text, { file: 'c.yaml', read: () => undefined })
  const lines = formatFailures(runScenario(scenario).failures, isVerbose)
  return lines.filter((line) => !/^ +\d* \| /.test(line)).join('\n')
}

describe('the nearest event', () => {
  const failover = (expectation: string): string =>
    report(`cluster: 3
steps: [{ at: 10s, crash: leader, as: old }]
expect: [${expectation}]
duration: 15s
`)

  test('has the fields that differ', () => {
    expect(
      failover('{ by: 15s, since: old, event: { kind: raft.became-leader, term: 7 } }'),
    ).toMatchInlineSnapshot(`
      "There was no raft.became-leader with term 7.
        Expected: event: { kind: "raft.became-leader", term: 7 }
        Received: count: 0
        Nearest:  term: 3 on m1 at 11.182s
        Events:   10.000s  power loss on m2, disk kept (old)
                  11.182s  m1 becomes leader in term 3
        Source:   c.yaml:3:10"
    `)
  })

  test('can be after the deadline', () => {
    expect(failover('{ by: 10.5s, since: old, event: { kind: raft.became-leader } }')).toMatch(
      /Nearest: {2}raft\.became-leader on m\d at 11\.\d+s, after the deadline/,
    )
  })

  test('of a journal assertion is the message of the most similar line', () => {
    expect(failover('{ by: 15s, since: old, journal: Became Leader }')).toMatch(
      /Nearest: {2}"\w+ became leader at term 3" on m\d/,
    )
  })
})

test('lists the events that changed the asserted key, and no others', () => {
  expect(
    report(`cluster: 1
steps:
  - { at: 5s, put: { key: /other, value: x, ttl: 2 } }
  - { at: 6s, put: { key: /a, value: x, ttl: 2 } }
expect: [{ at: 10s, store: { /a: x }, on: m1 }]
duration: 10s
`).replace(/\b[\da-f]{16}\b/g, 'ID'),
  ).toMatchInlineSnapshot(`
    "m1 has no /a.
      Expected: store: { /a: "x" }, on: "m1"
      Received: store: { /a: null }
      Events:   6.000s  etcdctl put --lease=ID /a x on operator
                6.011s  m1 key /a: put at revision 3
                8.023s  m1 lease ID expires
                8.025s  m1 key /a: delete at revision 5
      Source:   c.yaml:5:10"
  `)
})

describe('the failures of a dead cluster', () => {
  const text = `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 5s, wipe: [m1, m2, m3] }
  - { at: 6s, reboot: [m1, m2, m3] }
  - { at: 20s, etcdctl: put /a 1 }
  - { at: 21s, etcdctl: get /a }
expect:
  - { at: 30s, leader: any }
  - { at: 30s, followers: [m1] }
duration: 30s
`

  test('name the error of etcd once, and are condensed', () => {
    expect(report(text)).toMatchInlineSnapshot(`
      "etcd is not running on m1 to m3: member has been registered with discovery service (discovery: found duplicate id).
        Expected: etcd to keep running
        Received: exit code 1, 8 times, first at 6.986s
        Events:   5.000s  wipe m1 to m3
                  6.000s  reboot m1 to m3
        Hint:     If that is intended, assert \`exit-code: 1\`, or add \`allow-etcd-failure: true\` to the scenario.
      For the same reason, this expectation fails.
        Expected: leader: "any"
        Received: leader: "none"
        Source:   c.yaml:9:5
      3 more failures (lines 6, 7, 10)."
    `)
  })

  test('are all shown if the report is verbose', () => {
    expect(report(text, true).match(/Source: /g)).toHaveLength(4)
  })
})

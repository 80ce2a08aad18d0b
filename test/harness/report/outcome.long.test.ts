import { describe, expect, test } from 'vitest'
import { recordsOf } from '../../../src/harness/engine/run-view.ts'
import { describeDifference, readOutcome } from '../../../src/harness/report/outcome.ts'
import { Simulation } from '../../../src/index.ts'
import { generateFuzzScenario } from '../../../src/search/generated.ts'
import { propertyRuns } from '../../support/long-suite.ts'
import { simulateToEnd } from './runs.ts'

const listDifferences = (...outcomes: Parameters<typeof describeDifference>) =>
  Object.values(describeDifference(...outcomes)).flat()

describe('the difference between two outcomes', () => {
  const outcomeWith = (step: string) =>
    readOutcome(
      simulateToEnd(`
cluster: 3
steps:
  - { at: 8s, etcdctl: { run: put a 1, to: m1, timeout: 1s } }
  - { at: 7s, ${step} }
duration: 20s
`),
    )

  test('is empty for a step that changes nothing', () => {
    expect(listDifferences(outcomeWith('heal: true'), outcomeWith('etcdctl: get a'))).toEqual([])
  })

  test('names the requests, clusters, outages and keys', () => {
    expect(listDifferences(outcomeWith('heal: true'), outcomeWith('crash: [m2, m3]'))).toEqual([
      'The cluster had no quorum from 7s on. In the original run, it always had a quorum.',
      'At the end, m1 has no leader. In the original run, m2 leads m1 and m3.',
      'The write of "a": 1 at 8s was not committed, and its client got only an error (timeout). In the original run, it succeeded.',
      'At the end, the key a is missing on m1. In the original run, a is "1" on m1 to m3.',
    ])
  })

  test('says which members have a key if they disagree', () => {
    expect(
      listDifferences(outcomeWith('crash: [m2, m3]'), outcomeWith('partition: [[m3], [m1, m2]]')),
    ).toContain(
      'At the end, the key a is "1" on m1 and m2, and missing on m3. In the original run, a is missing on m1.',
    )
  })

  test('names the machines on which etcd exits', () => {
    expect(
      listDifferences(
        outcomeWith('heal: true'),
        outcomeWith('reboot: { machine: m3, flags: [--nonsense] }'),
      ),
    ).toContainEqual(
      expect.stringMatching(/^Unlike .*, etcd exited with an error on m3 \(.*nonsense/),
    )
  })
})

test.each(['0.4', '3.6'])('an outage of etcd %s ends when a majority works again', (version) => {
  const { outages } = readOutcome(
    simulateToEnd(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 20s, pause: follower, duration: 1s }
  - { at: 30s, pause: followers, duration: 10s }
duration: 50s
`),
  )

  expect(outages[0]?.from).toBe(30e6)
  expect(outages.at(-1)?.until).toBeGreaterThanOrEqual(40e6)
})

test.each(['0.4', '3.4', '3.6'] as const)(
  'etcd %s commits no new entry in an outage',
  (etcdVersion) => {
    for (let seed = 1; seed <= propertyRuns(20); seed += 1) {
      const simulation = Simulation.start(generateFuzzScenario({ etcdVersion }, `${seed}`))
      simulation.runToEnd()
      const appendedAt = new Map<string, number>()
      const keyOf = (event: { clusterId: string; term: number; index: number }) =>
        `${event.clusterId} ${event.term} ${event.index}`
      for (const { t, event } of recordsOf(simulation, 'raft.appended').toReversed())
        appendedAt.set(keyOf(event), t)
      // The entries that --force-new-cluster writes are applied before any member reports their append.
      const applied = recordsOf(simulation, 'raft.applied').filter(
        ({ machine, t, event }) =>
          machine?.startsWith('m') && (appendedAt.get(keyOf(event)) ?? 0) <= t,
      )
      for (const { from, until } of readOutcome(simulation).outages) {
        const committed = applied.filter(
          ({ t, event }) => (appendedAt.get(keyOf(event)) ?? 0) > from && t < (until ?? Infinity),
        )

        expect(committed.slice(0, 1), `seed ${seed}, from ${from} until ${until}`).toEqual([])
      }
    }
  },
  300_000,
)

test('a write that outlives its leader is committed, in a cluster that keeps its quorum', () => {
  const outcomeWith = (step: string) =>
    readOutcome(
      simulateToEnd(`
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: old } }
  - { at: 9s, ${step} }
  - { at: 10s, etcdctl: { run: put a 1, from: operator, to: old }, allow-failure: true }
duration: 20s
`),
    )
  const lostLeader = 'when: { kind: raft.appended }, nth: 3, crash: old'
  const differences = listDifferences(outcomeWith('heal: true'), outcomeWith(lostLeader))

  expect(differences[1]).toMatch(
    /^The write of "a": 1 at 10s was committed at \S+, but its client got only an error/,
  )
  expect(differences.at(-1)).toMatch(/^The cluster had a quorum but no leader for /)
  expect(differences.join()).not.toContain('no quorum')
})

test.each([
  'etcdctl: { run: put a 2, to: m2 }',
  'put: { key: a, value: "2", to: m2 }',
  'etcdctl: { run: txn, input: "\\nput a 2\\n\\n\\n", to: m2 }',
])('does not take the change of %s for an earlier write that failed', (step) => {
  const { requests } = readOutcome(
    simulateToEnd(`
cluster: 3
steps:
  - { at: 8s, stop: m1 }
  - { at: 9s, etcdctl: { run: put a 1, from: m3, to: m1, timeout: 1s }, allow-failure: true }
  - { at: 12s, ${step} }
duration: 15s
`),
  )

  expect(requests.map(({ state }) => state)).toEqual(['failed', 'succeeded'])
  expect(requests[0]?.isCommitted).not.toBe(true)
})

test('a write whose dial has timed out has failed, however its error is worded', () => {
  const outcomeWith = (step: string) =>
    readOutcome(
      simulateToEnd(`
etcd-version: "0.4"
cluster: 1
steps:
  - { at: 8s, ${step} }
  - { at: 9s, put: { key: /a, value: "1", from: operator, to: m1, timeout: 1m }, allow-failure: true }
duration: 80s
`),
    )
  const outcome = outcomeWith('crash: m1')
  const requests = outcome.requests.map((one) => ({ ...one, result: 'no connection in time' }))

  expect(outcome.requests).toMatchObject([{ result: 'dial timeout' }])
  expect(listDifferences(outcomeWith('heal: true'), { ...outcome, requests }).join()).toContain(
    'failed (no connection in time)',
  )
})

test('a voter that runs but cannot join does not end an outage', () => {
  const { outages } = readOutcome(
    simulateToEnd(`
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 0s, boot: { machine: m2, flags: [--initial-cluster-state=new, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 5s, etcdctl: { run: "member add m2 --peer-urls=http://10.10.10.2:2380", to: m1 } }
duration: 15s
`),
  )

  expect(outages).toEqual([{ lacks: 'quorum', from: expect.closeTo(5e6, -5), until: null }])
})

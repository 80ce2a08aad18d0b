import { expect, test } from 'vitest'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { Simulation } from '../../src/index.ts'
import { parseText, runText } from '../search/subjects.ts'
import { longTest } from '../support/long-suite.ts'

const MOVE = `
  - { at: 8s, join: m2 }
  - { at: 28s, etcdctl: { run: member remove $m1, to: m2 } }`

/** Returns the members of each configuration, beginning with the machines that are meant to bootstrap. */
function listConfigurations(text: string): readonly string[] {
  const simulation = Simulation.start(parseText(text))
  simulation.runToEnd()
  return simulation.world.membership.history.map(({ members }) => members.join(' '))
}

test('a request without `to` goes to the current members, also in a saved scenario', () => {
  const run = runText(`cluster: 1\nduration: 36s\nsteps:${MOVE}\n  - { at: 35s, put: { key: /a } }`)

  expect(run.failures).toEqual([])
  expect(runText(serializeScenario(run.scenario).yaml).fingerprint).toBe(run.fingerprint)
})

test('a workload without `to` leaves out removed members and unused spares', () => {
  const { trace, failures } = runText(
    `cluster: { size: 1, spares: 2 }\nduration: 37s\nsteps:${MOVE}\n  - { at: 35s, workload: { for: 1s } }`,
  )

  expect([failures, [...trace.of(new Set(['client.failed']))]]).toEqual([[], []])
})

test('a request without `to` avoids a learner', () => {
  const { trace } = runText(`cluster: 1
steps: [{ at: 8s, join: { machine: m2, learner: true } }, { at: 14s, put: { key: /a } }]
duration: 15s`)

  expect([...trace.of(new Set(['action.applied']))].at(-1)?.event).toMatchObject({
    action: { endpoints: ['http://10.10.10.1:2379'] },
  })
})

test('the members stay the same while all are down, and while a removed one restarts', () => {
  expect(
    listConfigurations(`cluster: 1\nduration: 50s\nsteps:${MOVE}\n  - { at: 32s, crash: m2 }`),
  ).toEqual(['m1', 'm1', 'm1 m2', 'm2'])
})

test('the first member of etcd 0.4 is alone until the next has joined', () => {
  expect(listConfigurations('etcd-version: "0.4"\ncluster: 2\nduration: 6s')).toEqual([
    'm1 m2',
    'm1',
    'm1 m2',
  ])
})

longTest('a member that had joined does not count for `healthy` once it is removed', () => {
  const { failures, warnings } = runText(`cluster: 3
steps:
  - { at: 10s, join: m4 }
  - { at: 20s, crash: m4 }
  - { at: 25s, etcdctl: { run: member remove $m4, to: m1 } }
expect:
  - { at: 24s, healthy: false }
  - { at: 35s, members: [m1, m2, m3], healthy: true }
duration: 35s`)

  expect([failures, warnings]).toEqual([[], []])
})

longTest(
  'a member that missed a change does not bring back the old members, unless it is forced to',
  () => {
    const text = `cluster: 3
duration: 45s
steps:
  - { at: 10s, crash: m3 }
  - { at: 14s, workload: { for: 1s } }
  - { at: 18s, etcdctl: member remove $m3 }
  - { at: 22s, crash: [m1, m2] }`

    expect(listConfigurations(`${text}\n  - { at: 25s, boot: m3 }`).at(-1)).toBe('m1 m2')
    expect(
      listConfigurations(
        `${text}\n  - { at: 25s, boot: { machine: m3, flags: [--force-new-cluster] } }`,
      ).at(-1),
    ).toBe('m3')
  },
)

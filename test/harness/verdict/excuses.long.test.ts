// Written scenarios for the conditions under which a search excuses something. Each fails without its
// condition. The other conditions have theirs in exits.test.ts, known-bugs.test.ts, and
// recovery.test.ts and false-alarms.long.test.ts in test/search/.

import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { ms, seconds } from '../../../src/base/time.ts'
import { eventually } from '../../../src/frontends/testing/testing.ts'
import { loadScenario } from '../../../src/harness/files/load-scenario.ts'
import { observeBaseline } from '../../../src/harness/verdict/baseline.ts'
import { explainStuckCluster } from '../../../src/harness/verdict/known-bugs/explain.ts'
import { decideCase } from '../../../src/harness/verdict/search-verdict.ts'
import { Simulation } from '../../../src/index.ts'
import { documentFromText } from '../../../src/search/document.ts'
import { runGeneratedBaseline } from '../../../src/search/generated.ts'
import { FaultCases } from '../../../src/search/scenario-cases.ts'
import { createSubject, nameExemptions, parseText } from '../../search/subjects.ts'

const THREE = 'cluster: 3\nduration: 10s'
const OLD = 'etcd-version: "0.4"'
const OLD_THREE = `${OLD}\ncluster: { size: 3, bootstrap: discovery, boot-at: [0s, 2s, 4s] }\nduration: 10s`

const runWith = (scenario: string, faults: string) => createSubject(scenario).run(0, parse(faults))

describe('recovery is waived', () => {
  test.each([
    [
      'of the only member, while it is paused',
      'cluster: 1\nduration: 10s',
      '[{ at: 6s, pause: m1 }]',
      'cut-off',
    ],
    [
      'of all members of etcd 0.4, if its clients cannot reach the leader to which they are redirected',
      OLD_THREE,
      '[{ at: 8s, partition: [[m1], [operator]] }]',
      'cut-off',
    ],
    ['of a member whose peers are both off', THREE, '[{ at: 6s, crash: [m2, m3] }]', 'off'],
    [
      'of the last member of etcd 0.4, which has removed itself and stands by',
      `${OLD}\ncluster: 1\nduration: 10s`,
      '[{ at: 6s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m1", method: DELETE } }]',
      'removed',
    ],
    [
      'of a member that has lost its disk',
      THREE,
      '[{ at: 6s, crash: { machine: m3, disk: wiped }, duration: 1s }]',
      'wiped',
    ],
    [
      'of a member that was added on a machine which runs nothing',
      'cluster: 1\nmachines: [{ name: m2, private-ipv4: 10.10.10.2, bare: true }]\nduration: 10s',
      '[{ at: 6s, etcdctl: "member add m2 --peer-urls=http://10.10.10.2:2380" }]',
      'off',
    ],
    [
      'silently of a member that a permanent fault keeps off',
      THREE,
      '[{ at: 6s, crash: m3, duration: forever }]',
      '',
    ],
    [
      'of a machine whose join has failed after it was added',
      'cluster: { size: 3, spares: 1 }\nsteps: [{ at: 10s, join: { machine: m4, timeout: 5s } }]\nduration: 20s',
      '[{ at: 10s, when: { kind: member.added }, isolate: m4, duration: 8s }, { at: 16s, etcdctl: "member update $m4 --peer-urls=http://10.10.10.4:9" }]',
      'removed',
    ],
  ])('%s', (_, scenario, faults, cause) => {
    const result = runWith(scenario, faults)

    expect(result.run.verdict.kind).not.toBe('failed')
    expect(nameExemptions(result)).toBe(cause)
  })
})

describe('the model of a generated scenario', () => {
  /** Decides a scenario as a generated one, whose model predicts these members for the end. */
  function runPredicted(text: string, faults: string, members: readonly string[]) {
    const document = documentFromText(text, { file: 'c.yaml', read: () => undefined })
    const first = runGeneratedBaseline(document, {})
    const model = first.baseline?.model && { ...first.baseline.model, members }
    const baseline = first.baseline && model && { ...first.baseline, model }
    return new FaultCases({ ...first, baseline }, '1', {}).run(0, parse(faults)).run
  }
  const REMOVAL =
    'cluster: 3\nsteps: [{ at: 10s, etcdctl: { run: member remove $m3, to: m1 } }, { at: 12s, crash: m3 }]\nduration: 15s'
  const LOST_REMOVAL =
    '[{ at: 9s, firewall: { to: m1, port: 2379, action: reject }, duration: 8s }, { at: 9s, kill: m1 }]'

  test('fails a run that ends with other members', () => {
    expect(runPredicted(THREE, '[]', ['m1', 'm2']).failures).toMatchObject([
      { name: 'members: [m1, m2]' },
    ])
  })

  test.each([
    [
      'a fault has changed the result of a step',
      'cluster: 3\nsteps: [{ at: 10s, etcdctl: { run: member remove $m3, to: m1 } }]\nallow-etcd-failure: true\nduration: 15s',
      LOST_REMOVAL,
      ['m1', 'm2'],
    ],
    [
      'a member is off',
      'cluster: 3\nsteps: [{ at: 6s, crash: m3 }]\nduration: 10s',
      '[]',
      ['m1', 'm2'],
    ],
    [
      'they are reached within the time to recover',
      `${THREE}\nsteps: [{ at: 9s, when: { kind: workload.finished }, after: 5s, remove-member: m3, allow-failure: true }]`,
      '[]',
      ['m1', 'm2'],
    ],
    [
      'a known bug keeps the cluster from recovering',
      'cluster: 1\nduration: 10s',
      '[{ at: 0s, when: { kind: raft.appended }, crash: { machine: m1, disk: unsynced-lost }, duration: 1s }]',
      [],
    ],
  ])('does not require its members if %s', (_, text, faults, members) => {
    expect(runPredicted(text, faults, members).verdict.kind).not.toBe('failed')
  })

  test.each([
    [
      'it ends unhealthy without faults',
      'cluster: 3\nsteps: [{ at: 6s, crash: m3 }]\nduration: 10s',
      '[]',
    ],
    ['a fault has changed the result of a step', REMOVAL, LOST_REMOVAL],
  ])('does not require an `eventually` if %s', (_, text, faults) => {
    const hasNoMemberDown = eventually('healthy', ({ healthy }) => healthy)
    const extensions = { properties: [hasNoMemberDown], allowIdleProperties: true }
    const document = documentFromText(text, { file: 'c.yaml', read: () => undefined })
    const first = runGeneratedBaseline(document, extensions)

    expect(new FaultCases(first, '1', { extensions }).run(0, parse(faults)).run.failures).toEqual(
      [],
    )
  })
})

test('a violation that a test allows also excuses the history that follows from it', () => {
  const simulation = Simulation.start(loadScenario('scenarios/split-brain.yaml'))
  simulation.runToEnd()
  const baseline = { ...observeBaseline(simulation), isLinearizable: true }

  expect(decideCase(simulation, baseline)).toMatchObject({
    found: [],
    droppedChecks: ['linearizable'],
  })
})

describe('a known bug explains a cluster without a leader', () => {
  /** Of the three members of etcd 0.4, only m3 has joined by a snapshot, and so never campaigns. */
  function explainAfter(step: string, afterUs = ms(1)): string | undefined {
    const simulation = Simulation.start(
      parseText(`${OLD}
cluster: { size: 2, spares: 1, flags: [-snapshot-count=200] }
limits: { catch-up-entries: 4 }
steps: [{ at: 2m10s, join: m3 }, { at: 2m20s, ${step} }]
duration: 2m21s`),
    )
    simulation.runUntil(seconds(140) + afterUs)
    return explainStuckCluster(simulation)
  }

  test('not if another member can still win with the vote of its victim', () => {
    expect(explainAfter('crash: leader')).toBeUndefined()
  })

  test('not if that is because the leader has removed itself, and stands by', () => {
    const removal = 'curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m1", method: DELETE }'

    expect(explainAfter(`crash: m2 }, { at: 2m20s, ${removal}`, seconds(1))).toBeUndefined()
  })

  test('not if the cluster would lack a majority even with its victim', () => {
    expect(explainAfter('crash: [m1, m2]')).toBeUndefined()
  })
})

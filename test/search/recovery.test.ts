import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checkEachHistory } from '../../src/harness/engine/assertions/linearizable.ts'
import { type Baseline, observeBaseline } from '../../src/harness/verdict/baseline.ts'
import { recoverAndDecide } from '../../src/harness/verdict/search-verdict.ts'
import { runScenario, Simulation, seconds } from '../../src/index.ts'
import { documentFromText, formatDocument } from '../../src/search/document.ts'
import { profileCluster } from '../../src/search/faults/cluster-profile.ts'
import { createFaultSpace } from '../../src/search/faults/space.ts'
import { runGeneratedBaseline } from '../../src/search/generated.ts'
import type { CaseResult } from '../../src/search/scenario-cases.ts'
import { runBaseline } from '../../src/search/scenario-cases.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'
import { longTest } from '../support/long-suite.ts'
import {
  createSubject,
  findCase,
  hasFailed,
  nameExemptions,
  parseText,
  runText,
} from './subjects.ts'

const HEALTHY = `etcd-version: "3.4"
cluster: 3
expect: [{ at: 8s, healthy: true }]
duration: 8s
`

longTest(
  'a member that never recovers fails the search, and the shrunk file fails in the same way',
  async () => {
    const stuck = {
      signature: 'step audit unfinished',
      message: expect.stringMatching(/m\d is a \w+ in term \d+ and follows no leader/),
    }
    const behind = { signature: 'invariant member-catches-up' }
    const failing = findCase(
      `${HEALTHY}bugs: [stale-term-ignored]\n`,
      { faults: { kinds: ['isolate'], max: 1 } },
      hasFailed,
    )
    const shrunk = parseText((await shrinkScenario(failing, { maxTimeUs: seconds(3) })).yaml)

    expect(failing).toMatchObject({ failsWithoutFaults: false, exemptions: [] })
    expect(failing.run.failures).toMatchObject([stuck, behind])
    expect(runScenario(shrunk).failures).toContainEqual(expect.objectContaining(behind))
    expect(runScenario({ ...shrunk, bugs: [] }).verdict).toEqual({ kind: 'passed' })
  },
)

test('a run ends as soon as the cluster has recovered', () => {
  const { run } = createSubject(HEALTHY, { faults: { kinds: ['pause'] } }).run()

  expect(run.verdict).toEqual({ kind: 'passed' })
  expect([...run.trace.of(new Set(['workload.finished']))]).toHaveLength(1)
  expect(run.end.at).toBeLessThan(run.scenario.endsAt)
})

longTest('a known bug sets aside a case and its saved file, unless known bugs must fail', () => {
  const name = 'registered-but-never-started'
  const text = 'etcd-version: "3.5"\ncluster: { size: 3, bootstrap: discovery }\nduration: 8s\n'
  const faults = { kinds: ['crash'] } as const
  const { run, document } = findCase(text, { faults }, (one) => nameExemptions(one) === name)
  const strict = createSubject(text, { faults, extensions: { failOnKnownBugs: true } }, run.seed)

  expect(run.verdict.kind).toBe('expected-failure')
  expect(runText(formatDocument(document).yaml).verdict.kind).toBe('expected-failure')
  expect(strict.run().run.verdict).toMatchObject({ kind: 'failed', knownBugs: [name] })
})

longTest('a waiver for another machine does not excuse a known bug that must fail', () => {
  const text = `etcd-version: "3.5"
cluster: { size: 5, bootstrap: discovery, boot-at: [3s, 3s, 3s, 3s, 10s] }
steps: [{ at: 25s, crash: m2 }]
duration: 30s`
  const decide = (failOnKnownBugs: boolean) =>
    createSubject(text, { extensions: { failOnKnownBugs } }).run(0, [{ at: '7s', kill: 'm1' }]).run
      .verdict

  expect(decide(false)).toMatchObject({
    kind: 'expected-failure',
    knownBugs: ['registered-but-never-started'],
  })
  expect(decide(true).kind).toBe('failed')
})

longTest('an outage that never ends is set aside for the known bug that has caused it', () => {
  const name = 'registered-but-never-started'
  const text = `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
from: power-on
properties: [{ always: { healthy: true }, tolerance: 7s }]
duration: 8s`
  const { run } = findCase(
    text,
    { faults: { kinds: ['crash'] } },
    (one) => nameExemptions(one) === name,
  )

  expect(run.failures).toContainEqual(
    expect.objectContaining({ kind: 'property', knownBug: expect.objectContaining({ name }) }),
  )
})

const decide = (simulation: Simulation, baseline: Baseline) =>
  recoverAndDecide(simulation, baseline, { hasGeneratedFaults: true })

function finish(steps: string): Simulation {
  const simulation = Simulation.start(
    parseText(`${HEALTHY.replace(/expect.*/, 'allow-etcd-failure: true')}steps: [${steps}]`),
  )
  simulation.runToEnd()
  return simulation
}

longTest(
  'an exit that no fault explains fails although the cluster recovers, unless the baseline has it',
  () => {
    const exit = '{ at: 6s, start: { machine: m1, flags: [--heartbeat-interval=900] } }'
    const simulation = finish(`{ at: 5s, pause: m2, duration: 100ms }, ${exit}`)

    expect(decide(simulation, observeBaseline(finish(''))).failures).toMatchObject([
      { message: expect.stringMatching(/exited on m1 with an error that no fault explains/) },
    ])
    expect(decide(simulation, observeBaseline(finish(exit))).failures).toEqual([])
  },
)

longTest('a full disk explains an exit for lack of space', () => {
  const simulation = finish('{ at: 0s, full-disk: m1, duration: 5s }')

  expect(observeBaseline(simulation).exits[0]?.reason).toContain('no space left on device')
  expect(decide(simulation, observeBaseline(finish('')))).toMatchObject({
    failures: [],
    exemptions: [{ kind: 'exit', machine: 'm1', cause: { at: 0 } }],
  })
})

longTest('a short one-way partition of a lossy link does not stall a stream for minutes', () => {
  const run = runText(`seed: "8"
cluster: 4
steps:
  - { at: 17.4s, packet-loss: { from: leader, to: "*", rate: 80% }, duration: 5s }
  - { at: 19.8s, partition-oneway: { from: leader, to: "*" }, duration: 1s }
  - { at: 30s, audit: true }
duration: 45s
`)

  expect(run.verdict).toEqual({ kind: 'passed' })
})

function expectWaiver(result: CaseResult, cause: string): void {
  expect(result.run.verdict.kind).toBe('expected-failure')
  expect(nameExemptions(result).split(' ')).toContain(cause)
}

longTest('a join that a fault has delayed beyond a crash of the scenario is not a failure', () => {
  const text = `etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [5s, 8s, 13s], flags: [-cluster-remove-delay=60] }
steps: [{ at: 17s, crash: m3 }]
duration: 103s`

  const result = createSubject(text).run(0, [{ at: '7s', discovery: 'refusing', duration: '5s' }])

  expectWaiver(result, 'off')
})

longTest('a removal that meets other voters than in the baseline gets a waiver', () => {
  const text = `etcd-version: "0.4"
cluster: { size: 4, flags: [-cluster-active-size=3, -cluster-remove-delay=20] }
steps:
  - { at: 15s, crash: m3 }
  - { at: 48s, curl: { from: leader, url: "http://127.0.0.1:7001/v2/admin/machines/m2", method: DELETE } }
duration: 75s`

  const result = createSubject(text).run(0, [{ at: '31s', isolate: 'm2', duration: '2s' }])

  expectWaiver(result, 'off')
})

longTest('a leader that removes itself before the others have joined gets a waiver', () => {
  const text = `etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [5s, 10s, 10s] }
steps:
  - { at: 15s, curl: { from: m1, url: "http://127.0.0.1:7001/v2/admin/machines/m1", method: DELETE } }
  - { at: 18s, crash: m1, duration: 1s }
duration: 55s`
  const fault = { at: '8.5s', 'partition-oneway': { from: '*', to: 'm1' }, duration: '6.3s' }

  expectWaiver(createSubject(text).run(0, [fault]), 'removed')
})

longTest('a member that has not learned of a removal still needs the removed member', () => {
  const text = `etcd-version: "0.4"
cluster: { size: 3, bootstrap: static, boot-at: [0s, 3s, 15s] }
steps: [{ at: 19s, curl: { from: leader, url: "http://127.0.0.1:7001/v2/admin/machines/m1", method: DELETE } }]
duration: 30s`
  const subject = createSubject(text, {}, '7310014')

  expect(
    subject.run(0, [{ at: '15.3s', isolate: 'leader', duration: '800ms' }]).run.verdict.kind,
  ).toBe('expected-failure')
})

longTest('a replacement during discovery has an effect', () => {
  const text = 'cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 0s, 9s] }\nduration: 15s'

  const { run } = createSubject(text).run(0, [{ at: '4s', 'replace-member': 'm1', duration: '1s' }])

  expect(run.evidence?.faults.generated).toEqual({ applied: 1, effective: 1 })
})

longTest('a run that fails anyway is not also blamed for a recovery that is waived', () => {
  const text = 'cluster: 3\nproperties: [{ eventually: { healthy: true } }]\nduration: 8s'

  const { run } = createSubject(text).run(0, [{ at: '6s', crash: ['m1', 'm2'] }])

  expect(run.failures.map(({ kind }) => kind)).toEqual(['property'])
})

longTest('a new peer address that a fault has kept from the cluster gets a waiver', () => {
  const text = `etcd-version: "0.4"
cluster: 3
steps:
  - { at: 10s, crash: m3 }
  - { at: 12s, boot: { machine: m3, flags: ["-peer-addr=10.10.10.3:7002"] } }
duration: 25s`

  const result = createSubject(text).run(0, [{ at: '11s', isolate: 'm3', duration: '20s' }])

  expectWaiver(result, 'readdressed')
})

longTest.each([
  ['{ at: 6s, upgrade: { machine: m1, to: "3.6" } }', false],
  ['{ at: 6s, etcdctl: { run: "member update $m2 --peer-urls=http://10.10.10.2:2380" } }', false],
  ['{ at: 6s, put: { key: k, value: v } }', true],
])('beside the step %s, replace-member is a default fault: %s', (step, isDefault) => {
  const text = `etcd-version: "3.5"\ncluster: 3\nsteps: [${step}]\nduration: 12s`
  const simulation = Simulation.start(parseText(text))
  simulation.runToEnd()
  const cluster = profileCluster(simulation, { origin: 0, end: simulation.now })
  const { specs } = createFaultSpace(cluster.machines, {}, undefined, cluster, 'scenario')

  expect(specs.some(({ kind }) => kind === 'replace-member')).toBe(isDefault)
})

longTest('recovery is checked although the baseline ends during an election', () => {
  const text = 'cluster: 3\nsteps: [{ at: 9.9s, kill: leader }]\nduration: 10s'

  expect(createSubject(text).run(0, []).baseline?.audit).not.toBeNull()
})

longTest('a search says so if it cannot check recovery, because no member ever serves', () => {
  const text = `cluster: { size: 3, flags: [--nonsense] }\nallow-etcd-failure: true\nduration: 5s`

  expect(nameExemptions(createSubject(text).run(0, []))).toBe('not-serving')
})

longTest('a second start that meets a running etcd is a failure of the step, not of etcd', () => {
  const { run } = createSubject(readFileSync('scenarios/operations/one-bad-url.yaml', 'utf8')).run(
    0,
    [{ at: '14s', pause: 'm1', duration: '10s' }],
  )

  expect(JSON.stringify([...run.trace.of(new Set(['etcd.failed']))])).toContain('in use')
  expect(run.verdict.kind).not.toBe('failed')
})

longTest('a known bug does not hide an outage that was too long before the bug occurred', () => {
  const decide = (tolerance: string) =>
    runText(`etcd-version: "3.5"
cluster: { size: 2, bootstrap: discovery-v2, boot-at: [3s, 10s] }
discovery: { service: registry }
from: power-on
steps: [{ at: 7s, kill: m1 }]
properties: [{ always: { leader: any }, tolerance: ${tolerance} }]
duration: 60s`).failures.find(({ kind }) => kind === 'property')

  expect(decide('50s')).toMatchObject({
    knownBug: expect.objectContaining({ name: 'registered-but-never-started' }),
  })
  expect(decide('5s')).toEqual(expect.not.objectContaining({ knownBug: expect.anything() }))
})

const FORCED = `etcd-version: "3.4"
cluster: 3
steps:
  - { at: 10s, crash: [m2, m3] }
  - { at: 11s, reboot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 20s, get: { key: k, to: m1 } }`

longTest('a write that the survivor of a disaster never received may be lost', () => {
  const result = createSubject(`${FORCED}\nduration: 25s`).run(0, [
    { at: '6s', isolate: 'm1', duration: '4s' },
    { at: '9s', put: { key: 'k', value: 'v', to: 'm2' } },
  ])

  const expectation = 'expect: [{ at: 25s, linearizable: true }]'
  expect(runText(`${formatDocument(result.document).yaml}${expectation}`).failures).toMatchObject([
    { message: expect.stringContaining('linearizable') },
  ])
  expect(result.run.verdict).toEqual({ kind: 'passed' })
})

longTest('the history after a forced start is checked by itself', () => {
  const text = `etcd-version: "3.4"
cluster: { size: 3, spares: 1 }
steps:
  - { at: 6s, put: { key: k, value: lost } }
  - { at: 10s, crash: [m2, m3] }
  - { at: 11s, reboot: { machine: m1, flags: [--force-new-cluster, --enable-v2] } }
  - { at: 20s, join: m4 }
  - { at: 40s, etcdctl: { run: move-leader $m1, to: leader } }
  - { at: 42s, put: { key: /a, value: old, api: v2, to: m1 } }
  - { at: 43s, put: { key: /a, value: new, api: v2, to: m1 } }
  - { at: 44s, get: { key: /a, api: v2, quorum: true, to: m1 } }
duration: 45s`
  const { simulation } = runBaseline(
    documentFromText(text, { file: 'c.yaml', read: () => undefined }),
    '1',
  )
  const withStaleRead = Object.create(simulation, {
    eventsOfKind: {
      value: (kinds: ReadonlySet<string>) =>
        [...simulation.eventsOfKind(kinds)].map((record) =>
          record.t < seconds(44)
            ? record
            : JSON.parse(JSON.stringify(record).replace('new', 'old')),
        ),
    },
  })

  expect(checkEachHistory(simulation).kind).toBe('linearizable')
  expect(checkEachHistory(withStaleRead).kind).toBe('violated')
})

longTest(
  'a `snapshot restore` on which no member starts does not end the check of the history',
  () => {
    const text = `etcd-version: "3.4"
cluster: { size: 3, flags: [--enable-v2] }
bugs: [local-leader-read]
steps:
  - { at: 6s, etcdctl: { run: snapshot save a.db, to: m1 } }
  - { at: 7s, etcdctl: { run: snapshot restore a.db --data-dir=copy, from: m1 } }
  - { at: 8s, etcdctl: { run: move-leader $m1, to: leader } }
  - { at: 9s, put: { key: /a, value: old, api: v2, to: m1 } }
  - { at: 10s, partition: [[m1], [m2, m3]] }
  - { at: 10s, pause: m1, duration: 4s }
  - { at: 13.9s, put: { key: /a, value: new, api: v2, to: m2 } }
  - { at: 14.1s, get: { key: /a, api: v2, quorum: true, to: m1 } }
duration: 15s`

    expect(createSubject(text).run().run.failures).toMatchObject([{ name: 'linearizable: true' }])
  },
)

longTest('a restore that has failed begins no new history, so the lost writes count', () => {
  const text = `cluster: 1
steps:
  - { at: 5s, put: { key: k, value: v } }
  - { at: 7s, etcdctl: { run: snapshot save a.db, to: m1, timeout: 1s } }
  - { at: 9s, put: { key: k, value: lost, timeout: 500ms } }
  - { at: 10s, kill: m1 }
  - { at: 11s, wipe: m1 }
  - { at: 12s, etcdutl: { from: m1, run: "snapshot restore a.db --name=m1 --data-dir=m1.etcd --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380" } }
  - { at: 26s, get: { key: k } }
duration: 30s`

  const subject = createSubject(text)

  expect(subject.run(0, []).run.verdict).toEqual({ kind: 'passed' })
  expect(subject.run(0, [{ at: '6s', pause: 'm1', duration: '4s' }]).run.failures).toMatchObject([
    { name: 'linearizable: true' },
  ])
})

longTest('a restart undoes --force-new-cluster if a fault has delayed the election', () => {
  const text = `${FORCED}\n  - { at: 21s, reboot: { machine: m1, flags: [--force-new-cluster=false] } }\nduration: 35s`

  const result = createSubject(text).run(0, [
    { at: '11s', when: { kind: 'member.removed' }, pause: 'm1', duration: '10s' },
  ])

  expect(result.run.failures[0]?.message).toContain('did not recover')
  expect(nameExemptions(result)).toBe('forced-start-undone')
})

longTest('a fault that would keep a machine from registering for ever is made to end', () => {
  const text = 'cluster: { size: 3, bootstrap: discovery }\nduration: 10s'

  const { faults, run } = createSubject(text).run(0, [
    { at: '0.5s', crash: 'm1', duration: 'forever' },
  ])

  expect([faults, run.verdict]).toMatchObject([[{ duration: '20s' }], { kind: 'passed' }])
})

longTest('a fault that would leave the first member alone for ever is made to end', () => {
  const text = 'etcd-version: "0.4"\ncluster: { size: 3, bootstrap: discovery }\nduration: 10s'
  const when = { kind: 'raft.became-leader', machine: ['m1', 'm2', 'm3'] }
  const cut = { from: '*', to: 'event-machine' }

  const { faults, run } = createSubject(text).run(0, [
    { at: '0s', when, within: '5s', 'partition-oneway': cut, duration: 'forever' },
  ])

  expect(faults).toMatchObject([{ duration: '20s' }])
  expect(run.verdict).toEqual({ kind: 'passed' })
})

longTest('a member that fails its audit without faults is waived alone', () => {
  const text = `etcd-version: "0.4"
cluster: 3
steps:
  - { at: 10s, stop: m3 }
  - { at: 15s, boot: { machine: m3, private-ipv4: 10.10.10.33, flags: [-addr=10.10.10.33:4001, -peer-addr=10.10.10.33:7001] } }
duration: 30s`

  expect(createSubject(text).run(0, [{ at: '8s', pause: 'm2', duration: '50ms' }])).toMatchObject({
    run: { failures: [] },
    baseline: { audit: { audit: { to: ['m1', 'm2'] } } },
    exemptions: [{ machine: 'm3', state: 'not-serving' }],
  })
})

longTest('the baseline of a generated scenario allows only the exits that it predicts', () => {
  const listFailures = (expectation: string) => {
    const text = `cluster: { size: 1, spares: 1 }
allow-etcd-failure: true
steps: [{ at: 5s, boot: { machine: m2, flags: [--heartbeat-interval=900] } }, { at: 8s, crash: m2 }]
expect: [${expectation}]
duration: 10s`
    const document = documentFromText(text, { file: 'c.yaml', read: () => undefined })
    return runGeneratedBaseline(document, {}).decision.failures.map(({ message }) => message)
  }

  expect(listFailures('{ by: 8s, exit-code: 1, on: m2 }')).toEqual([])
  expect(listFailures('').join()).toContain('exited on m2 with an error that no fault explains')
})

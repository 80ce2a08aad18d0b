// Written scenarios for the conditions under which a search excuses something. Each fails without its
// condition. The other conditions have theirs in exits.test.ts, known-bugs.test.ts, and
// recovery.test.ts and false-alarms.long.test.ts in test/search/.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { assertDefined } from '../../../src/base/assert.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { eventually, simulate } from '../../../src/frontends/testing/testing.ts'
import { loadScenario } from '../../../src/harness/files/load-scenario.ts'
import { observeBaseline } from '../../../src/harness/verdict/baseline.ts'
import {
  explainFailure,
  explainStuckCluster,
  listVictims,
} from '../../../src/harness/verdict/known-bugs/explain.ts'
import { decideCase, decideStuckClients } from '../../../src/harness/verdict/search-verdict.ts'
import {
  listUnhealthyWaivers,
  listWaivers,
  waiveRecovery,
} from '../../../src/harness/verdict/waivers.ts'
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
    ...['m2 --learner=false', 'learner'].map((rest) => [
      `of a voter at an address that no machine has, after \`member add ${rest}\``,
      'cluster: 1\nduration: 10s',
      `[{ at: 6s, etcdctl: "member add ${rest} --peer-urls http://10.9.9.9:2380" }]`,
      'off',
    ]),
    [
      'silently of a member that a permanent fault keeps off',
      THREE,
      '[{ at: 6s, crash: m3, duration: forever }]',
      '',
    ],
    [
      'of a machine that a step has listed at another port while it joined',
      'cluster: { size: 3, spares: 1 }\nsteps: [{ at: 10s, join: { machine: m4, timeout: 5s } }]\nduration: 20s',
      '[{ at: 10s, when: { kind: member.added }, isolate: m4, duration: 8s }, { at: 16s, etcdctl: "member update $m4 --peer-urls=http://10.10.10.4:9" }]',
      'readdressed',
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

  test('needs no waiver for a member that it leaves off, and warns of none that it needs', () => {
    const model = { isHealthy: false, changes: [] }
    const simulation = finish(`${THREE}\nsteps: [{ at: 4s, crash: m3 }]`)
    const stuck = runPredicted(THREE, '[{ at: 6s, crash: [m2, m3] }]', ['m1', 'm2', 'm3'])

    expect(decideCase(simulation, { ...observeBaseline(simulation), model }).exemptions).toEqual([])
    expect(stuck.verdict.kind).toBe('expected-failure')
    expect(stuck.warnings.map(({ kind }) => kind)).not.toContain('waived-recovery')
  })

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
    return explainStuckCluster(simulation)?.name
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

function finish(text: string, allowViolations: readonly string[] = []): Simulation {
  const simulation = Simulation.start(parseText(text), { allowViolations })
  simulation.runToEnd()
  return simulation
}

/** Returns the scenario of a known bug without its claims, and with some fields replaced. */
function vary(bug: string, fields = '{}'): string {
  const input = parse(readFileSync(`scenarios/upstream/${bug}.yaml`, 'utf8'))
  const claims = { 'expected-failure': undefined, expect: undefined, narration: undefined }
  return JSON.stringify({ ...input, ...claims, ...parse(fields) })
}

describe('a history that is not linearizable is excused', () => {
  const STALE_READ = `cluster: 1
steps:
  - { at: 5s, backup-disk: m1 }
  - { at: 6s, put: { key: a, value: v } }
  - { at: 7s, crash: m1, duration: 1s }
  - { at: 7.5s, restore-disk: m1 }
  - { at: 13s, get: { key: a }, allow-failure: true }
duration: 14s`
  const LOSS = 'committed-entries-durable'

  test.each([
    ['', 1],
    [`expected-failure: expectation`, 0],
    ['expect: [{ at: 14s, linearizable: false }]', 0],
    [`expect: [{ at: 14s, violated: ${LOSS} }]`, 0],
  ])('only if its scenario says so: %s', (claim, count) => {
    const simulation = finish(`${STALE_READ}\n${claim}`)

    expect(decideCase(simulation, undefined, { isSearch: true }).found).toHaveLength(count)
  })

  test('if the baseline has one too, or the test allows a violation', () => {
    const simulation = finish(STALE_READ)
    const baseline = observeBaseline(finish('cluster: 1\nduration: 5s'))
    const allowing = finish(STALE_READ, [LOSS])
    const options = { isSearch: true }

    expect(decideCase(simulation, baseline).found).toHaveLength(1)
    expect(decideCase(simulation, { ...baseline, isLinearizable: false }).found).toEqual([])
    expect(decideCase(allowing, baseline, options).found).toEqual([])
    expect(decideCase(allowing, undefined, options).found).toEqual([])
  })
})

describe('a cluster that a known bug has left stuck', () => {
  const BUG = 'wal-without-members'

  test('explains an `eventually` that stays false', () => {
    const simulation = finish(vary(BUG, 'properties: [{ eventually: { healthy: true } }]'))

    expect(decideCase(simulation, undefined).failures).toMatchObject([
      { knownBug: expect.objectContaining({ name: BUG }) },
    ])
  })

  test('sets aside the clients of a test, even if a `sometimes` was never true', () => {
    const simulation = finish(vary(BUG, 'properties: [{ sometimes: { healthy: true } }]'))
    const baseline = observeBaseline(finish('cluster: 1\nduration: 5s'))

    expect(decideStuckClients(simulation, baseline)?.exemptions).toMatchObject([{ bug: BUG }])
  })

  test('does not fail a strict search that also needs a waiver', () => {
    const { run } = runWith(
      'etcd-version: "3.5"\ncluster: { size: 5, bootstrap: discovery }\nstrict: true\nduration: 10s',
      '[{ at: 0s, when: { kind: discovery.registered, machine: m1 }, crash: m1, duration: 1s }, { at: 9s, crash: m2 }]',
    )

    expect(run.verdict.kind).toBe('expected-failure')
  })
})

describe('the victims of a known bug', () => {
  const nameVictims = (run: Simulation, bug: string) =>
    listVictims(run, bug).map(({ machine }) => machine)

  test.each([
    [
      'registered-but-never-started',
      'misses the response to its registration',
      'm1',
      'steps: [{ at: 0s, drop-response: { from: m1, method: PUT } }]',
    ],
    [
      'wal-without-members',
      'has rejected its --auth-token',
      'm1',
      'cluster: { size: 1, flags: [--auth-token=wrong] }\nsteps: [{ at: 5s, reboot: { machine: m1, flags: [--auth-token=simple] } }]',
    ],
    [
      'token-state-without-cluster',
      'is killed when it has created _state',
      'm1',
      'steps: [{ at: 0s, when: { kind: discovery.state-created }, crash: { machine: m1, disk: unsynced-lost }, duration: 1s }]',
    ],
    [
      'added-but-never-joined',
      'loses power when its join is accepted',
      'm2',
      'steps: [{ at: 0s, when: { kind: cluster.join-accepted }, crash: { machine: m2, disk: unsynced-lost }, duration: 1s }]',
    ],
    [
      'stuck-snapshotting',
      'is cut off long before the next snapshot',
      'm3',
      'cluster: { size: 3, boot-at: [0s, 2s, 14s], flags: [-snapshot-count=20] }\nsteps: [{ at: 18s, isolate: m3, duration: 11s }]',
    ],
    ['snapshot-from-deposed-leader', 'has stayed on the outdated snapshot', 'm3', '{}'],
    ['vote-lost-by-restart', 'has applied an entry of the second leader', 'm1', '{}'],
    [
      'removed-member-hangs',
      'was alone in applying its own removal',
      'm1',
      'cluster: { size: 1, bootstrap: discovery }\nduration: 10s\nsteps: [{ at: 6s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m1", method: DELETE } }]',
    ],
  ])('%s: a machine that %s', (bug, _, machine, fields) => {
    expect(nameVictims(finish(vary(bug, fields)), bug)).toContain(machine)
  })

  const REMOVAL = 'removed-before-commit-spread'
  const readFixture = (name: string) =>
    readFileSync(`test/fixtures/known-bugs/${name}.yaml`, 'utf8')

  test(`${REMOVAL}: a machine that cannot join`, () => {
    expect(nameVictims(finish(readFixture('removal-blocks-joiner')), REMOVAL)).toContain('m3')
  })

  test(`${REMOVAL}: the removed member, while it runs again`, () => {
    const simulation = Simulation.start(parseText(readFixture('removed-member-restarts')))
    simulation.runUntil('20s')
    const isBack = () =>
      simulation.members().some(({ machine, view }) => machine === 'm1' && view.appliedIndex > 0)
    while (!isBack() && simulation.now < seconds(40)) simulation.runUntil(simulation.now + ms(100))

    expect(isBack()).toBe(true)
    expect(nameVictims(simulation, REMOVAL)).toContain('m1')
  })
})

describe('the consequences of a known bug', () => {
  /** Returns the bug that would explain a failure at the end of a run. */
  const explain = (run: Simulation, kind: 'invariant' | 'limit', name: string, machine = 'm3') =>
    explainFailure(run, {
      kind,
      name,
      message: '',
      at: run.now,
      location: null,
      data: { machines: [machine] },
    }).knownBug?.name

  test('a split brain explains the history, the outage of the minority and a flood', () => {
    const bug = 'leader-commits-with-old-voters'
    const simulation = finish(vary(bug, 'expect: [{ at: 84s, linearizable: true }]'))
    const { failures } = decideCase(simulation, undefined)
    const { knownBug, ...history } = assertDefined(
      failures.find(({ kind }) => kind === 'expectation'),
      'the history is not linearizable',
    )

    expect(knownBug?.name).toBe(bug)
    // Without its data, the failure cannot take its cause from a violation.
    expect(explainFailure(simulation, { ...history, data: {} }).knownBug?.name).toBe(bug)
    expect(listVictims(simulation, bug)).toMatchObject([{ machine: 'm1' }, { machine: 'm3' }])
    expect(explain(simulation, 'invariant', 'kv-matches-model')).toBeUndefined()
    expect(explain(simulation, 'limit', 'maxEvents')).toBe(bug)
    expect(explain(simulation, 'invariant', 'ttl-expires')).toBeUndefined()
  })

  test('a history has the cause of the violation that shows the same anomaly', () => {
    const bug = 'txn-read-splits-members'
    const simulation = finish(vary(bug))
    for (const to of ['m1', 'm2', 'm1']) {
      simulation.apply({ etcdctl: { run: 'get a', to } })
      simulation.runUntil(simulation.now + ms(500))
    }

    expect(decideCase(simulation, undefined, { isSearch: true }).failures).toContainEqual(
      expect.objectContaining({
        name: 'linearizable: true',
        knownBug: expect.objectContaining({ name: bug }),
      }),
    )
  })

  test('an outdated snapshot explains a rollback of its receiver only', () => {
    const bug = 'snapshot-from-deposed-leader'
    const simulation = finish(vary(bug))

    expect(explain(simulation, 'invariant', 'indexes-increase', 'm3')).toBe(bug)
    expect(explain(simulation, 'invariant', 'indexes-increase', 'm2')).toBeUndefined()
  })
})

describe('the machines that get a waiver', () => {
  test.each([
    [
      'off',
      'whose etcd was killed, and has no systemd',
      'machines: [{ name: m3, private-ipv4: 10.10.10.3, bare: true }]\nsteps: [{ at: 0s, start: { machine: m3, flags: [--name=m3] } }, { at: 6s, kill: m3 }]',
    ],
    ['removed', 'that a step has removed', 'cluster: 3\nsteps: [{ at: 9s, remove-member: m3 }]'],
    [
      'cut-off',
      'that has yet to join, and cannot reach a follower',
      'cluster: { size: 2, spares: 1 }\nsteps: [{ at: 6s, etcdctl: move-leader $m1 }, { at: 7s, partition: [[m2], [m3]] }, { at: 8s, boot: m3 }]',
    ],
  ])('%s: one %s', (cause, _, text) => {
    expect(listWaivers(finish(`${text}\nduration: 12s`), ['m3'])).toMatchObject([
      { machine: 'm3', state: cause },
    ])
  })

  test('leave out one that a permanent fault isolates', () => {
    const simulation = finish(`${THREE}\nsteps: [{ at: 4s, isolate: m3, duration: forever }]`)

    expect(listUnhealthyWaivers(simulation)).toEqual([])
  })

  test.each([
    ['include a learner that is off', 'm4', []],
    ['do not depend on a learner that is down for another reason', 'm3', ['m4']],
  ])('%s', (_, machine, serving) => {
    const simulation = finish(`cluster: { size: 3, spares: 1 }
steps: [{ at: 8s, join: { machine: m4, learner: true } }, { at: 14s, crash: ${machine} }, { at: 18.9s, kill: m4 }]
duration: 19s`)

    expect(
      waiveRecovery(simulation, { audit: { audit: true }, waivers: [], serving }),
    ).toMatchObject([{ machine, state: 'off' }])
  })

  test('account for the outage if the network is too slow for the others to elect a leader', () => {
    const simulation = finish(`${THREE}\nnetwork: { latency: 3s }\nsteps: [{ at: 5s, crash: m3 }]`)

    expect(
      waiveRecovery(simulation, { audit: { audit: true }, serving: [], waivers: [] }),
    ).toHaveLength(1)
  })

  test('include one for which the others wait in discovery', () => {
    const simulation = finish(
      'cluster: { size: 3, bootstrap: discovery, boot-at: 0s }\nsteps: [{ at: 1ms, crash: m3 }]\nduration: 10s',
    )
    const check = { audit: { audit: true }, serving: ['m1', 'm2', 'm3'], waivers: [] } as const

    expect(waiveRecovery(simulation, check)).toMatchObject([{ machine: 'm3', state: 'off' }])
  })
})

test('a request of the scenario may fail after a generated fault', async () => {
  const scenario = parseText(
    'cluster: 1\nsteps: [{ at: 6s, put: { key: a, value: v } }]\nduration: 15s',
  )
  const faults = [{ at: '5s', crash: 'm1', duration: '8s' }]

  await simulate(scenario, { seed: 1, from: 'power-on', faults }, (world) => world.advance('20s'))
})

test('a strict test may need a waiver for a machine that a generated fault has wiped', () => {
  const faults = [
    { at: '5s', wipe: 'm3' },
    { at: '6s', reboot: 'm3' },
  ]
  const result = createSubject(`${THREE}\nstrict: true`).run(0, faults)

  expect(nameExemptions(result)).toBe('wiped')
  expect(result.run.verdict.kind).not.toBe('failed')
})

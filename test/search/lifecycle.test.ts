import { readFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { minutes, seconds } from '../../src/base/time.ts'
import type { EtcdVersion } from '../../src/base/version.ts'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { observeBaseline } from '../../src/harness/verdict/baseline.ts'
import { Simulation, type Step } from '../../src/index.ts'
import { generateScenario } from '../../src/search/clusters/generate.ts'
import { Life, type Member } from '../../src/search/clusters/lifecycle/life.ts'
import {
  append,
  documentFromText,
  type Edit,
  edit,
  remove,
  resolveDocument,
  set,
} from '../../src/search/document.ts'
import { MAX_GENERATED_EVENTS } from '../../src/search/fault-run.ts'
import { toMicros } from '../../src/search/faults/space.ts'
import { generateCases, runGeneratedBaseline } from '../../src/search/generated.ts'
import { FaultCases, onlyBaseline, runBaseline } from '../../src/search/scenario-cases.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'
import { longTest } from '../support/long-suite.ts'
import { listSeeds, runText } from './subjects.ts'

/** Returns the first life that mentions `text`. */
function findLife(etcdVersion: EtcdVersion, text: string | RegExp) {
  const fuzz = { etcdVersion, kinds: ['lifecycle'] } as const
  for (const seed of listSeeds(1000)) {
    const { input, members } = generateScenario(fuzz, seed)
    const identity = { name: 'life', file: 'life', fuzz }
    const document = edit({ input, identity, edits: [], files: new Map() }, [set(['seed'], seed)])
    const json = JSON.stringify(input)
    if (typeof text === 'string' ? json.includes(text) : text.test(json))
      return { document, members }
  }
  throw new Error(`No life mentions "${text}".`)
}

/** Runs the baseline of that life, with a flag that its model does not know. */
function runLife(etcdVersion: EtcdVersion, text: string, flags: readonly string[]) {
  const { document, members } = findLife(etcdVersion, text)
  const all = [...Object(document.input.cluster).flags, ...flags]
  const changed = edit(document, [set(['cluster', 'flags'], all)])
  return onlyBaseline(runGeneratedBaseline(changed, {}, members)).run()
}

longTest.each<[EtcdVersion, string, string]>([
  ['3.6', 'unhealthy cluster', '--strict-reconfig-check=false'],
  ['3.7', 'too many learner members', '--max-learners=3'],
  ['3.5', 'cluster.bootstrapped', '--no-such-flag'],
  ['3.5', '/v2/members', '--enable-v2=false'],
  ['0.4', '"status":307', '-cluster-active-size=9'],
  ['0.4', 'standby.promoted', '-cluster-sync-interval=600'],
  ['0.4', '"removeDelay\\":60', '-cluster-remove-delay=40'],
])('a life of etcd %s with "%s" passes, but not with %s', (version, text, flag) => {
  expect(runLife(version, text, []).run.verdict.kind).toBe('passed')
  expect(runLife(version, text, [flag]).run.verdict.kind).toBe('failed')
})

longTest('a shrunk life has fewer commands, and fails only where etcd differs', async () => {
  const flag = '--strict-reconfig-check=false'
  const failure = runLife('3.6', 'unhealthy cluster', [flag])
  const { yaml } = await shrinkScenario(failure, { maxTimeUs: minutes(5) })

  const { expectations, end, scenario } = runText(yaml)
  const repaired = runText(yaml.replace(flag, '--strict-reconfig-check'))

  expect(scenario.steps.length).toBeLessThan(0.8 * failure.run.scenario.steps.length)
  expect(expectations.at(-1)).toMatchObject({ holds: false, at: end.at })
  expect(repaired.expectations.filter(({ holds }) => !holds)).toEqual([])
})

longTest.each<[string, EtcdVersion, RegExp]>([
  [
    'updates a learner',
    '3.6',
    /"join":\{"machine":"(m\d)","learner":true.*member update \$\1 .*"promote":"\1"/,
  ],
  ['forces a cluster after a promotion', '3.6', /"promote":.*--force-new-cluster/],
  ['starts a member that it had only added', '3.7', /member add (m\d) .*"join":"\1"/],
  [
    'removes a member that is down, and starts it',
    '3.5',
    /"crash":"(m\d)".*"remove-member":"\1".*"boot":"\1"/,
  ],
  ['promotes a learner under auth', '3.6', /"credentials".*"member promote[^}]*\}\}/],
  ['adds a member by its host name', '3.7', /"bootstrap":"static".*example\.com.*"join"/],
  [
    'restarts a proxy',
    '3.5',
    /"machine":"(m\d)"[^}]*--proxy=on.*"crash":\[[^\]]*"\1"\],"duration"/,
  ],
  ['starts a member of the cluster before a restore', '3.4', /snapshot restore.*"boot":"m\d"/],
  [
    'removes a member that is down',
    '0.4',
    /"crash":"(m\d)"\},[^}]*\}\},\{"at":"\w+","remove-member":"\1"/,
  ],
])('the operator %s on etcd %s, as the model predicts', (_, etcdVersion, pattern) => {
  const { document, members } = findLife(etcdVersion, pattern)

  expect(runGeneratedBaseline(document, {}, members).decision.failures).toEqual([])
})

longTest('a member keeps its port if the update of its peer URL has failed', () => {
  const { document } = findLife('3.6', /"run":"member update[^}]*\},"as":"request/)
  const update = document.input.steps?.find(
    ({ etcdctl, as }) => as && /member update/.test(Object(etcdctl).run),
  )
  const at = update?.at ?? ''
  const countMoves = (faults: readonly Step[]) => {
    const steps = [...faults, ...(document.input.steps ?? [])].map((step) => ({
      ...step,
      'allow-failure': true,
    }))
    const simulation = Simulation.start(
      resolveDocument(edit(document, [set(['steps'], steps), remove(['expect'])])),
    )
    simulation.runUntil(toMicros(at) + seconds(20))
    return recordsOf(simulation, 'etcd.configured').filter(({ event }) =>
      /:3\d{3}/.test(event.peerListen.join()),
    ).length
  }

  expect(countMoves([])).toBeGreaterThan(0)
  expect(
    countMoves([{ at, 'drop-response': { from: Object(update?.etcdctl).to }, duration: '10s' }]),
  ).toBe(0)
})

longTest('faults start during the last command of a life too', () => {
  const isLate = (seed: string) => {
    const fuzz = { etcdVersion: '3.7', kinds: ['lifecycle'] } as const
    const lastAt = toMicros(generateScenario(fuzz, seed).input.steps?.at(-3)?.at)
    return generateCases(fuzz, seed)
      .run()
      .faults.some(({ at }) => toMicros(at) >= lastAt)
  }

  expect(listSeeds(30).some(isLate)).toBe(true)
})

longTest(
  'a generated scenario that cannot be fast-forwarded ends when it has used up its events',
  () => {
    const text = `
cluster: 3
steps:
  - { at: 10s, packet-loss: { from: m1, to: m2, rate: 1% } }
  - { at: 8d, audit: true }
duration: 8d10s`
    const document = documentFromText(text, { file: 'c.yaml', read: () => undefined })
    const { simulation, decision } = runGeneratedBaseline(document, {}, ['m1', 'm2', 'm3'])

    expect(simulation.world.executedEventCount).toBeLessThan(1.1 * MAX_GENERATED_EVENTS)
    expect(decision.failures).toEqual([])
  },
)

longTest('no step that the budget of events interrupts fails a generated scenario', () => {
  const text = `
cluster: { size: 3, spares: 1 }
steps:
  - { at: 10s, packet-loss: { from: m1, to: m2, rate: 1% } }
  - { at: 11s, partition: [[m4], [m1, m2, m3]] }
  - { at: 12s, join: { machine: m4, timeout: 9d } }
  - { at: 12s, select: { role: leader, as: first } }
  - { at: 8d, audit: true }
duration: 8d10s`
  const document = documentFromText(text, { file: 'c.yaml', read: () => undefined })

  expect(runGeneratedBaseline(document, {}, ['m1', 'm2', 'm3']).decision.failures).toEqual([])
})

longTest('a life fails if it ends with other members than the model predicts', () => {
  const text = 'etcd-version: "0.4"\ncluster: { size: 4 }\nduration: 30s'
  const first = runBaseline(documentFromText(text, { file: 'c.yaml', read: () => undefined }), '1')
  const baseline = observeBaseline(first.simulation)
  const run = (members: readonly string[]) =>
    new FaultCases(
      { ...first, baseline: { ...baseline, model: { isHealthy: true, members, changes: [] } } },
      '1',
      {},
    ).run(0, []).run

  expect(run(['m1', 'm2', 'm3', 'm4']).failures).toEqual([])
  expect(run(['m1', 'm2', 'm3']).failures).toMatchObject([{ signature: 'expectation members' }])
})

longTest(
  'a known bug that leaves a life stuck explains neither a wrong prediction nor a failed step',
  () => {
    const file = 'scenarios/upstream/removed-before-commit-spread.yaml'
    const stuck = documentFromText(readFileSync(file, 'utf8'), { file, read: () => undefined })
    const decide = (...edits: readonly Edit[]) => {
      const document = edit(stuck, [remove(['expected-failure']), remove(['expect']), ...edits])
      return runGeneratedBaseline(document, {}).decision
    }
    const at = stuck.input.duration

    const predicted = decide(set(['expect'], [{ at, store: { '/a': 'absent' }, on: 'm1' }]))
    const other = decide(append('steps', [{ at: '1s', heal: true }]))

    expect(predicted.verdict.kind).toBe('failed')
    expect(other.verdict.kind).toBe('failed')
  },
)

/** Returns the steps and predictions of each command in many lives, with the members before and after it. */
function listCommands(etcdVersion: EtcdVersion) {
  const observe = (life: Life) => ({
    life,
    members: life.members.map((member) => ({ ...member })),
    hasQuorum: life.hasQuorum,
    stepCount: life.steps.length,
    expectationCount: life.expectations.length,
  })
  const states: ReturnType<typeof observe>[] = []
  const { settle } = Life.prototype
  const spy = vi.spyOn(Life.prototype, 'settle').mockImplementation(function (this: Life, writes) {
    settle.call(this, writes)
    states.push(observe(this))
  })
  for (const seed of listSeeds(500)) generateScenario({ etcdVersion, kinds: ['lifecycle'] }, seed)
  spy.mockRestore()
  return states.flatMap((after, index) => {
    const [before, { life }] = [states[index - 1], after]
    if (before?.life !== life) return []
    const steps = life.steps.slice(before.stepCount, after.stepCount)
    const expectations = life.expectations.slice(before.expectationCount, after.expectationCount)
    return { before, after, steps, expectations }
  })
}

const countOff = (members: readonly Member[]) =>
  members.filter(({ state }) => state !== 'running').length

longTest('without a quorum, no learner starts, and a new member starts last', () => {
  const starts = listCommands('3.4').flatMap(({ before, after }) =>
    before.members.flatMap(({ machine, isLearner, state }) => {
      const isRunning = after.members.some((one) => one.machine === machine && !countOff([one]))
      const isLast = before.members.every((one) => one.isLearner || one.state !== 'down')
      const hasStarted = !before.hasQuorum && state !== 'running' && isRunning
      return hasStarted ? { isLearner, isNew: state === 'unstarted', isLast } : []
    }),
  )

  expect(starts.filter(({ isNew }) => isNew)).not.toEqual([])
  expect(starts.filter((one) => one.isLearner || (one.isNew && !one.isLast))).toEqual([])
})

longTest('a leader that is stopped gets 2 s more to exit for each member that is off', () => {
  const waits = listCommands('3.6').flatMap(({ before, expectations }) =>
    expectations
      .filter(({ event }) => Object(event).kind === 'machine.powered-off')
      .map(({ since, by }) => ({
        off: countOff(before.members),
        us: toMicros(by) - toMicros(since),
      })),
  )

  expect(waits.filter(({ off }) => off > 0)).not.toEqual([])
  expect(waits.filter(({ off, us }) => us <= seconds(2 + 2 * off))).toEqual([])
})

longTest(
  'on etcd 0.4, the requests of a machine that has lost power end before the next step',
  () => {
    const pauses = listCommands('0.4').flatMap(({ steps }) =>
      steps.flatMap(({ at, crash, duration }, index) => {
        const next = steps.slice(index).find((step) => step.crash === undefined)
        return crash && !duration && next ? toMicros(next.at) - toMicros(at) : []
      }),
    )

    expect(pauses.length).toBeGreaterThan(100)
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(seconds(1))
  },
)

longTest('no fault starts while a discovery service of three members bootstraps', () => {
  const fuzz = { etcdVersion: '0.4', kinds: ['bootstrap'] } as const
  const starts = listSeeds(200)
    .filter((seed) => generateScenario(fuzz, seed).input.discovery?.members === 3)
    .flatMap((seed) => generateCases(fuzz, seed).run().faults)
    .map(({ at }) => toMicros(at))

  expect(starts.length).toBeGreaterThan(20)
  expect(Math.min(...starts)).toBeGreaterThanOrEqual(seconds(5))
})

// The defects that these scenarios have shown in the simulator.

longTest('a member joins after more exchanges than there are timer keys', () => {
  const { verdict } = runText(`
cluster: 3
steps: [{ at: 400d, join: m4 }]
duration: 400d20s`)

  expect(verdict.kind).toBe('passed')
})

test('a write to the discovery service is not part of the history of the cluster', () => {
  const { verdict } = runText(`
etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery, flags: [--enable-v2] }
discovery: { service: registry }
steps:
  - { at: 10s, curl: { url: "http://10.10.10.200:2379/v2/keys/a?value=1", method: PUT } }
  - { at: 11s, put: { key: /a, value: "2", api: v2 } }
expect: [{ at: 12s, linearizable: true }]
duration: 12s`)

  expect(verdict.kind).toBe('passed')
})

test('a member joins a cluster that has bootstrapped again with the same ID', () => {
  const { violations, verdict } = runText(`
cluster: 1
steps:
  - { at: 5s, etcdctl: put a 1 }
  - { at: 6s, crash: { machine: m1, disk: wiped }, duration: 1s }
  - { at: 15s, etcdctl: put b 2 }
  - { at: 16s, join: m2 }
duration: 45s`)

  expect([violations, verdict.kind]).toEqual([[], 'passed'])
})

test('a machine that registers again with the service of 2019 keeps its position', () => {
  const { verdict } = runText(`
etcd-version: "3.5"
cluster: { size: 2, bootstrap: discovery, boot-at: [5s, 10s] }
discovery: { service: public-2019 }
steps:
  - { at: 9s, crash: m1, duration: 6s }
  - at: 14s
    curl:
      url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119/ffffffffffffffff?value=late=http://10.0.0.9:2380
      method: PUT
expect: [{ at: 30s, healthy: true }]
duration: 30s`)

  expect(verdict.kind).toBe('passed')
})

longTest('a read is answered although the clients of the round before it have left', () => {
  const { verdict } = runText(`
cluster: 3
steps:
  - { at: 10s, isolate: m1 }
  - { at: 10s, get: { key: /a, to: m1, timeout: 1s }, allow-failure: true }
  - { at: 13s, get: { key: /a, to: m1, timeout: 5m }, allow-failure: true }
duration: 70s`)

  expect(verdict.kind).toBe('passed')
})

longTest('a member in v2 discovery notices that its connection has been dropped silently', () => {
  const { verdict } = runText(`
etcd-version: "3.5"
cluster: { size: 2, bootstrap: discovery, boot-at: [3s, 15s] }
steps: [{ at: 10s, half-open: m1 }]
expect: [{ at: 55s, healthy: true }]
duration: 55s`)

  expect(verdict.kind).toBe('passed')
})

longTest('a paused leader whose connections are reset owes no revocation', () => {
  const { verdict } = runText(`
cluster: 3
steps:
  - { at: 5s, select: { role: leader, as: old } }
  - { at: 5s, put: { key: /a, value: v, ttl: 2 } }
  - { at: 5s, etcdctl: { run: watch /b, to: old, from: operator }, allow-failure: true }
  - { at: 6s, pause: old, duration: 10s }
  - { at: 12s, reset-connections: old }
duration: 20s`)

  expect(verdict).toMatchObject({ kind: 'passed' })
})

longTest('faults start after a bootstrap in which the operator edits the registry', () => {
  const starts = listSeeds(300)
    .map((seed) => generateScenario({ etcdVersion: '3.7', kinds: ['lifecycle'] }, seed))
    .filter(({ input }) => JSON.stringify(input).includes('surplus='))
    .map(({ faultsFrom }) => faultsFrom)

  expect(starts.length).toBeGreaterThan(10)
  expect(starts).not.toContain(0)
})

test('generated traffic that can enable auth has credentials, which a replacement of a member needs', () => {
  const { input } = generateScenario({ etcdVersion: '3.5', kinds: ['auth'] }, '1')

  expect(input.credentials).toBe('root:secret')
})

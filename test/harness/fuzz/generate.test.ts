import { expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { ETCD_VERSIONS, type EtcdVersion } from '../../../src/base/version.ts'
import { withFixedSteps } from '../../../src/harness/explore/shrink-steps.ts'
import { generateFuzzScenario } from '../../../src/harness/fuzz/generate.ts'
import { formatFuzzName, parseFuzzName } from '../../../src/harness/fuzz/names.ts'
import type { FuzzKind } from '../../../src/harness/scenario/fuzz-options.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, type Scenario, Simulation } from '../../../src/index.ts'
import { IS_LONG_SUITE, longTest, sampleCases } from '../../support/long-suite.ts'

const fuzz = (seed: number, etcdVersion: EtcdVersion = '3.4', ...kinds: FuzzKind[]): Scenario =>
  generateFuzzScenario({ etcdVersion, allowQuorumLoss: false, kinds }, `${seed}`)

const workloadOf = ({ steps }: Scenario) =>
  steps.flatMap(({ actions }) => actions).find((action) => action.kind === 'workload')

/** The first run with clients, a spare machine and a trigger. */
function findBusyRun(): Scenario {
  for (let seed = 1; ; seed += 1) {
    const scenario = fuzz(seed, '3.4', 'membership')
    const hasTrigger = scenario.steps.some(({ actions }) => actions[0]?.kind === 'trigger')
    if (hasTrigger) return scenario
  }
}

const BUSY = findBusyRun()

function finish(run: Simulation): Simulation {
  run.runToEnd()
  return run
}

const original = finish(Simulation.start(BUSY))

test.each(sampleCases(ETCD_VERSIONS))(
  'a fuzz run of etcd %s ends as soon as the cluster has recovered',
  (version) => {
    const run = runScenario(fuzz(2, version, 'bootstrap', 'traffic'))
    const [finished] = run.trace.of(new Set(['workload.finished']))
    expect(run.verdict).toMatchObject({ kind: 'passed' })
    expect(run.end.at - (finished?.t ?? 0)).toBeLessThanOrEqual(ms(100))
    expect(run.end.at).toBeLessThan(run.scenario.endsAt)
  },
)

longTest('some runs raise the cluster version while clients and faults are active', () => {
  const upgrades = Array.from({ length: 10 }, (_, seed) => fuzz(seed + 1, '3.6', 'upgrade'))
  const raisesVersion = (scenario: Scenario) => {
    const { trace, verdict } = runScenario(scenario)
    expect(verdict).toMatchObject({ kind: 'passed' })
    return [...trace.of(new Set(['cluster.version-changed']))].length > 0
  }
  expect(upgrades.some(raisesVersion)).toBe(true)
})

if (IS_LONG_SUITE)
  test.each([
    ['every request is answered in time', 'client.failed'],
    ['leadership is transferred', 'raft.became-leader, machine'],
    ['a member moves and another is removed', 'id: update'],
  ])('a run without faults expects that %s, and fails with a slow network', (_, expected) => {
    let seed = 1
    while (!fuzz(seed, '3.4', 'no-faults').expect.some(({ text }) => text.includes(expected)))
      seed += 1
    const scenario = fuzz(seed, '3.4', 'no-faults')
    const at = scenario.steps.find(({ actions }) => actions[0]?.kind === 'workload')?.at ?? 0
    const delay = { kind: 'delay', from: '*', to: '*', byUs: ms(6000) } as const
    const slowed = runScenario({
      ...scenario,
      steps: [...scenario.steps, { at, actions: [delay] }],
    })

    expect(runScenario(scenario).verdict).toMatchObject({ kind: 'passed' })
    expect(
      slowed.expectations.filter(
        ({ holds, expectation }) => !holds && expectation.text.includes(expected),
      ),
    ).toHaveLength(1)
  })

test('generates only the selected kinds of run, and rejects one that the version lacks', () => {
  const kinds = Array.from({ length: 20 }, (_, seed) => {
    const { clients, mix } = workloadOf(fuzz(seed + 1, '3.4', 'bootstrap', 'auth')) ?? {}
    return clients === 0 ? 'bootstrap' : mix?.auth && 'auth'
  })
  expect(new Set(kinds)).toEqual(new Set(['bootstrap', 'auth']))
  expect(() => fuzz(1, '3.4', 'upgrade')).toThrow('no fuzz runs of the kind "upgrade" for etcd 3.4')
})

test('a canary fails, and no known flaw excuses it', () => {
  const run = runScenario(fuzz(1000))
  expect([run.verdict.kind, run.verdict.knownBugs]).toEqual(['expected-failure', undefined])
})

test('generates the same scenario from the same seed, and a different one from another', () => {
  expect(fuzz(1)).toEqual(fuzz(1))
  expect(fuzz(2).steps).not.toEqual(fuzz(1).steps)
})

longTest('a fuzz run saved as a scenario file replays with the same fingerprint', () => {
  const { yaml, files } = serializeScenario(BUSY)
  const saved = parseScenario(yaml, { file: 'fuzz.yaml', read: (file) => files.get(file) })
  expect(finish(Simulation.start(saved)).fingerprint).toBe(original.fingerprint)
})

longTest('a fork in the middle of a workload continues like the original', () => {
  const run = Simulation.start(BUSY)
  run.runUntil(Math.floor(original.now / 2))
  const copies = [run.fork(), run]
  for (const copy of copies) copy.runUntil(original.now)
  expect(copies.map(({ fingerprint }) => fingerprint)).toEqual([
    original.fingerprint,
    original.fingerprint,
  ])
})

longTest('fixed steps in place of workloads and triggers give the same responses', () => {
  const responses = ({ trace }: Simulation) =>
    [...trace.of(new Set(['client.responded']))].map(({ t, event }) => [t, event])
  const fixed = withFixedSteps(BUSY, original)
  expect(workloadOf(fixed)).toBeUndefined()
  expect(responses(original).length).toBeGreaterThan(20)
  expect(responses(finish(Simulation.start(fixed)))).toEqual(responses(original))
})

longTest('a member loses its disk only in runs without other faults', () => {
  const wipes = Array.from({ length: 500 }, (_, seed) =>
    JSON.stringify(fuzz(seed + 1, '3.4', 'bootstrap', 'traffic', 'single-fault').steps),
  ).filter((steps) => steps.includes('"wiped"'))
  expect(wipes).not.toEqual([])
  expect(
    wipes.filter((steps) =>
      /partition|pause|kill|delay|packet-loss/.test(steps.replaceAll('pauseUs', '')),
    ),
  ).toEqual([])
})

test('parses and formats fuzz scenario names, and rejects other names', () => {
  const names = [
    'fuzz:3.4',
    'fuzz:0.4:v2-ttl:bootstrap:allow-quorum-loss',
    'fuzz:3.4:boot',
    'fuzz:2.3',
    'fuzz',
    'new-cluster',
  ]
  expect(
    names.map((name) => parseFuzzName(name)).map((options) => options && formatFuzzName(options)),
  ).toEqual([
    'fuzz:3.4',
    'fuzz:0.4:bootstrap:v2-ttl:allow-quorum-loss',
    undefined,
    undefined,
    undefined,
    undefined,
  ])
})

import { expect, test } from 'vitest'
import { ETCD_VERSIONS, type EtcdVersion } from '../../src/base/version.ts'
import type { FuzzKind } from '../../src/harness/scenario/fuzz-options.ts'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, Simulation, scenario } from '../../src/index.ts'
import { EvenChoices } from '../../src/search/clusters/even-choices.ts'
import { generateScenario } from '../../src/search/clusters/generate.ts'
import { formatFuzzName, parseFuzzName } from '../../src/search/clusters/names.ts'
import { formatDocument } from '../../src/search/document.ts'
import { generateCases } from '../../src/search/generated.ts'
import { longTest, propertyRuns } from '../support/long-suite.ts'
import { listSeeds, parseText } from './subjects.ts'

const generate = (seed: string, etcdVersion: EtcdVersion, ...kinds: FuzzKind[]) =>
  generateScenario({ etcdVersion, kinds }, seed).input

const RUNS = ETCD_VERSIONS.flatMap((version, index) =>
  listSeeds(propertyRuns(8)).map((seed) => [version, `${index + 1}${seed}`] as const),
)

longTest.each(RUNS)(
  'a run of etcd %s with seed %s keeps its fingerprint and verdict when it is saved and loaded',
  (etcdVersion, seed) => {
    const { run, document } = generateCases({ etcdVersion }, seed).run()

    expect(run.verdict).not.toMatchObject({ kind: 'failed' })
    for (const { yaml, files } of [formatDocument(document), serializeScenario(run.scenario)]) {
      const { fingerprint, verdict } = runScenario(parseText(yaml, files))
      expect([fingerprint, verdict.kind]).toEqual([run.fingerprint, run.verdict.kind])
    }
  },
)

test('generates the same scenario from the same seed, and a different one from another', () => {
  expect(generate('1', '3.4')).toEqual(generate('1', '3.4'))
  expect(generate('2', '3.4')).not.toEqual(generate('1', '3.4'))
})

test('generates only the selected kinds of scenario, and rejects one that the version lacks', () => {
  const kinds = listSeeds(20).map((seed) => {
    const { steps = [] } = generate(seed, '3.4', 'bootstrap', 'auth')
    const workload = steps.find((step) => step.workload)?.workload
    return workload ? workload.mix?.auth && 'auth' : steps.at(-1)?.audit && 'bootstrap'
  })

  expect(new Set(kinds)).toEqual(new Set(['bootstrap', 'auth']))
  expect(() => generate('1', '3.4', 'upgrade')).toThrow('of the kind "upgrade" for etcd 3.4')
})

longTest('some upgrades raise the cluster version', () => {
  const raisesVersion = (seed: string) => {
    const { trace } = runScenario(scenario(generate(seed, '3.6', 'upgrade')))
    const changes = [...trace.of(new Set(['cluster.version-changed']))]
    return changes.some(({ event }) => JSON.stringify(event).includes('3.6'))
  }

  expect(listSeeds(20).some(raisesVersion)).toBe(true)
})

longTest.each(listSeeds(21))('the operation of seed %s fails on a slow network', (seed) => {
  const input = generate(seed, '3.4', 'operations')
  const { steps = [] } = input
  const delay = { at: steps[0]?.at ?? '0s', delay: { from: '*', to: '*', by: '6s' } }

  expect(runScenario(scenario(input)).verdict).toMatchObject({ kind: 'passed' })
  expect(runScenario(scenario({ ...input, steps: [delay, ...steps] })).verdict.kind).toBe('failed')
})

longTest('a fork in the middle of a workload continues like the original', () => {
  const { run } = generateCases({ etcdVersion: '3.4', kinds: ['membership'] }, '1').run()
  const simulation = Simulation.start(run.scenario)
  while ((simulation.world.startedWorkloads[0]?.completed ?? 0) < 5 && simulation.now < run.end.at)
    simulation.runUntil(simulation.world.nextEventAt + 1)

  expect(simulation.world.startedWorkloads[0]?.isFinished).toBe(false)
  for (const copy of [simulation.fork(), simulation]) {
    copy.runUntil(run.end.at)
    expect(copy.fingerprint).toBe(run.fingerprint)
  }
})

test('parses and formats fuzz scenario names, and rejects other names', () => {
  const names = [
    'fuzz:3.4',
    'fuzz:0.4:v2-ttl:bootstrap',
    'fuzz:3.4:boot',
    'fuzz:2.3',
    'fuzz',
    'new-cluster',
  ]
  expect(
    names.map((name) => parseFuzzName(name)).map((options) => options && formatFuzzName(options)),
  ).toEqual(['fuzz:3.4', 'fuzz:0.4:bootstrap:v2-ttl', undefined, undefined, undefined, undefined])
})

test.each([1, 7_000_000, 4_294_967_290])(
  'spreads the 100 seeds from %i over the alternatives of two choices by their weights',
  (first) => {
    const counts = new Map<string, number>()
    for (let seed = first; seed < first + 100; seed += 1) {
      const choices = new EvenChoices(String(seed))
      const kind = choices.weighted([
        [7, 'common'],
        [3, 'rare'],
      ])
      const key = kind === 'rare' ? choices.pick([...'abcdefghij']) : kind
      counts.set(key, (counts.get(key) ?? 0) + 1)
    }

    expect(counts.size).toBe(11)
    for (const [key, count] of counts)
      expect(Math.abs(count - (key === 'common' ? 70 : 3))).toBeLessThanOrEqual(2)
  },
)

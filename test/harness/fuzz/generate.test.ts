import { expect, test } from 'vitest'
import { findKnownUpstreamBug } from '../../../src/harness/explore/known-upstream-bugs.ts'
import { generateFuzzScenario } from '../../../src/harness/fuzz/generate.ts'
import { formatFuzzName, parseFuzzName } from '../../../src/harness/fuzz/names.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize.ts'

const OPTIONS = { etcdVersion: '3.4', allowQuorumLoss: false } as const

test.each(['3.4', '0.4'] as const)(
  'sample fuzz runs of etcd %s pass and recover',
  (etcdVersion) => {
    const scenario = generateFuzzScenario({ etcdVersion, allowQuorumLoss: false }, '1')

    // With seed 1066, a snapshot replaces entries that were never committed.
    const verdicts = ['2', '3', '4', '1066'].map((seed) => runScenario(scenario, { seed }).verdict)

    expect(verdicts).toEqual(verdicts.map(() => ({ kind: 'passed' })))
  },
)

test('generates the same scenario from the same seed, and a different one from another', () => {
  const [first, same, other] = [
    generateFuzzScenario(OPTIONS, '1'),
    generateFuzzScenario(OPTIONS, '1'),
    generateFuzzScenario(OPTIONS, '2'),
  ]

  expect(same).toEqual(first)
  expect(other.steps).not.toEqual(first.steps)
  expect(Simulation.start(first, { seed: '2' }).scenario).toEqual(other)
})

test('a fuzz run saved as a scenario file replays with the same fingerprint', () => {
  const original = Simulation.start(generateFuzzScenario(OPTIONS, '3'))
  original.runUntil(original.scenario.endsAt)
  const { yaml, files } = serializeScenario(original.toScenario())

  const read = parseScenario(yaml, { file: 'fuzz.yaml', read: (file) => files.get(file) })
  const again = Simulation.start(read)
  again.runUntil(read.endsAt)

  expect(again.fingerprint).toBe(original.fingerprint)
})

test('fuzz runs of etcd 3.4 use the v2 and v3 APIs, and sometimes add a member', () => {
  const scenarios = Array.from({ length: 40 }, (_, seed) =>
    generateFuzzScenario(OPTIONS, `${seed + 1}`),
  )
  const paths = scenarios.flatMap(({ steps }) =>
    steps.flatMap(({ actions: [action] }) =>
      action?.kind === 'request'
        ? [new URL(action.url).pathname.split('/').slice(1, 3).join('/')]
        : [],
    ),
  )

  expect([...new Set(paths)].sort()).toEqual([
    'v2/keys',
    'v3/cluster',
    'v3/kv',
    'v3/lease',
    'v3/watch',
  ])
  expect(
    scenarios.filter(({ machines }) => machines.some(({ name }) => name === 'guest')),
  ).not.toEqual([])
})

test('parses and formats fuzz scenario names, and rejects other names', () => {
  const names = ['fuzz:3.4', 'fuzz:0.4:allow-quorum-loss', 'fuzz:2.3', 'fuzz', 'new-cluster']

  expect(
    names.map((name) => parseFuzzName(name)).map((options) => options && formatFuzzName(options)),
  ).toEqual(['fuzz:3.4', 'fuzz:0.4:allow-quorum-loss', undefined, undefined, undefined])
})

test('recognizes a known upstream bug of etcd 0.4', () => {
  const run = runScenario(
    generateFuzzScenario({ etcdVersion: '0.4', allowQuorumLoss: false }, '33330'),
    { seed: '33330' },
  )

  expect(run.verdict.kind).toBe('failed')
  expect(findKnownUpstreamBug(run)).toContain('removed')
})

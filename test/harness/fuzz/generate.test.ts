import { expect, test } from 'vitest'
import { flawIn } from '../../../src/harness/explore/known-upstream-bugs.ts'
import { stormOf } from '../../../src/harness/fuzz/generate.ts'
import { readStormWord, stormWord } from '../../../src/harness/fuzz/names.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/write.ts'

const STORMS = { edition: '3.4', isBeyond: false } as const

test.each(['3.4', '0.4'] as const)('a few storms of etcd %s break nothing, and heal', (edition) => {
  const story = stormOf({ edition, isBeyond: false }, '1')

  // In 1066 a snapshot takes the place of entries that were never committed.
  const verdicts = ['2', '3', '4', '1066'].map((seed) => runScenario(story, { seed }).verdict)

  expect(verdicts).toEqual(verdicts.map(() => ({ kind: 'passed' })))
})

test('another seed is another storm, the same seed the same', () => {
  const [one, same, other] = [stormOf(STORMS, '1'), stormOf(STORMS, '1'), stormOf(STORMS, '2')]

  expect(same).toEqual(one)
  expect(other.steps).not.toEqual(one.steps)
  expect(Simulation.start(one, { seed: '2' }).scenario).toEqual(other)
})

test('a storm can be written as a story, which is the same history', () => {
  const storm = Simulation.start(stormOf(STORMS, '3'))
  storm.runUntil(storm.scenario.endsAt)
  const { yaml, files } = serializeScenario(storm.recorded())

  const read = parseScenario(yaml, { file: 'storm.yaml', read: (file) => files.get(file) })
  const again = Simulation.start(read)
  again.runUntil(read.endsAt)

  expect(again.fingerprint).toBe(storm.fingerprint)
})

test('storms of etcd 3.4 have clients of both versions, and now and then a guest', () => {
  const storms = Array.from({ length: 40 }, (_, seed) => stormOf(STORMS, `${seed + 1}`))
  const paths = storms.flatMap(({ steps }) =>
    steps.flatMap(({ does: [does] }) =>
      does?.kind === 'request' ? [new URL(does.url).pathname.split('/').slice(1, 3).join('/')] : [],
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
    storms.filter(({ machines }) => machines.some(({ name }) => name === 'guest')),
  ).not.toEqual([])
})

test('a word names a kind of storm, and nothing else', () => {
  const kinds = ['storm:3.4', 'storm:0.4:beyond', 'storm:2.3', 'storm', 'new-cluster']

  expect(kinds.map((word) => readStormWord(word)).map((wish) => wish && stormWord(wish))).toEqual([
    'storm:3.4',
    'storm:0.4:beyond',
    undefined,
    undefined,
    undefined,
  ])
})

test('a flaw that etcd 0.4 has in reality is known by its name', () => {
  const run = runScenario(stormOf({ edition: '0.4', isBeyond: false }, '33330'), { seed: '33330' })

  expect(run.verdict.kind).toBe('failed')
  expect(flawIn(run)).toContain('removed')
})

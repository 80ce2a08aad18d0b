import { expect, test } from 'vitest'
import { check } from '../../src/frontends/testing/testing.ts'
import { seconds } from '../../src/index.ts'
import { formatDocument } from '../../src/search/document.ts'
import { lastsForever } from '../../src/search/faults/space.ts'
import { generateCases } from '../../src/search/generated.ts'
import type { CaseResult } from '../../src/search/scenario-cases.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'
import { loseInput } from '../support/lost-input.ts'
import { createSubject, findCase, hasFailed, listSeeds, runText } from './subjects.ts'

const IDLE = 'cluster: 3\nduration: 10s\n'
const countPermanent = ({ faults }: CaseResult) => faults.filter(lastsForever).length
const sample = (text: string, faults: object) =>
  listSeeds(12).map((seed) => createSubject(text, { faults }, seed).run())

test('only with the option do some faults never end, and they spare a majority', () => {
  const results = sample(IDLE, { permanent: true })

  expect(results.filter((one) => hasFailed(one) || one.exemptions.length > 0)).toEqual([])
  expect(Math.max(...results.map(countPermanent))).toBeGreaterThan(0)
  expect(Math.max(...sample(IDLE, {}).map(countPermanent))).toBe(0)
  expect(
    Math.max(...sample('cluster: 2\nduration: 10s', { permanent: true }).map(countPermanent)),
  ).toBe(0)
})

test('a generated scenario has faults that never end by default', () => {
  const count = (faults: object) =>
    listSeeds(8)
      .map((seed) => generateCases({ etcdVersion: '3.6', kinds: ['operations'] }, seed, { faults }))
      .reduce((sum, cases) => sum + countPermanent(cases.run()), 0)

  expect(count({})).toBeGreaterThan(0)
  expect(count({ permanent: false })).toBe(0)
})

test.each([
  ['pause: m3', 'passed'],
  ['isolate: leader', 'passed'],
  ['partition: [[m1], [m2]]', 'passed'],
  ['crash: [m2, m3]', 'failed'],
])('an audit after `%s` for ever has %s', (fault, verdict) => {
  const text = `cluster: 3
allow-etcd-failure: true
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, ${fault}, duration: forever }
  - { at: 11s, audit: true }
duration: 25s`

  expect(runText(text).verdict.kind).toBe(verdict)
  expect(runText(text.replace(', duration: forever', '')).verdict.kind).toBe('failed')
})

test('a lasting fault that affects every member leaves none out of the audit', () => {
  const text = (by: string) => `cluster: 3
steps:
  - { at: 10s, slow-disk: { machine: [m1, m2, m3], by: ${by} }, duration: forever }
  - { at: 11s, audit: true }
duration: 20s`

  expect(runText(text('1ms')).verdict.kind).toBe('passed')
  expect(runText(text('3s')).verdict.kind).toBe('failed')
})

test('the option is rejected where it could not act', async () => {
  const faults = { permanent: true }

  await expect(check(3, { faults: { ...faults, kinds: ['kill'] } })).rejects.toThrow(
    'can be permanent',
  )
  await expect(check(3, { faults, everyStep: true })).rejects.toThrow('permanent')
})

test('a run whose lasting faults leave no majority is repeated with faults that end', () => {
  const text = 'cluster: 3\nsteps: [{ at: 9s, crash: m3 }]\nduration: 10s'
  const given = [{ at: '8s', pause: 'm2', duration: 'forever' }]

  const result = createSubject(text).run(0, given)

  expect(result).toMatchObject({
    exemptions: [{ kind: 'waiver', state: 'off' }],
    faults: [{ duration: '20s' }],
    run: { verdict: { kind: 'passed' } },
  })
})

test('a defect that the end of a fault repairs is found only by one that never ends', async () => {
  // No follower campaigns, so the old leader is still in office when a partition heals.
  loseInput({ input: 'election', fromSeconds: 9 })
  const text = 'etcd-version: "0.4"\ncluster: { size: 3, boot-at: [0s, 2s, 4s] }\nduration: 15s\n'
  const faults = { kinds: ['isolate'], after: '10s' } as const

  const failing = findCase(text, { faults: { ...faults, permanent: true } }, hasFailed)
  const { yaml } = await shrinkScenario(failing, { maxTimeUs: seconds(20) })

  expect(sample(text, faults).filter(hasFailed)).toEqual([])
  expect(runText(formatDocument(failing.document).yaml).verdict).toMatchObject({
    reasons: expect.arrayContaining([
      expect.stringMatching(/^These faults never ended: partition/),
    ]),
  })
  expect(yaml).toMatch(/steps:\n {2}- \{ at: \w+, isolate: \w+, duration: until-healed \}\n(?! )/)
  expect(runText(yaml).violations[0]?.invariant).toBe('leader-elected')
})

test('a test with a body passes beside faults that never end', async () => {
  const faults = { permanent: true, kinds: ['pause', 'isolate'] } as const
  const sizes = new Set<number>()

  await check(3, { seed: 1, runs: 8, faults }, async (world) => {
    await world.advance('60s')
    sizes.add(
      world.simulation.world.activeFaults.filter(({ action }) => action.lastsForever).length,
    )
  })

  expect([...sizes].sort()).toEqual([0, 1])
})

// Law: a claim that has a measured value passes with that value as its bound, and fails with 1 µs less.
// Exceptions: a step lies at that time; a `by` that is then met only by the boot passes with a warning.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'

const END_US = 26_000_000
const LOAD = { at: '8s', workload: { for: '6s', clients: 1 }, as: 'load' }
const WRITES = {
  at: '8s',
  put: { key: '/a', value: 'b' },
  repeat: 15,
  every: '400ms',
  as: 'writes',
}

const WAITS = [
  { leader: 'any' },
  { healthy: true },
  { quorum: true },
  { store: { '/a': 'b' }, on: 'm3' },
  { event: { kind: 'raft.became-leader' } },
  { event: { kind: 'raft.became-leader' }, healthy: true },
]

/** Each returns an expectation with the given bound. */
const CLAIMS: readonly ((bound: string) => object)[] = [
  ...WAITS.flatMap((wait) => [
    (by: string) => ({ by, ...wait }),
    (by: string) => ({ by, since: '8s', ...wait }),
  ]),
  (tolerance) => ({ always: { leader: 'any' }, since: '8s', tolerance }),
  (tolerance) => ({ always: { healthy: true }, since: '8s', until: '12.5005s', tolerance }),
  (tolerance) => ({ never: { quorum: false }, since: '8s', tolerance }),
  (max) => ({ at: '26s', response: 'load', 'max-outage': max }),
  (max) => ({ at: '26s', response: 'writes', 'max-outage': max }),
]

const fault = fc
  .record({
    kind: fc.constantFrom('crash', 'pause', 'isolate'),
    targets: fc.constantFrom('leader', 'm1', ['m1', 'm2']),
    atMs: fc.integer({ min: 9000, max: 13_000 }),
    lengthMs: fc.integer({ min: 200, max: 3000 }),
  })
  .map(({ kind, targets, atMs, lengthMs }) => ({
    at: `${atMs}ms`,
    [kind]: targets,
    duration: `${lengthMs}ms`,
    'allow-failure': true,
  }))

const settings = fc.record({
  'etcd-version': fc.constantFrom('0.4', '3.4', '3.6'),
  seed: fc.integer({ min: 1, max: 1000 }),
  faults: fc.array(fault, { minLength: 1, maxLength: 2 }),
})

test('the measured value of a claim is the lowest bound that it meets', () => {
  const seen = new Set<string>()
  fc.assert(
    fc.property(settings, ({ faults, ...fields }) => {
      const steps = [LOAD, WRITES, ...faults]
      const run = (claims: readonly object[]) => {
        const input = { ...fields, cluster: 3, steps, expect: claims, duration: `${END_US}us` }
        return runScenario(scenario(input as ScenarioInput)).expectations
      }
      const first = run(CLAIMS.map((claim) => claim('by' in claim('') ? '26s' : '4s')))
      const measured = CLAIMS.flatMap((claim, index) => {
        const { kind, value = 0 } = first[index]?.measured ?? {}
        const isAtStep = kind === 'by' && value % 1000 === 0
        if (kind === undefined || value < 2 || isAtStep) return []
        seen.add(kind)
        return [claim(`${value}us`), claim(`${value - 1}us`)]
      })

      const results = run(measured).map(({ expectation, holds, idleReason }, index) => [
        expectation.text,
        holds && (index % 2 === 0 || idleReason === undefined),
      ])

      expect(results).toEqual(results.map(([text], index) => [text, index % 2 === 0]))
    }),
    { numRuns: propertyRuns(200) },
  )
  expect([...seen].sort()).toEqual(['by', 'max-outage', 'tolerance'])
}, 600_000)

test('a wait counts from "since" or the last fault, and has no value unless it had to wait', () => {
  const { expectations, measured } = runScenario(
    scenario({
      cluster: 3,
      steps: [{ at: '10s', pause: 'leader', duration: '3s' }],
      expect: [
        { by: '14s', leader: 'any' },
        { by: '14s', since: '9s', leader: 'any' },
        { by: '14s', since: '9s', quorum: true },
        { by: '14s', since: '9s', event: { kind: 'raft.became-leader' }, count: 1 },
      ],
      properties: [{ always: { leader: 'any' }, tolerance: '4s' }],
      duration: '15s',
    }),
  )
  const [wait, , tolerated] = measured

  expect(expectations.map((one) => one.holds && one.measured?.origin)).toEqual([
    10e6,
    9e6,
    undefined,
    undefined,
  ])
  expect(wait?.margin).toBe((14e6 - (wait?.value ?? 0)) / 4e6)
  expect(tolerated?.value).toBeCloseTo((wait?.value ?? 0) - 10e6, -4)
})

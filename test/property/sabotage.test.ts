// The sabotage property: a passing test that is damaged in one way no longer passes silently.
//
// It fails, gets a new warning, or is rejected with an input error that is about the damage.
// The only exception is a
// test that asserts the outcome of the damage. sabotage/ has the tests and the damages.

import fc from 'fast-check'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { hashText } from '../../src/base/hash.ts'
import { ASSERTION_KEYS } from '../../src/harness/scenario/resolve/assertions.ts'
import { DOCUMENTED_STEP_TYPES, STEP_TYPES } from '../../src/harness/scenario/steps/registry.ts'
import { fullTest, IS_FULL_SUITE, propertyRuns } from '../support/long-suite.ts'
import { ALL_TESTS, APPLICATION_TESTS, type CaseResult, runCase } from './sabotage/cases.ts'
import { DAMAGES, FUTILE_FAULTS } from './sabotage/damage.ts'
import { GENERATED } from './sabotage/scenarios.ts'
import type { Route, Subject } from './sabotage/subject.ts'

/** The number of cases of each damage, 2,000 in all. Applications are few, and slow to run. */
const PLAN = [
  ['etcd cannot start', ALL_TESTS, 300],
  ['all members go down early', ALL_TESTS, 300],
  ['a fault is aimed at nothing', ALL_TESTS, 400],
  ['a fault falls after the end', ALL_TESTS, 200],
  ['an expectation is misspelt', ALL_TESTS, 300],
  ['a forbidden event is misspelt', ALL_TESTS, 400],
  ['the application cannot load', APPLICATION_TESTS, 50],
  ['the application cannot connect', APPLICATION_TESTS, 50],
] as const

/** The full suite needs 50 cases of a damage to reach every route. */
const scale = (count: number): number =>
  IS_FULL_SUITE ? Math.max(50, propertyRuns(count)) : count / 50
/** A damage is starved, and its property fails, if it discards more tests than this for each case. */
const MAX_SKIPS_PER_RUN = IS_FULL_SUITE ? 4 : 20
const MAX_ASSERTED_SHARE = 0.1

interface Case {
  readonly damage: string
  readonly subject: Subject
  readonly route: Route
  readonly kind: CaseResult['kind']
}

const cases: Case[] = []

// `check` reports each test that passes.
beforeAll(() => void vi.spyOn(console, 'error').mockReturnValue())
afterAll(() => void vi.restoreAllMocks())

function requireNoticed({ kind, description }: CaseResult): void {
  expect(['failed', 'rejected', 'warned', 'asserted'], description).toContain(kind)
}

test.each(PLAN)('no test passes silently if %s', (damage, tests, count) =>
  fc.assert(
    fc.asyncProperty(tests, fc.gen(), async ([subject, route], generate) => {
      const result = await runCase(DAMAGES[damage], subject, route, generate)
      cases.push({ damage, subject, route, kind: result.kind })
      requireNoticed(result)
    }),
    {
      // With one seed for all damages, they would all get the same tests.
      seed: Number(process.env.ETCDSIM_PROPERTY_SEED) + hashText(damage),
      numRuns: scale(count),
      maxSkipsPerRun: MAX_SKIPS_PER_RUN,
      unbiased: true,
    },
  ),
)

test('every fault can be aimed at nothing', () => {
  const faults = Object.entries(STEP_TYPES).filter(([, type]) => 'isFault' in type && type.isFault)

  expect(faults.map(([name]) => name).filter((name) => !(name in FUTILE_FAULTS))).toEqual([])
})

function countCases(damage: string): Readonly<Record<string, number>> {
  const counts: Record<string, number> = { asserted: 0 }
  for (const { subject, route, kind } of cases.filter((item) => item.damage === damage))
    for (const label of ['cases', kind, route, subject.origin])
      counts[label] = (counts[label] ?? 0) + 1
  return counts
}

fullTest('each damage reached every route, and few tests assert its outcome', () => {
  console.table(Object.fromEntries(PLAN.map(([damage]) => [damage, countCases(damage)])))
  for (const [damage, tests, count] of PLAN) {
    const counts = countCases(damage)
    const labels = tests === ALL_TESTS ? ['run', 'built-in', 'documented', 'generated'] : []

    expect(Object.keys(counts), damage).toEqual(
      expect.arrayContaining(['simulate', 'check', ...labels]),
    )
    expect(counts.asserted, damage).toBeLessThan(scale(count) * MAX_ASSERTED_SHARE)
  }
})

function usesKey({ scenario: { steps = [], expect = [] } }: Subject, key: string): boolean {
  return [...steps, ...expect].some((item) => key in Object(item.never ?? item.always ?? item))
}

// A random sample may miss a step type or an assertion, so each of them gets a case of its own.
test.each([...new Set([...DOCUMENTED_STEP_TYPES, ...ASSERTION_KEYS])])(
  'a generated test with %s passes, but not once it is damaged',
  (key) =>
    fc.assert(
      fc.asyncProperty(
        GENERATED.filter((subject) => usesKey(subject, key)),
        fc.constantFrom(...Object.values(DAMAGES)),
        fc.gen(),
        async (subject, damage, generate) =>
          requireNoticed(await runCase(damage, subject, 'run', generate)),
      ),
      { numRuns: 1, maxSkipsPerRun: 500, unbiased: true },
    ),
)

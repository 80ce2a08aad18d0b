import { expect, test } from 'vitest'
import { propertyRuns } from '../support/long-suite.ts'
import { checkCaptions, GENERATORS } from './captions.ts'

test.each([
  ['fuzz', 24],
  ['sandbox', 10],
  ['lesson', 12],
] as const)(
  'every fault of a generated %s run has a caption',
  (kind, runs) => {
    const seeds = Array.from({ length: Math.max(2, propertyRuns(runs)) }, (_, index) => index + 1)
    const results = seeds.map((seed) => ({ seed, ...checkCaptions(GENERATORS[kind](seed)) }))

    expect(results.filter(({ omitted }) => omitted.length > 0)).toEqual([])
    expect(results.reduce((sum, { faults }) => sum + faults, 0)).toBeGreaterThan(seeds.length)
  },
  600_000,
)

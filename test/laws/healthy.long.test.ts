import { expect, test } from 'vitest'
import { propertyRuns } from '../support/long-suite.ts'
import { checkHealthy } from './healthy.ts'

const SEEDS = Array.from({ length: propertyRuns(200) }, (_, index) => index + 1)

test.each(['0.4', '3.4', '3.6'] as const)(
  'on %s, healthy says whether a write and a read through each member succeed',
  (version) => {
    const results = SEEDS.map((seed) => checkHealthy(seed, version))
    const disagreements = results.flatMap(({ disagreement }) => disagreement ?? [])

    expect(disagreements.filter(({ exception }) => exception === undefined)).toEqual([])
    expect(results.filter(({ wasHealthy }) => wasHealthy).length).toBeGreaterThan(
      0.8 * SEEDS.length,
    )
  },
  600_000,
)

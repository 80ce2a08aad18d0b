import { faults } from 'etcdsim/fast-check'
import { simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { watchKey, watchKeyWithoutIndex } from '../src/watch.ts'
import { watchersConverge } from './property.ts'

const underFaults = (implementation: typeof watchKey) =>
  fc.asyncProperty(
    faults(3, { kinds: ['delay', 'partition-oneway', 'partition', 'crash'] }),
    fc.nat(),
    (faults, seed) => simulate(3, { seed, faults }, watchersConverge(implementation)),
  )

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, numRuns: 50 }

test('ends with the latest value on every machine', () => fc.assert(underFaults(watchKey), options))

test('misses a change without waitIndex', async () => {
  const { errorInstance } = await fc.check(underFaults(watchKeyWithoutIndex), options)

  expect(String(errorInstance)).toContain('stale watcher')
})

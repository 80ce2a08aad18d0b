import { faults } from 'etcdsim/fast-check'
import { simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { sell, sellUnchecked } from '../src/inventory.ts'
import { noSaleIsLost } from './property.ts'

const underFaults = (implementation: typeof sell) =>
  fc.asyncProperty(faults(3, { kinds: ['pause'] }), fc.nat(), (faults, seed) =>
    simulate(3, { seed, faults }, noSaleIsLost(implementation)),
  )

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, numRuns: 50 }

test('never loses a sale', () => fc.assert(underFaults(sell), options))

test('loses a sale when it relies on the lock alone', async () => {
  const { errorInstance } = await fc.check(underFaults(sellUnchecked), options)

  expect(String(errorInstance)).toContain('lost update')
})

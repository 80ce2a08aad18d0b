import { faults } from 'etcdsim/fast-check'
import { simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { campaign, campaignWithoutDeadline } from '../src/election.ts'
import { atMostOneLeader } from './property.ts'

const underFaults = (implementation: typeof campaign) =>
  fc.asyncProperty(
    faults(3, { kinds: ['delay', 'partition-oneway', 'partition', 'crash'] }),
    fc.nat(),
    (faults, seed) => simulate(3, { seed, faults }, atMostOneLeader(implementation)),
  )

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, numRuns: 50 }

test('never has two leaders', () => fc.assert(underFaults(campaign), options))

test('has two leaders without a local deadline', async () => {
  const { errorInstance } = await fc.check(underFaults(campaignWithoutDeadline), options)

  expect(String(errorInstance)).toContain('two leaders')
})

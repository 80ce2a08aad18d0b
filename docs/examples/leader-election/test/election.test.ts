import { check } from 'etcdsim/testing'
import { expect, test } from 'vitest'
import { campaign, campaignWithoutDeadline } from '../src/election.ts'
import { atMostOneLeader, CLUSTER } from './property.ts'

// No election survives a pause of its leader; that takes fencing, as in ../distributed-lock.
const kinds = ['delay', 'drop-response', 'partition-oneway', 'isolate', 'crash'] as const
// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, runs: 20, faults: { kinds } } as const

test('never has two leaders', () => check(CLUSTER, options, atMostOneLeader(campaign)))

test('has two leaders without a local deadline', async () => {
  const result = check(CLUSTER, { ...options, runs: 100 }, atMostOneLeader(campaignWithoutDeadline))

  await expect(result).rejects.toThrow('two leaders')
})

import { check } from 'etcdsim/testing'
import { expect, test } from 'vitest'
import { campaign, campaignWithoutDeadline } from '../src/election.ts'
import { atMostOneLeader } from './property.ts'

// No election survives a pause of its leader; that takes fencing, as in ../distributed-lock.
const kinds = ['delay', 'drop-response', 'partition-oneway', 'isolate', 'crash'] as const
// Remove the fixed seed to try different faults on every run.
const options = { etcdVersion: '3.4', seed: 1, runs: 20, faults: { kinds } } as const

test('never has two leaders', () => check(3, options, atMostOneLeader(campaign)))

test('has two leaders without a local deadline', async () => {
  const result = check(3, { ...options, runs: 100 }, atMostOneLeader(campaignWithoutDeadline))

  await expect(result).rejects.toThrow('two leaders')
})

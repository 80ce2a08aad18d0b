import { check } from 'etcdsim/testing'
import { expect, test } from 'vitest'
import { CANDIDATES, oneLeaderRemains, watchSkipsNothing } from './property.ts'

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, runs: 200 }

test('the documented election loop ends with two leaders', async () => {
  const result = check(3, { ...options, hosts: CANDIDATES }, oneLeaderRemains('documented'))

  await expect(result).rejects.toThrow('two leaders')
})

test('a loop that ignores failed campaigns does not', () =>
  check(3, { ...options, hosts: CANDIDATES, runs: 15 }, oneLeaderRemains('guarded')))

test('a watcher skips events when it is disconnected twice', async () => {
  const result = check(3, { ...options, hosts: ['watcher'] }, watchSkipsNothing)

  await expect(result).rejects.toThrow('skipped event')
})

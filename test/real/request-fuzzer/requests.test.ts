import { expect, test } from 'vitest'
import { ETCD_34, RELEASES } from '../releases.ts'
import { searchRequests } from './search.ts'

const OPTIONS = { seed: 'ci', requests: 2000, ip: '127.78.1.1', maxDifferences: 1 }
/** Shrinking a difference takes far longer than the search. */
const TIMEOUT_MS = 600_000

test.for(RELEASES)(
  'a served member responds to random requests like etcd $release',
  { timeout: TIMEOUT_MS },
  async (release) => {
    expect((await searchRequests(release, OPTIONS)).differences).toEqual([])
  },
)

test('an injected bug is found and shrunk', { timeout: TIMEOUT_MS }, async () => {
  const { differences } = await searchRequests(ETCD_34, {
    ...OPTIONS,
    // This sequence compacts early.
    seed: 'bug241',
    requests: 30,
    sequenceLength: 30,
    bugs: ['compaction-drops-latest'],
  })

  expect(differences).toHaveLength(1)
  expect(differences[0]?.requests).toContainEqual(
    expect.objectContaining({ method: 'etcdserverpb.KV/Compact' }),
  )
  expect(differences[0]?.requests.length).toBeLessThan(10)
})

import { expect, test } from 'vitest'
import { RELEASES } from '../releases.ts'
import { searchRequests } from './search.ts'

const OPTIONS = { seed: 'ci', requests: 2000, ip: '127.78.1.1', maxDifferences: 1 }
/** Shrinking a difference takes far longer than the search. */
const TIMEOUT_MS = 600_000

test.for(RELEASES)(
  'a served member answers random requests like etcd $release',
  { timeout: TIMEOUT_MS },
  async (release) => {
    expect((await searchRequests(release, OPTIONS)).differences).toEqual([])
  },
)

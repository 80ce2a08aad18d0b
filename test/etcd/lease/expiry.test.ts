import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

const GRANT = {
  url: 'http://10.10.10.1:2379/v3/lease/grant',
  method: 'POST',
  body: '{"ID":1,"TTL":2}',
} as const

test('a lease expires on time if it has the ID of one that was revoked in the same batch', () => {
  const { failures } = runScenario(
    scenario({
      cluster: 1,
      steps: [
        { at: '5s', curl: GRANT },
        // The revocation and the second grant both wait for the fsync of this write.
        { at: '6.9s', 'slow-disk': { machine: 'm1', by: '650ms', file: 'wal' }, duration: '50ms' },
        { at: '6.9s', put: { key: 'a' } },
        { at: '7s', when: { kind: 'lease.expired' }, curl: GRANT },
      ],
      expect: [{ by: '10.1s', event: { kind: 'lease.expired' }, count: 2 }],
      duration: '12s',
    }),
  )

  expect(failures).toEqual([])
})

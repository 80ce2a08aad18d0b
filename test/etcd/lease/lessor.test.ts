import { expect, test } from 'vitest'
import {
  attachKey,
  createLessor,
  grantLease,
  leasesByExpiry,
  promoteLessor,
  remainingTtlSeconds,
  revokeLease,
} from '../../../src/etcd/lease/lessor.ts'

const SECOND_US = 1_000_000
const times = { minTtlSeconds: 2, nowUs: 0 }

test('a key is attached only to the lease of its last put', () => {
  const leases = createLessor()
  for (const id of ['1', '2']) grantLease(leases, { id, ttlSeconds: 10 }, times)
  for (const [key, id] of [
    ['b', '1'],
    ['a', '1'],
    ['c', '1'],
    ['c', '2'],
    ['b', '0'],
  ] as const) {
    attachKey(leases, key, id)
  }

  expect(revokeLease(leases, '1')).toEqual(['a'])
  expect(revokeLease(leases, '1')).toBeUndefined()
  expect(revokeLease(leases, '2')).toEqual(['c'])
})

test('a new leader gives every lease its full TTL plus an election timeout', () => {
  const leases = createLessor()
  grantLease(leases, { id: '1', ttlSeconds: 1 }, times)
  const [lease] = leasesByExpiry(leases)

  promoteLessor(leases, 50 * SECOND_US, { extraUs: SECOND_US, isRenewed: true })

  expect(lease?.expiryUs).toBe(53 * SECOND_US)
  expect(lease && remainingTtlSeconds(lease, 50 * SECOND_US + 1)).toBe(2)
})

test('a new leader spreads many leases to at most 750 expirations per second', () => {
  const leases = createLessor()
  for (let id = 1; id <= 3000; id += 1) grantLease(leases, { id: `${id}`, ttlSeconds: 10 }, times)

  promoteLessor(leases, 0, { extraUs: 0, isRenewed: true })

  const perSecond = new Map<number, number>()
  for (const { expiryUs } of leasesByExpiry(leases)) {
    const second = Math.floor(expiryUs / SECOND_US)
    perSecond.set(second, (perSecond.get(second) ?? 0) + 1)
  }
  expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(750)
})

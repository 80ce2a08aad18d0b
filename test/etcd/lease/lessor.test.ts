import { expect, test } from 'vitest'
import {
  attachKey,
  beginCounting,
  byTimeLeft,
  createLeases,
  grantLease,
  revokeLease,
  secondsLeft,
} from '../../../src/etcd/lease/lessor.ts'

const SECOND_US = 1_000_000
const times = { leastSeconds: 2, nowUs: 0 }

test('a key hangs on the lease of its last put alone', () => {
  const leases = createLeases()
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

test('a new leader gives every lease its whole lifetime, and an election timeout more', () => {
  const leases = createLeases()
  grantLease(leases, { id: '1', ttlSeconds: 1 }, times)
  const [lease] = byTimeLeft(leases)

  beginCounting(leases, 50 * SECOND_US, { extraUs: SECOND_US, isRenewed: true })

  expect(lease?.endsUs).toBe(53 * SECOND_US)
  expect(lease && secondsLeft(lease, 50 * SECOND_US + 1)).toBe(2)
})

test('of many leases at most 750 end within a second of a new leader', () => {
  const leases = createLeases()
  for (let id = 1; id <= 3000; id += 1) grantLease(leases, { id: `${id}`, ttlSeconds: 10 }, times)

  beginCounting(leases, 0, { extraUs: 0, isRenewed: true })

  const perSecond = new Map<number, number>()
  for (const { endsUs } of byTimeLeft(leases)) {
    const second = Math.floor(endsUs / SECOND_US)
    perSecond.set(second, (perSecond.get(second) ?? 0) + 1)
  }
  expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(750)
})

import { createMemberInvariant } from './per-member.ts'

/** A lease's TTL and the time of its last renewal, on the machine's monotonic clock. */
interface LeaseTtl {
  readonly ttlSeconds: number
  readonly sinceUs: number
}

const SECOND_US = 1_000_000

/**
 * A lease lasts its full TTL after its last renewal, and again after a new leader promotes its
 * lessor. A lease restored from a snapshot is checked from its next renewal.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Renew, Promote and findExpiredLeases.
 */
export const leaseNeverEarly = createMemberInvariant({
  name: 'lease-never-early',
  description: 'A lease never expires before its TTL has elapsed since its last renewal.',
  kinds: ['lease.renewed', 'lease.expired', 'kv.changed'],
  unit: 'expirations',
  isCounted: (event) => event.kind === 'lease.expired',
  create: () => ({ leases: new Map<string, LeaseTtl>() }),
  clone: ({ leases }) => ({ leases: new Map(leases) }),
  check({ leases }, { event, seq }) {
    if (event.kind === 'lease.renewed') {
      const { lease, ttlSeconds, clockUs: sinceUs } = event
      if (lease !== null) leases.set(lease, { ttlSeconds, sinceUs })
      else for (const [id, ttl] of leases) leases.set(id, { ...ttl, sinceUs })
    } else if (event.kind === 'kv.changed' && event.revokedLease !== null)
      leases.delete(event.revokedLease)
    if (event.kind !== 'lease.expired') return undefined
    const ttl = leases.get(event.lease)
    if (ttl === undefined) return undefined
    const { ttlSeconds, sinceUs } = ttl
    const leftUs = sinceUs + ttlSeconds * SECOND_US - event.clockUs
    if (leftUs <= 0) return undefined
    return {
      text: `a lease with a TTL of ${ttlSeconds} s expired ${leftUs} us early`,
      data: {},
      causes: [seq],
    }
  },
})

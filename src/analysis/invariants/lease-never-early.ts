import { ofMembers } from './per-member.ts'

/** The time of one lease, as it must last at least: monotonic clock of the machine. */
interface Lifetime {
  readonly ttlSeconds: number
  readonly sinceUs: number
}

const SECOND_US = 1_000_000

/**
 * A lease lasts its whole time from its last renewal on, and again from the moment on at which another member begins to
 * count.
 *
 * A lease that came with a snapshot is judged from its next renewal on.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Renew, Promote and findExpiredLeases.
 */
export const leaseNeverEarly = ofMembers({
  name: 'lease-never-early',
  claim: 'No lease ends before its time, counted from its last renewal.',
  kinds: ['lease.renewed', 'lease.expired', 'kv.changed'],
  create: () => ({ lifetimes: new Map<string, Lifetime>() }),
  clone: ({ lifetimes }) => ({ lifetimes: new Map(lifetimes) }),
  judge({ lifetimes }, { event, seq }) {
    if (event.kind === 'lease.renewed') {
      const { lease, ttlSeconds, clockUs: sinceUs } = event
      if (lease !== null) lifetimes.set(lease, { ttlSeconds, sinceUs })
      else for (const [id, one] of lifetimes) lifetimes.set(id, { ...one, sinceUs })
    } else if (event.kind === 'kv.changed' && event.ends !== null) lifetimes.delete(event.ends)
    if (event.kind !== 'lease.expired') return undefined
    const lifetime = lifetimes.get(event.lease)
    if (lifetime === undefined) return undefined
    const { ttlSeconds, sinceUs } = lifetime
    const leftUs = sinceUs + ttlSeconds * SECOND_US - event.clockUs
    if (leftUs <= 0) return undefined
    return {
      text: `a lease of ${ttlSeconds} s ends ${leftUs} us before its time`,
      data: {},
      causes: [seq],
    }
  },
})

import { createMemberInvariant } from './per-member.ts'

/**
 * Revoking a lease deletes all keys attached to it in one revision.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Revoke.
 */
export const leaseRevokeAtomic = createMemberInvariant({
  name: 'lease-revoke-atomic',
  description: 'Revoking a lease deletes all its attached keys in one revision.',
  kinds: ['kv.changed'],
  unit: 'revocations',
  isCounted: (event) => event.kind === 'kv.changed' && event.revokedLease !== null,
  create: () => ({ last: 0, leases: new Map<string, string>() }),
  clone: ({ last, leases }) => ({ last, leases: new Map(leases) }),
  check(member, { event, seq }) {
    if (event.kind !== 'kv.changed') return undefined
    const { leases, last } = member
    // Revisions skipped by a snapshot may have deleted keys.
    if (event.revision > last + 1) leases.clear()
    member.last = event.revision
    for (const { key, lease, isDelete } of event.changes) {
      if (isDelete || lease === '0') leases.delete(key)
      else leases.set(key, lease)
    }
    if (event.revokedLease === null) return undefined
    const left = [...leases].filter(([, lease]) => lease === event.revokedLease).map(([key]) => key)
    if (left.length === 0) return undefined
    for (const key of left) leases.delete(key)
    return {
      text: `key ${left[0]} still exists after its lease was revoked`,
      data: { keys: left },
      causes: [seq],
    }
  },
})

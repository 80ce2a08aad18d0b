import { ofMembers } from './per-member.ts'

/**
 * With a lease go all keys that hang on it, in one revision.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Revoke.
 */
export const leaseKeysTogether = ofMembers({
  name: 'lease-revoke-atomic',
  claim: 'All keys of a lease go with it, in one revision.',
  kinds: ['kv.changed'],
  create: () => ({ last: 0, leases: new Map<string, string>() }),
  clone: ({ last, leases }) => ({ last, leases: new Map(leases) }),
  judge(member, { event, seq }) {
    if (event.kind !== 'kv.changed') return undefined
    const { leases, last } = member
    // What a snapshot has skipped may have deleted keys.
    if (event.revision > last + 1) leases.clear()
    member.last = event.revision
    for (const { key, lease, isDelete } of event.changes) {
      if (isDelete || lease === '0') leases.delete(key)
      else leases.set(key, lease)
    }
    if (event.ends === null) return undefined
    const left = [...leases].filter(([, lease]) => lease === event.ends).map(([key]) => key)
    if (left.length === 0) return undefined
    for (const key of left) leases.delete(key)
    return {
      text: `the key ${left[0]} stays when its lease ends`,
      data: { keys: left },
      causes: [seq],
    }
  },
})

import { createMemberInvariant } from './per-member.ts'

/**
 * Within one process, the revision increases with every change to the v3 store. A snapshot can skip
 * ahead.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, End.
 */
export const revisionsIncrease = createMemberInvariant({
  name: 'revisions-increase',
  description: 'The v3 store revision increases with every change.',
  kinds: ['kv.changed'],
  unit: 'revisions',
  isCounted: (event) => event.kind === 'kv.changed' && event.changes.length > 0,
  create: () => ({ last: 0, seq: 0 }),
  clone: (member) => ({ ...member }),
  check(member, { event, seq }) {
    if (event.kind !== 'kv.changed' || event.changes.length === 0) return undefined
    const { last, seq: before } = member
    Object.assign(member, { last: event.revision, seq })
    if (event.revision > last) return undefined
    return {
      text: `the revision did not increase: ${event.revision} followed ${last}`,
      data: { revision: event.revision },
      causes: [before, seq],
    }
  },
})

import { ofMembers } from './per-member.ts'

/**
 * Each change of version 3's keys has a higher revision than the one before, within one process. A snapshot may jump
 * ahead.
 *
 * Source: etcd v3.4.23, mvcc/kvstore_txn.go, End.
 */
export const revisionsIncrease = ofMembers({
  name: 'revisions-increase',
  claim: 'Every change of keys of version 3 has a higher revision than the one before.',
  kinds: ['kv.changed'],
  create: () => ({ last: 0, seq: 0 }),
  clone: (member) => ({ ...member }),
  judge(member, { event, seq }) {
    if (event.kind !== 'kv.changed' || event.changes.length === 0) return undefined
    const { last, seq: before } = member
    Object.assign(member, { last: event.revision, seq })
    if (event.revision > last) return undefined
    return {
      text: `revision ${event.revision} came after ${last}`,
      data: { revision: event.revision },
      causes: [before, seq],
    }
  },
})

import { agreementOn } from './agreement.ts'

/**
 * Members of one lineage agree about who belongs to the cluster after the same entry.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applyConfChange: it depends on nothing but the log.
 */
export const membershipAgrees = agreementOn({
  name: 'membership-agrees',
  claim: 'Members that have applied the same change agree about who belongs to the cluster.',
  kind: 'membership.applied',
  read: (event) => {
    if (event.kind !== 'membership.applied') return undefined
    return { clusterId: event.clusterId, index: event.index, value: event.members }
  },
  tell: (machines, index) =>
    `${machines} have applied the change at index ${index}, but know different members.`,
})

import { createAgreementInvariant } from './agreement.ts'

/**
 * Members of a cluster have the same member list after applying the same entry.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applyConfChange: it depends only on the log.
 */
export const membershipAgrees = createAgreementInvariant({
  name: 'membership-agrees',
  label: 'member lists disagree',
  description: 'Members that have applied the same configuration change have the same member list.',
  notOn: { '0.4': 'the members are keys, which `state-machine-safety` compares' },
  unit: 'member list comparisons',
  kind: 'membership.applied',
  read: (event) => {
    if (event.kind !== 'membership.applied' || event.membersDigest === null) return undefined
    return { clusterId: event.clusterId, index: event.index, value: event.membersDigest }
  },
  formatMessage: (machines, index) =>
    `${machines} applied the configuration change at index ${index}, but their member lists differ.`,
})

import { agreementOn } from './agreement.ts'

/**
 * Members of one lineage that have applied the same index have the same key space.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * State Machine Safety.
 */
export const appliedStateAgrees = agreementOn({
  name: 'state-machine-safety',
  claim: 'Members that have applied the same index have the same key space.',
  kind: 'raft.applied',
  read: (event) => {
    if (event.kind !== 'raft.applied' || event.clusterId === '') return undefined
    return { clusterId: event.clusterId, index: event.index, value: event.store }
  },
  tell: (machines, index) =>
    `${machines} have applied index ${index}, but their key spaces differ.`,
})

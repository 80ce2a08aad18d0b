import { createAgreementInvariant } from './agreement.ts'

/**
 * Members of a cluster that have applied the same index have identical stores.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * State Machine Safety.
 */
export const stateMachineSafety = createAgreementInvariant({
  name: 'state-machine-safety',
  label: 'members applied different entries',
  description: 'Members that have applied the same log index have the same state machine contents.',
  unit: 'state comparisons',
  kind: 'raft.applied',
  read: (event) => {
    if (event.kind !== 'raft.applied' || event.clusterId === '') return undefined
    // A member whose database is ahead is compared once it has reached that index.
    if (event.store === null) return undefined
    return { clusterId: event.clusterId, index: event.index, value: event.store }
  },
  formatMessage: (machines, index) =>
    `${machines} applied index ${index}, but their stores differ.`,
})

// The invariants that both implementations of Raft must satisfy. goraft.ts checks them on etcd 0.4,
// and v3/raft.ts on etcd 3.x.

export const RAFT_RULES = {
  'raft-quorum': {
    label: 'a decision without a quorum',
    description: 'A leader is elected, commits and reads only with a majority of the voters.',
    unit: 'decisions',
  },
  'raft-promises-kept': {
    label: 'a wrong vote or lost state',
    description:
      'A member votes once per term, for an up-to-date log, and remembers what it acknowledged and what its database committed.',
    unit: 'votes and restarts',
  },
} as const

export type RaftRuleName = keyof typeof RAFT_RULES

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/**
 * Source: Raft thesis, section 4.1: majorities of two neighbouring configurations share a member, others may not;
 * etcd v3.4.23, raft/raft.go, stepLeader, pendingConfIndex.
 */
export const TWO_CHANGES_AT_ONCE: InjectedBug = {
  name: 'two-changes-at-once',
  replaces: 'raft.validateConfChange',
  plant: (rules) => ({
    ...rules,
    raft: {
      ...rules.raft,
      validateConfChange: (proposal) =>
        rules.raft.validateConfChange({ ...proposal, pendingIndex: 0 }),
    },
  }),
  story:
    'A leader takes a second change of the members before the first is applied. Who has heard of ' +
    'neither goes on with the old majority, and nobody is in both.',
  fuzzExemption: 'storms change one voter at a time, and majorities before and after such a change meet',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/**
 * Source: Raft thesis, section 4.1 (majorities are guaranteed to overlap only if the configurations
 * differ by one voter); etcd v3.4.23, raft/raft.go, stepLeader, pendingConfIndex.
 */
export const TWO_CHANGES_AT_ONCE: InjectedBug = {
  name: 'two-changes-at-once',
  replaces: 'raft.validateConfChange',
  inject: (hooks) => ({
    ...hooks,
    raft: {
      ...hooks.raft,
      validateConfChange: (proposal) =>
        hooks.raft.validateConfChange({ ...proposal, pendingIndex: 0 }),
    },
  }),
  description:
    'A leader accepts a second membership change before the first is applied. The old and new ' +
    'configurations can then form disjoint majorities.',
}

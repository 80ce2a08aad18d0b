import type { InjectedBug } from '../runtime/bug-hooks.ts'

/**
 * Source: Raft paper, section 5.2; etcd pull request 11640 (wrong voter count after a membership
 * change).
 */
export const HALF_IS_A_MAJORITY: InjectedBug = {
  name: 'half-is-a-majority',
  replaces: 'raft.majority',
  inject: (hooks) => ({
    ...hooks,
    raft: { ...hooks.raft, majority: (voters) => Math.max(1, voters >> 1) },
  }),
  description:
    'The quorum is half of the voters instead of a majority, so both sides of a partition can ' +
    'elect a leader and commit entries.',
}

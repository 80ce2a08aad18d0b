import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, section 5.2: what a wrong count after a change of members comes to (etcd pull request 11640). */
export const HALF_IS_A_MAJORITY: InjectedBug = {
  name: 'half-is-a-majority',
  replaces: 'raft.majority',
  plant: (rules) => ({
    ...rules,
    raft: { ...rules.raft, majority: (voters) => Math.max(1, voters >> 1) },
  }),
  story: 'Half of the members decide. Two halves that do not see each other both do.',
}

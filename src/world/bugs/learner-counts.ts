import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 11640; Raft thesis, section 4.2.1. */
export const LEARNER_COUNTS: InjectedBug = {
  name: 'learner-counts',
  replaces: 'member.learnersVote',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, learnersVote: true },
  }),
  description:
    'A learner counts toward the quorum. If it never starts, the failure of one voter is enough ' +
    'to lose quorum.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 11640; Raft thesis, section 4.2.1. */
export const LEARNER_COUNTS: InjectedBug = {
  name: 'learner-counts',
  replaces: 'member.learnersVote',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, learnersVote: true },
  }),
  story:
    'A learner counts for the quorum before it knows anything. With one that never comes, ' +
    'the loss of one member is one too many.',
}

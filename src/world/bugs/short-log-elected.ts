import type { VoteRequest } from '../../etcd/raft/bug-hooks.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, section 5.4.1. */
export const SHORT_LOG_ELECTED: InjectedBug = {
  name: 'short-log-elected',
  replaces: 'raft.grantsVote',
  plant: (rules) => ({
    ...rules,
    raft: { ...rules.raft, grantsVote: grantsToAnybody },
  }),
  story:
    'A voter does not compare logs. A candidate without the last committed entries can win, ' +
    'and drops them everywhere.',
}

const grantsToAnybody = ({ from, ownVote, leader, isFuturePreVote }: VoteRequest): boolean =>
  ownVote === from || (ownVote === 0 && leader === 0) || isFuturePreVote

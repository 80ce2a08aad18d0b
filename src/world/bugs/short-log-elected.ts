import type { VoteRequest } from '../../etcd/raft/bug-hooks.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, section 5.4.1. */
export const SHORT_LOG_ELECTED: InjectedBug = {
  name: 'short-log-elected',
  replaces: 'raft.grantsVote',
  inject: (hooks) => ({
    ...hooks,
    raft: { ...hooks.raft, grantsVote: grantsWithoutLogCheck },
  }),
  description:
    'Voters do not check that the log of a candidate is up to date. A candidate that lacks ' +
    'committed entries can win and overwrite them on every member.',
}

const grantsWithoutLogCheck = ({ from, ownVote, leader, isFuturePreVote }: VoteRequest): boolean =>
  ownVote === from || (ownVote === 0 && leader === 0) || isFuturePreVote

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: hashicorp/raft issue 661: term and vote are stored by two writes. */
export const TORN_VOTE_RECORD: InjectedBug = {
  name: 'torn-vote-record',
  replaces: 'member.mustSync',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, mustSync: ({ hasEntries }) => hasEntries },
  }),
  description:
    'The term and vote are synced to disk only together with log entries. A member that is ' +
    'killed before the next sync can vote twice in one term.',
}

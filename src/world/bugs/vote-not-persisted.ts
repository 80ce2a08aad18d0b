import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, figure 2; nodedb issue 161. */
export const VOTE_NOT_PERSISTED: InjectedBug = {
  name: 'vote-not-persisted',
  replaces: 'member.restoreHardState',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, restoreHardState: (kept) => ({ ...kept, vote: 0 }) },
  }),
  description:
    'A restarted member forgets its vote. It can vote again in the same term, and the term then ' +
    'has two leaders.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, figure 2; nodedb issue 161. */
export const VOTE_NOT_PERSISTED: InjectedBug = {
  name: 'vote-not-persisted',
  replaces: 'member.recalls',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, recalls: (kept) => ({ ...kept, vote: 0 }) },
  }),
  story:
    'A member that starts again has forgotten whom it voted for. It votes once more in the ' +
    'same term, and the term has two leaders.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: PySyncObj pull request 202. */
export const TERM_RESET_ON_RESTART: InjectedBug = {
  name: 'term-reset-on-restart',
  replaces: 'member.recalls',
  plant: (rules) => ({
    ...rules,
    member: {
      ...rules.member,
      recalls: ({ commit }, lastTerm) => ({ term: lastTerm, vote: 0, commit }),
    },
  }),
  story:
    'A member that starts again takes the term of its last entry for its own. Terms are used ' +
    'a second time, by another leader.',
}

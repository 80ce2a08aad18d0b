import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: PySyncObj pull request 202. */
export const TERM_RESET_ON_RESTART: InjectedBug = {
  name: 'term-reset-on-restart',
  replaces: 'member.restoreHardState',
  inject: (hooks) => ({
    ...hooks,
    member: {
      ...hooks.member,
      restoreHardState: ({ commit }, lastTerm) => ({ term: lastTerm, vote: 0, commit }),
    },
  }),
  description:
    'A restarted member resets its term to the term of its last log entry. A term can then be ' +
    'reused by a second leader.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issues 8243 and 8501. */
export const OLD_TERMS_UNANSWERED: InjectedBug = {
  name: 'stale-term-ignored',
  replaces: 'raft.answersOldTerms',
  plant: (rules) => ({
    ...rules,
    raft: { ...rules.raft, answersOldTerms: false },
  }),
  story:
    'Messages of an earlier term are dropped without an answer. A member that comes back with ' +
    'a higher term is never heard, and hears nobody.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issues 8243 and 8501. */
export const STALE_TERM_IGNORED: InjectedBug = {
  name: 'stale-term-ignored',
  replaces: 'raft.respondsToStaleTerms',
  inject: (hooks) => ({
    ...hooks,
    raft: { ...hooks.raft, respondsToStaleTerms: false },
  }),
  description:
    'Messages with a stale term are dropped without a response. The leader never learns the ' +
    'higher term of a returning member, which therefore cannot rejoin.',
}

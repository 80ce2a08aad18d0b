import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft thesis, section 6.4: a leader that serves a read locally may have been deposed. */
export const READ_WITHOUT_INDEX: InjectedBug = {
  name: 'read-without-index',
  replaces: 'member.usesReadIndex',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, usesReadIndex: false },
  }),
  description:
    'A member serves linearizable v3 reads from its local state without a ReadIndex request, so ' +
    'it can return stale data.',
}

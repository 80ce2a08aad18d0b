import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 14685. */
export const ENTRY_APPLIED_TWICE: InjectedBug = {
  name: 'entry-applied-twice',
  replaces: 'member.appliesAgain',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, appliesAgain: (index, lastBefore) => index === lastBefore },
  }),
  description:
    'The applied index is persisted after the data it covers. A member that restarts applies ' +
    'its last entry a second time.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 13766 and the postmortem of 3.5. */
export const APPLIED_INDEX_AHEAD: InjectedBug = {
  name: 'applied-index-ahead',
  replaces: 'member.appliedIndexOnRestart',
  inject: (hooks) => ({
    ...hooks,
    member: {
      ...hooks.member,
      appliedIndexOnRestart: (index, commit) => Math.min(index + 1, commit),
    },
  }),
  description:
    'The applied index is persisted before the data it covers. A member that restarts from a ' +
    'snapshot skips the first entry after the snapshot.',
}

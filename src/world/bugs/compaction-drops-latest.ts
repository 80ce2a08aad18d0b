import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 22376. */
export const COMPACTION_DROPS_LATEST: InjectedBug = {
  name: 'compaction-drops-latest',
  replaces: 'member.keepsLatest',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, keepsLatest: false },
  }),
  description:
    'Compaction removes the latest revision of a key along with the older ones, so a key that ' +
    'was never deleted disappears.',
}

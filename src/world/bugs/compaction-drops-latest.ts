import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 22376. */
export const COMPACTION_TAKES_LATEST: InjectedBug = {
  name: 'compaction-drops-latest',
  replaces: 'member.keepsLatest',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, keepsLatest: false },
  }),
  story:
    'A compaction removes the last change of a key along with the old ones. The key is ' +
    'gone, though nobody has deleted it.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issues 15271 and 18089. */
export const WATCH_GAP: InjectedBug = {
  name: 'watch-gap',
  replaces: 'member.v2WatchStartIndex',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, v2WatchStartIndex: () => 0 },
  }),
  description:
    'A v2 watch ignores waitIndex and reports only future changes. A client that resumes a ' +
    'watch misses the changes made in between.',
}

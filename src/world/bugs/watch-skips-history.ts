import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 18089. */
export const WATCH_SKIPS_HISTORY: InjectedBug = {
  name: 'watch-skips-history',
  replaces: 'member.watchStartRevision',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, watchStartRevision: (next, now) => Math.max(next, now + 1) },
  }),
  description:
    'A v3 watch ignores its start revision and reports only future changes. A client that ' +
    'resumes a watch misses the changes made in between.',
}

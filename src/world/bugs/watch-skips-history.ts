import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 18089. */
export const WATCH_SKIPS_PAST: InjectedBug = {
  name: 'watch-skips-history',
  replaces: 'member.watchesKeysFrom',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, watchesKeysFrom: (next, now) => Math.max(next, now + 1) },
  }),
  story:
    'Who watches again from the revision after the last one heard is told of new changes ' +
    'only. What happened in between is lost.',
}

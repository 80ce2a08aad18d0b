import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issues 15271 and 18089. */
export const WATCH_GAP: InjectedBug = {
  name: 'watch-gap',
  replaces: 'member.watchesFrom',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, watchesFrom: () => 0 },
  }),
  story:
    'A client that goes on waiting from a change it names is told only of what comes next. ' +
    'What happened in between is lost to it.',
}

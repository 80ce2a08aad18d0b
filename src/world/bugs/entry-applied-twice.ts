import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 14685. */
export const ENTRY_APPLIED_TWICE: InjectedBug = {
  name: 'entry-applied-twice',
  replaces: 'member.appliesAgain',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, appliesAgain: (index, lastBefore) => index === lastBefore },
  }),
  story:
    'The index of what is applied is saved behind the data. Who starts again applies the ' +
    'last request a second time.',
}

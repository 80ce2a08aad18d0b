import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 13766 and the postmortem of 3.5. */
export const APPLIED_INDEX_AHEAD: InjectedBug = {
  name: 'applied-index-ahead',
  replaces: 'member.resumesAfter',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, resumesAfter: (index, commit) => Math.min(index + 1, commit) },
  }),
  story:
    'The applied index is saved before its data. Who starts again from a snapshot leaves out ' +
    'the entry behind it.',
}

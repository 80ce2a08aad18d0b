import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft thesis, section 6.4: a leader that reads at once may have been deposed. */
export const READ_WITHOUT_INDEX: InjectedBug = {
  name: 'read-without-index',
  replaces: 'member.readsByIndex',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, readsByIndex: false },
  }),
  story:
    'A member answers reads of version 3 from what it has, without asking the leader how ' +
    'far the log is. It may be behind.',
}

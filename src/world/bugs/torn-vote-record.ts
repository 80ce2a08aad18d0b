import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: hashicorp/raft issue 661: term and vote are stored by two writes. */
export const TORN_VOTE_RECORD: InjectedBug = {
  name: 'torn-vote-record',
  replaces: 'member.mustSync',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, mustSync: ({ hasEntries }) => hasEntries },
  }),
  story:
    'Only entries are made durable at once; term and vote stay in the process until then. Who ' +
    'is killed in between votes twice.',
}

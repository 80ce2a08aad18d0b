import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft thesis, section 4.1; etcd v3.4.23, etcdserver/server.go, applyConfChange. */
export const REMOVED_MEMBER_COUNTS: InjectedBug = {
  name: 'removed-member-counts',
  replaces: 'member.tellsOfRemovals',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, tellsOfRemovals: false },
  }),
  story:
    'A removed member leaves the list, but not the quorum: the others go on waiting for its ' +
    'voice.',
}

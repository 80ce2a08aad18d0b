import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft thesis, section 4.1; etcd v3.4.23, etcdserver/server.go, applyConfChange. */
export const REMOVED_MEMBER_COUNTS: InjectedBug = {
  name: 'removed-member-counts',
  replaces: 'member.appliesRemovalToRaft',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, appliesRemovalToRaft: false },
  }),
  description:
    'A removed member is deleted from the member list but not from the Raft configuration, so ' +
    'it still counts toward the quorum.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 14140; Raft paper, figure 2. */
export const ACK_BEFORE_FSYNC: InjectedBug = {
  name: 'ack-before-fsync',
  replaces: 'member.sendsUnsaved',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, sendsUnsaved: () => true },
  }),
  story:
    'A follower acknowledges entries that its disk does not have yet. A power cut takes them ' +
    'back, after the leader has counted them.',
}

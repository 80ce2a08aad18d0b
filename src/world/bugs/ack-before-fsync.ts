import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 14140; Raft paper, figure 2. */
export const ACK_BEFORE_FSYNC: InjectedBug = {
  name: 'ack-before-fsync',
  replaces: 'member.sendsBeforeSync',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, sendsBeforeSync: () => true },
  }),
  description:
    'A follower acknowledges entries before the WAL fsync completes. A power failure then loses ' +
    'entries that the leader has counted as replicated.',
}

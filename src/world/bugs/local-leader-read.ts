import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 741. */
export const LOCAL_LEADER_READ: InjectedBug = {
  name: 'local-leader-read',
  replaces: 'member.readsThroughLog',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, readsThroughLog: false },
  }),
  description:
    'A v2 quorum read is served from the local store instead of going through Raft, so it can ' +
    'return stale data.',
}

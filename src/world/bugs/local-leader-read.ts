import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 741. */
export const LOCAL_LEADER_READ: InjectedBug = {
  name: 'local-leader-read',
  replaces: 'member.readsThroughLog',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, readsThroughLog: false },
  }),
  story:
    "A read that asks for a quorum is answered from the member's own store, which may be " +
    'behind.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 6102 (a key that was attached to several leases in turn). */
export const KEY_KEEPS_OLD_LEASE: InjectedBug = {
  name: 'key-keeps-old-lease',
  replaces: 'member.detachesFromOldLease',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, detachesFromOldLease: false },
  }),
  description:
    'A key that is overwritten with a different lease stays attached to the old lease. It is ' +
    'deleted when the old lease ends, and survives the new one.',
}

import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 4778. */
export const LEASE_NOT_REFRESHED_ON_PROMOTE: InjectedBug = {
  name: 'lease-not-refreshed-on-promote',
  replaces: 'member.refreshesLeasesOnPromote',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, refreshesLeasesOnPromote: false },
  }),
  description:
    'A new leader treats all leases as expired instead of refreshing their TTLs. Keys are ' +
    'deleted while their owners are still alive.',
}

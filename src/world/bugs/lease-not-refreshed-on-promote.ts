import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd pull request 4778. */
export const LEASES_END_WITH_LEADER: InjectedBug = {
  name: 'lease-not-refreshed-on-promote',
  replaces: 'member.renewsLeases',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, renewsLeases: false },
  }),
  story:
    'A new leader does not know how long leases have been running and takes them for over. ' +
    'Their keys go while their owners are alive.',
}

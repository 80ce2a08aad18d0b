import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 12651: leases are missing on one member after its restart. */
export const SNAPSHOT_WITHOUT_LEASES: InjectedBug = {
  name: 'snapshot-without-leases',
  replaces: 'member.savesLeases',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, savesLeases: false },
  }),
  story:
    'A snapshot holds keys and no leases. Who starts from it knows other leases than the ' +
    'rest.',
}

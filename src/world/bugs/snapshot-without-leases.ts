import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 12651: leases are missing on one member after its restart. */
export const SNAPSHOT_WITHOUT_LEASES: InjectedBug = {
  name: 'snapshot-without-leases',
  replaces: 'member.savesLeases',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, savesLeases: false },
  }),
  description:
    'Snapshots contain keys but no leases. A member that restores from a snapshot disagrees ' +
    'with the other members about which leases exist.',
}

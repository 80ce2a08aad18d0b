import type { InjectedBug } from '../runtime/bug-hooks.ts'

/**
 * Not modelled on a known issue. etcd avoids this bug by replicating the expiry time through Raft.
 */
export const TTL_USES_LOCAL_CLOCK: InjectedBug = {
  name: 'ttl-uses-local-clock',
  replaces: 'expiry.dueBy',
  inject: (hooks) => ({
    ...hooks,
    expiry: { dueBy: ({ localUs }) => localUs },
  }),
  description:
    'Each member expires keys by its local clock instead of the time in the Raft log, so ' +
    'members with clock skew hold different keys.',
}

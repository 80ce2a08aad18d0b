import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 21178. */
export const REJOIN_EMPTY_DIRECTORY: InjectedBug = {
  name: 'rejoin-empty-directory',
  replaces: 'discovery.allowDuplicateId',
  inject: (hooks) => ({
    ...hooks,
    discovery: { ...hooks.discovery, allowDuplicateId: true },
    member: { ...hooks.member, allowsRebootstrap: true },
  }),
  description:
    'A member that has lost its data directory rejoins under its old discovery registration, ' +
    'having forgotten its votes and the entries it acknowledged.',
}

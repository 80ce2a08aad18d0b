import type { Registration } from '../../etcd/discovery/registration.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: rook issue 273; etcd pull request 3094. */
export const DISCOVERY_OVER_ADMISSION: InjectedBug = {
  name: 'discovery-over-admission',
  replaces: 'discovery.selectMembers',
  inject: (hooks) => ({
    ...hooks,
    discovery: { ...hooks.discovery, selectMembers: forceAdmission },
  }),
  description:
    'A machine that registers after the token is full counts itself as the last initial member, ' +
    'and bootstraps a cluster that the other members do not know about.',
}

function forceAdmission(
  registrations: readonly Registration[],
  size: number,
  ownId: string,
): readonly Registration[] {
  const admitted = registrations.slice(0, size)
  const own = registrations.find(({ id }) => id === ownId)
  return own === undefined || admitted.includes(own) ? admitted : [...admitted.slice(0, -1), own]
}

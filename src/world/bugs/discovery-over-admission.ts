import type { Registration } from '../../etcd/discovery/v2-decision.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: rook issue 273; etcd pull request 3094. */
export const DISCOVERY_OVER_ADMISSION: InjectedBug = {
  name: 'discovery-over-admission',
  replaces: 'discovery.seats',
  plant: (rules) => ({
    ...rules,
    discovery: { ...rules.discovery, seats: squeezeIn },
  }),
  story:
    'A machine that comes too late takes the last seat of a full token for its own, and ' +
    'founds a cluster that nobody else knows.',
}

function squeezeIn(
  found: readonly Registration[],
  size: number,
  ownId: string,
): readonly Registration[] {
  const seated = found.slice(0, size)
  const own = found.find(({ id }) => id === ownId)
  return own === undefined || seated.includes(own) ? seated : [...seated.slice(0, -1), own]
}

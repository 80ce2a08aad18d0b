import type { Action } from '../../../world/actions/action.ts'
import { hostWithState, impactOn } from '../../../world/actions/impact.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { FaultPeriod } from '../fault-timeline.ts'

/** `off`: the host at the discovery URL has no power. `down`: it has, but a fault keeps it from serving. */
export type ServiceState = 'up' | 'down' | 'off'

const STATE_AFTER: Partial<Record<TraceRecord['event']['kind'], ServiceState>> = {
  'machine.crashed': 'off',
  'machine.powered-off': 'off',
  'machine.powered-on': 'up',
  'machine.paused': 'down',
  'machine.resumed': 'up',
}

/** Returns the state of the discovery service's host after an event, without regard to `applyServiceFaults`. */
export const updateServiceHost = (before: ServiceState, { machine, event }: TraceRecord) =>
  machine === DISCOVERY_HOST ? (STATE_AFTER[event.kind] ?? before) : before

/** Returns the state of the service under the faults that set it. */
export function applyServiceFaults(
  host: ServiceState,
  active: readonly FaultPeriod[],
): ServiceState {
  const faults = active.map(({ fault }) => fault).filter(isServiceFault)
  const isDown = impactOn(faults, { from: 'operator', to: DISCOVERY_HOST }).kind === 'blocks'
  return host === 'up' && isDown ? 'down' : host
}

export const isServiceFault = (action: Action): boolean => hostWithState(action) === DISCOVERY_HOST

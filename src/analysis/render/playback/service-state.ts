import type { Fault } from '../../../world/actions/action.ts'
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

/** Returns the state of the service. Of several faults that set the state of a host, the latest applies. */
export function applyServiceFaults(
  host: ServiceState,
  active: readonly FaultPeriod[],
): ServiceState {
  const faults = active.map(({ fault }) => fault).filter(isServiceFault)
  const network = faults.at(-1)
  // The storage and the name of the service stay down even if a later fault brings its host up.
  const inner = faults.findLast(({ kind }) => kind === 'discovery')
  const isDown =
    (network?.state ?? 'up') !== 'up' ||
    inner?.state === 'storage-down' ||
    inner?.state === 'unknown-host'
  return host === 'up' && isDown ? 'down' : host
}

export const isServiceFault = (
  fault: Fault,
): fault is Extract<Fault, { readonly kind: 'discovery' | 'host' }> =>
  fault.kind === 'discovery' || (fault.kind === 'host' && fault.host === DISCOVERY_HOST)

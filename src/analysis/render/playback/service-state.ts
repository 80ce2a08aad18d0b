import { isSameJson } from '../../../base/json.ts'
import type { Action } from '../../../world/actions/action.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** `off`: the host at the discovery URL has no power. `down`: it has, but a fault keeps it from serving. */
export type ServiceState = 'up' | 'down' | 'off'

type ServiceFault = Extract<Action, { readonly kind: 'discovery' | 'host' }>

const STATE_AFTER: Partial<Record<TraceRecord['event']['kind'], ServiceState>> = {
  'machine.crashed': 'off',
  'machine.powered-off': 'off',
  'machine.powered-on': 'up',
  'machine.paused': 'down',
  'machine.resumed': 'up',
}

/** Follows the discovery service through the events of a run. */
export class ServiceTracker {
  private host: ServiceState = 'up'
  private faults: readonly ServiceFault[] = []

  /** Returns the state after an event. */
  next({ machine, event }: TraceRecord): ServiceState {
    if (machine === DISCOVERY_HOST) this.host = STATE_AFTER[event.kind] ?? this.host
    if (event.kind === 'fault.healed') this.end((fault) => isSameJson(fault, event.action))
    if (event.kind === 'action.applied') this.apply(event.action)
    return this.host === 'up' && this.faults.length > 0 ? 'down' : this.host
  }

  private apply(action: Action): void {
    if (action.kind === 'heal') this.end(({ id }) => action.id === undefined || id === action.id)
    if (action.kind !== 'discovery' && !(action.kind === 'host' && action.host === DISCOVERY_HOST))
      return
    // A new state of the service or of its host replaces the former one.
    this.end(({ kind }) => kind === action.kind)
    if (action.state !== 'up') this.faults = [...this.faults, action]
  }

  private end(matches: (fault: ServiceFault) => boolean): void {
    this.faults = this.faults.filter((fault) => !matches(fault))
  }
}

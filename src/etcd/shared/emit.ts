import type { System } from '../../sim/host/system.ts'
import type { DiscoveryEvent } from '../discovery/event.ts'
import type { EtcdEvent, EtcdRoutine } from './event.ts'

/** Tells the trace something that people may want to read. */
export function tell(system: System, event: EtcdEvent | DiscoveryEvent): void {
  system.emit(event)
}

/** Tells the checks something that an idle cluster does for ever. */
export function tellRoutine(system: System, event: EtcdEvent | EtcdRoutine): void {
  system.emitTransient(event)
}

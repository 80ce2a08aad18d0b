import { hostOf } from '../../base/address.ts'
import type { System } from '../../sim/host/system.ts'
import type { DiscoveryEvent } from './discovery-event.ts'
import type { EtcdEvent, EtcdTransientEvent, PeerIdentity } from './event.ts'

/** Emits an event that is recorded in the trace. */
export function emitEvent(system: System, event: EtcdEvent | DiscoveryEvent): void {
  system.emit(event)
}

/** Emits a transient event: the invariant checkers see it, but the trace does not record it. */
export function emitTransientEvent(system: System, event: EtcdEvent | EtcdTransientEvent): void {
  system.emitTransient(event)
}

/** Returns the fields that identify a peer in an event. `url` is its peer URL, if that is known. */
export function identifyPeer(
  system: System,
  {
    id,
    name,
    url,
  }: { readonly id: string; readonly name: string; readonly url: string | undefined },
): PeerIdentity {
  const machine = url === undefined ? undefined : system.findMachine(hostOf(url))
  return { peerMachine: machine ?? '', peerName: name, peerId: id }
}

/**
 * Prints a fatal error that bypasses etcd's logger, such as a Go panic, and emits `etcd.failed`.
 */
export function printFatalError(
  system: System,
  error: string,
  cause?: { readonly assertion: string },
): void {
  system.log(error)
  emitEvent(system, { kind: 'etcd.failed', error, ...cause })
}

import type { ClientEvent } from '../../etcd/client/event.ts'
import type { DiscoveryEvent } from '../../etcd/discovery/event.ts'
import type { EtcdctlEvent } from '../../etcd/etcdctl/event.ts'
import type { EtcdEvent } from '../../etcd/shared/event.ts'
import type { ProvisioningEvent } from '../../machine/cloudinit/event.ts'
import type { MachineEvent } from '../../machine/init/event.ts'
import type { UnitEvent } from '../../machine/systemd/event.ts'
import type { HostEvent } from '../../sim/host/event.ts'
import type { NetworkEvent } from '../../sim/network/event.ts'
import type { Fault, Action } from './action.ts'

/** A step of the outside took effect. */
export interface ActionApplied {
  readonly kind: 'action.applied'
  readonly does: Action
}

/** A fault has lasted as long as it was to; one that is healed does not tell. */
export interface FaultEnded {
  readonly kind: 'fault.healed'
  /** As it was begun. */
  readonly does: Fault
}

/** Everything a world can emit. */
export type WorldEvent =
  | HostEvent
  | NetworkEvent
  | MachineEvent
  | ProvisioningEvent
  | UnitEvent
  | DiscoveryEvent
  | EtcdEvent
  | ClientEvent
  | EtcdctlEvent
  | ActionApplied
  | FaultEnded

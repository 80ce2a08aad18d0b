import type { ClientEvent } from '../etcd/client/event.ts'
import type { EtcdctlEvent, SnapshotEvent } from '../etcd/etcdctl/event.ts'
import type { DiscoveryEvent } from '../etcd/shared/discovery-event.ts'
import type { EtcdEvent } from '../etcd/shared/event.ts'
import type { WorkloadFinished } from '../etcd/workload/config.ts'
import type { ProvisioningEvent } from '../machine/cloudinit/event.ts'
import type { MachineEvent } from '../machine/init/event.ts'
import type { UnitEvent } from '../machine/systemd/event.ts'
import type { HostEvent } from '../sim/host/event.ts'
import type { NetworkEvent } from '../sim/network/event.ts'
import type { Action, Fault } from './actions/action.ts'
import type { AppCallEvent } from './app-call.ts'

/** An external action was applied. */
export interface ActionApplied {
  readonly kind: 'action.applied'
  readonly action: Action
}

/** A fault's duration elapsed. Not emitted for a fault that is ended by a `heal` action. */
export interface FaultHealed {
  readonly kind: 'fault.healed'
  /** The action that started the fault. */
  readonly action: Fault
}

/** The end of a `join` or `replace-member` action, recorded on the machine that joins. */
export type JoinEvent =
  | { readonly kind: 'join.finished' }
  /** `reason` is a clause, such as `m2 is already a member`. */
  | { readonly kind: 'join.failed'; readonly reason: string }

/** Any event that a world can record. */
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
  | SnapshotEvent
  | WorkloadFinished
  | JoinEvent
  | AppCallEvent
  | ActionApplied
  | FaultHealed

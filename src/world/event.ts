import type { SimTime } from '../base/time.ts'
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
import type { Action, Fault, MemberChange } from './actions/action.ts'
import type { AppCallEvent } from './app-call.ts'

/** An external action was applied. */
export interface ActionApplied {
  readonly kind: 'action.applied'
  readonly action: Action
}

/** A fault's duration elapsed. A fault that ends in any other way has a `FaultEnded`. */
export interface FaultHealed {
  readonly kind: 'fault.healed'
  /** The action that started the fault. */
  readonly action: Fault
}

/**
 * A fault was ended by something other than its duration: by a `heal`, by a change of its machine's
 * power, or by a fault that replaces it. A fault that finds nothing to act on ends at once.
 */
export interface FaultEnded {
  readonly kind: 'fault.ended'
  /** The action that started the fault. */
  readonly action: Fault
  /** The `seq` of the `action.applied` that has ended the fault, or null if none has done so directly. */
  readonly endedBy: number | null
}

/** The end of a `join`, `promote`, `remove-member` or `replace-member`, recorded on its machine. */
export type MemberChangeEvent =
  | { readonly kind: 'member-change.finished'; readonly action: MemberChange }
  | {
      readonly kind: 'member-change.failed'
      readonly action: MemberChange
      /** When the action was applied. */
      readonly since: SimTime
      /** A clause, such as `m2 is already a member`. */
      readonly reason: string
    }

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
  | MemberChangeEvent
  | AppCallEvent
  | ActionApplied
  | FaultHealed
  | FaultEnded

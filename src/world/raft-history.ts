import type { SimTime } from '../base/time.ts'
import type {
  LeaseView,
  RaftEntryView,
  RaftMessageView,
  RaftStatus,
} from '../sim/host/raft-view.ts'
import type { PacketFate } from '../sim/network/packet.ts'

/** The member states and Raft messages that a `RaftObserver` has recorded, as plain data. */
export interface RaftHistory {
  /** The successive states of each machine that has run a member, oldest first. */
  readonly members: Readonly<Record<string, readonly ObservedMember[]>>
  /** The Raft messages, ordered by `sentAt`. */
  readonly messages: readonly ObservedMessage[]
  /** The successive sets of machines that do not hear each other, oldest first. */
  readonly blockages: readonly Blockage[]
  /**
   * The time at which recording stopped because the observer's record limit was reached, which
   * happens only in very long runs. Otherwise `Number.MAX_SAFE_INTEGER`.
   */
  readonly until: SimTime
}

/** From the event `seq` on, `Connectivity.canHear` is false for exactly these pairs, in either order. */
export interface Blockage {
  readonly seq: number
  readonly pairs: readonly (readonly [string, string])[]
}

/** One log entry, or a run of consecutive periodic entries of one term, from `index` to `last`. */
export interface LogItem extends RaftEntryView {
  readonly last: number
}

export interface ObservedLease extends Omit<LeaseView, 'expiryUs'> {
  /** The deadline in virtual time. Null unless the member leads. */
  readonly expiresAt: SimTime | null
}

/** The state of a member from time `t` until its next recorded state. */
export interface ObservedMember extends RaftStatus {
  readonly t: SimTime
  /** The first trace event of the change that led to this state. If it has none, the last event before it. */
  readonly seq: number
  /** If false, the other fields describe the member as it was when it stopped. */
  readonly isRunning: boolean
  /** When the election timer was last reset and when it expires; null if it is not running. */
  readonly timer: { readonly from: SimTime; readonly to: SimTime } | null
  /** The most recent entries of the member's log. */
  readonly log: readonly LogItem[]
  /**
   * The uncommitted entries that this process has discarded because they conflicted with a leader's
   * log.
   */
  readonly overwritten: readonly RaftEntryView[]
  /** The member's oldest leases. Empty once it has stopped. */
  readonly leases: readonly ObservedLease[]
  /** The number of all its leases, including those that `leases` omits. */
  readonly leaseCount: number
  /** The member's values of the observed keys. A key that is not set has no entry. */
  readonly values: Readonly<Record<string, string>>
}

/** A Raft message between two machines. */
export interface ObservedMessage extends RaftMessageView {
  readonly from: string
  readonly to: string
  readonly sentAt: SimTime
  readonly arrivesAt: SimTime
  /**
   * The 1-based position of the message among those that arrive on the same link in the same
   * microsecond.
   */
  readonly nth: number
  readonly isRetransmitted: boolean
  /**
   * What happened to the packet. `dropped` means that a `drop-message` action removed the message.
   */
  readonly fate: PacketFate | 'dropped'
}

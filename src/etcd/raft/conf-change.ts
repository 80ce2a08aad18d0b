/** etcd's ConfChangeSingle. An operation on node 0 is skipped. */
export interface ConfOperation {
  readonly kind: 'add-node' | 'remove-node' | 'update-node' | 'add-learner-node'
  readonly node: number
}

/**
 * Whether a change uses joint consensus. `auto` does so only for several operations. The leader
 * leaves the joint configuration automatically, except with `joint-explicit`, where the application
 * proposes an empty change to leave it.
 */
export type ConfTransition = 'auto' | 'joint-implicit' | 'joint-explicit'

/**
 * A configuration change. A V1 change has one operation and transition `auto`. A change with no
 * operations and transition `auto` leaves a joint configuration.
 */
export interface ConfChange {
  readonly transition: ConfTransition
  readonly operations: readonly ConfOperation[]
  /** Opaque application data, one character per byte. */
  readonly context: string
}

/** An immutable cluster configuration. Each list is sorted by ID. */
export interface ConfState {
  readonly voters: readonly number[]
  readonly learners: readonly number[]
  /** The voters of the old configuration; empty unless the configuration is joint. */
  readonly votersOutgoing: readonly number[]
  /** Outgoing voters that become learners when the joint configuration is left. */
  readonly learnersNext: readonly number[]
  readonly autoLeave: boolean
}

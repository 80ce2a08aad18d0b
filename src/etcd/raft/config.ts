import type { RaftHooks } from './bug-hooks.ts'
import type { RaftListener } from './trace-events.ts'
import type { RaftVersion } from './version.ts'

/** The immutable options of one node. Source: etcd-io/raft, raft.go, Config. */
export interface RaftConfig {
  /** From 1 to 2^53-3. The application maps etcd's 64-bit IDs to this range, keeping their order. */
  readonly id: number
  /** The minimum election timeout; greater than `heartbeatTicks`. */
  readonly electionTicks: number
  /** The heartbeat interval; at least 1. */
  readonly heartbeatTicks: number
  /** Limits the encoded bytes of entries in one append. 0 means one entry; Infinity, no limit. */
  readonly maxSizePerMessage: number
  /** Limits the encoded bytes of entries being applied. 0 means `maxSizePerMessage`. */
  readonly maxCommittedSizePerReady: number
  /** Limits the payload bytes of a leader's uncommitted entries. 0 means no limit. */
  readonly maxUncommittedSize: number
  /** Limits the unacknowledged appends per follower; at least 1. */
  readonly maxInflightMessages: number
  /** Limits the unacknowledged payload bytes per follower. 0 means no limit. */
  readonly maxInflightBytes: number
  /** The last index applied before a restart, or 0. Entries up to it are not applied again. */
  readonly applied: number
  readonly checkQuorum: boolean
  readonly preVote: boolean
  /** `lease-based` requires `checkQuorum`. */
  readonly readOnly: 'safe' | 'lease-based'
  readonly disableProposalForwarding: boolean
  readonly disableConfChangeValidation: boolean
  readonly stepDownOnRemoval: boolean
  readonly asyncStorageWrites: boolean
  readonly version: RaftVersion
  readonly hooks: RaftHooks
}

/** A node's source of randomness and its event listener. A clone gets its own context. */
export interface RaftContext {
  /**
   * Returns a random timeout from `electionTicks` to `2 * electionTicks - 1`, inclusive. Called
   * each time the node becomes a follower, candidate or leader.
   */
  drawElectionTimeout(electionTicks: number): number
  readonly observe: RaftListener | undefined
}

// The descriptions of members and messages that the playground's Raft view shows. Both Raft
// implementations (goraft and etcd-io/raft) produce these types. They are computed only while a
// `RaftObserver` (`world/raft-observer.ts`) is attached to the world.

import type { TimerName } from './process.ts'

/** Returns the machine of a member, given its ID and, if known, its peer URL. */
export type MachineResolver = (id: string, peerUrl?: string) => string

/** A log entry. */
export interface RaftEntryView {
  readonly index: number
  readonly term: number
  /**
   * The kind of entry. `data` is a client's request and `config` a membership change. etcd itself
   * appends the other two: `periodic` entries recur in an idle cluster, and `internal` entries do
   * not.
   */
  readonly kind: 'data' | 'config' | 'internal' | 'periodic'
  /** A label of one or two words, such as the value that is written. */
  readonly label: string
  /** The whole command, such as `put /colour green`. */
  readonly command: string
}

/** An entry without its position in the log. */
export type RaftEntryContent = Omit<RaftEntryView, 'index' | 'term'>

/** The Raft state of a member, except its log. Members are named by their machines. */
export interface RaftStatus {
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader'
  readonly term: number
  /** Empty if the member has not voted in this term. */
  readonly votedFor: string
  /** The votes or pre-votes granted to a candidate, including its own. 0 in other roles. */
  readonly votes: number
  readonly commitIndex: number
  readonly lastIndex: number
  /** The voters in this member's copy of the Raft configuration. */
  readonly voters: readonly string[]
  readonly learners: readonly string[]
  /** A leader's match and next index for each other member. Empty in other roles. */
  readonly progress: readonly {
    readonly machine: string
    readonly match: number
    readonly next: number
  }[]
}

/** A lease as one member has it. */
export interface LeaseView {
  /** The ID as events have it. */
  readonly id: string
  readonly keys: readonly string[]
  /** The deadline on the member's monotonic clock. Null unless it leads. */
  readonly expiryUs: number | null
}

/** A read-only view of a member's Raft node. It is valid until the member's next input. */
export interface RaftView {
  /** The member's ID, in the form that a `MachineResolver` accepts. */
  readonly id: string
  /** The name of the timer (with key 0) whose expiry makes a non-leader start an election. */
  readonly electionTimer: TimerName
  readonly lastIndex: number
  readonly status: (machineOf: MachineResolver) => RaftStatus
  /** Returns the oldest `limit` leases. Absent for etcd 0.4. */
  readonly leases?: (limit: number) => readonly LeaseView[]
  readonly leaseCount?: number
  /** Returns the term of the entry at `index`, or -1 if the index is not in the log. */
  readonly termAt: (index: number) => number
  /** Returns the entry at `index`, or undefined if the index is not in the log. */
  readonly entryAt: (index: number, machineOf: MachineResolver) => RaftEntryView | undefined
}

/** A Raft message between two members. */
export interface RaftMessageView {
  readonly type: 'heartbeat' | 'append' | 'vote' | 'pre-vote' | 'snapshot' | 'proposal' | 'other'
  /** The name in the Raft library, such as `MsgApp`. */
  readonly name: string
  /** The outcome that a response reports. Null if the message is a request. */
  readonly response: 'accepted' | 'rejected' | null
  /**
   * In a response to an append, the last log index that the follower reports. Null in other
   * messages.
   */
  readonly acknowledged: number | null
  /** The message fields that this type of message uses, named as in the Raft library. */
  readonly fields: Readonly<Record<string, number | boolean>>
  readonly entries: readonly RaftEntryView[]
}

const CONFIG_LABELS = { add: '+', 'add learner': 'learner', promote: 'promote', remove: '−' }

/** Describes an entry that changes the configuration. */
export function describeConfigEntry(
  kind: keyof typeof CONFIG_LABELS,
  machine: string,
): RaftEntryContent {
  return {
    kind: 'config',
    label: `${CONFIG_LABELS[kind]} ${machine}`,
    command: `${kind} member ${machine}`,
  }
}

/** The empty entry that a new leader appends. */
export const NO_OP_ENTRY = {
  kind: 'internal',
  label: 'no-op',
  command: 'the empty entry of a new leader',
} as const satisfies RaftEntryContent

/** The entry with which a leader expires v2 keys, twice a second. */
export const SYNC_ENTRY: RaftEntryContent = { kind: 'periodic', label: 'sync', command: 'sync' }

/**
 * The Raft of etcd 3.4 and later, as a state machine without I/O. It behaves like etcd-io/raft,
 * message for message, and is tested against that library's data-driven tests and against
 * recordings of the copy inside etcd v3.4.23.
 *
 * A node (`Raft`) is plain data, so a simulation can fork it. The application creates or clones it
 * (`create.ts`), feeds it ticks, messages and proposals (`node.ts`), and collects a `Ready` with
 * the entries to write, messages to send and entries to apply (`raw-node.ts`).
 *
 * `step.ts` compares the term of an incoming message and routes it by kind:
 *
 * - Elections: `election.ts`, with leadership transfer in `transfer.ts`.
 * - Replication: the leader appends a proposal (`propose.ts`) to its log (`log/`) and sends it
 *   (`replicate.ts`) as far as flow control allows (`progress.ts`). Followers append and respond
 *   (`follower.ts`). The responses (`leader-responses.ts`) advance the commit index (`quorum.ts`).
 * - Linearizable reads without a log entry: `read-index.ts`.
 * - Configuration changes, which take effect when applied: `membership.ts` and `changer.ts`.
 *
 * Two values in the configuration vary the behaviour: `RaftVersion` selects a release of the
 * library, and `RaftHooks` holds the safety decisions that an injected bug can replace. Where the
 * library writes a log line, a node emits a `RaftEvent`; where it panics, a node throws `RaftPanic`.
 *
 * Node IDs range from 1 to 2^53-3, and 0 means none. The first entry has index 1. Entries, messages
 * and snapshots are immutable and shared between nodes.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm";
 * etcd-io/raft at cdfbeed3; etcd v3.4.23, raft/.
 */

import type { RaftConfig, RaftContext } from './config.ts'
import type { ApplyCursor } from './log/apply-cursor.ts'
import type { Entry } from './log/entry.ts'
import type { RaftLog } from './log/log.ts'
import type { Message, WriteReceipt } from './message.ts'
import type { ReadQueue } from './read-only.ts'
import type { HardState, ReadState, Role, SoftState } from './ready.ts'
import type { RaftEventData } from './trace-events.ts'
import type { Members } from './tracker.ts'

/** The state of one node. The application may read it; only this folder changes it. */
export interface Raft {
  readonly config: RaftConfig
  readonly context: RaftContext
  readonly id: number
  term: number
  /** The candidate that this node voted for in the current term, or 0. */
  vote: number
  role: Role
  /** 0 if no leader is known. */
  leader: number
  readonly log: RaftLog
  readonly applyCursor: ApplyCursor
  members: Members
  /** Each node's first response in the current round of voting; true if it granted its vote. */
  readonly votes: Map<number, boolean>
  /** Ticks since the leader was last heard from or, on the leader, since the last quorum check. */
  electionElapsed: number
  heartbeatElapsed: number
  /** The randomized election timeout, in ticks. */
  electionTimeout: number
  /** The target of the leadership transfer in progress, or 0. */
  transferTarget: number
  /** No configuration change is accepted until the leader has applied this index. */
  pendingConfIndex: number
  /** An estimate of the payload bytes that this leader has appended but not yet applied. */
  uncommittedSize: number
  reads: ReadQueue
  /** Confirmed reads, for the next `Ready`. */
  readStates: ReadState[]
  /** Messages for the next `Ready` that may be sent before its writes are durable. */
  outbox: Message[]
  /** Messages for the next `Ready` that must wait until its writes are durable. */
  afterDurable: Message[]
  /** Set between `ready` and `advance` if `advance` has anything to do. */
  outstanding: OutstandingReady | undefined
  /** The states in the latest `Ready` that carried one. */
  reportedSoftState: SoftState
  reportedHardState: HardState
}

/** The parts of a synchronous `Ready` that take effect when the application calls `advance`. */
export interface OutstandingReady {
  /** The node's vote for itself and its acknowledgements of its own entries. */
  readonly selfAddressed: readonly Message[]
  readonly receipt: WriteReceipt | undefined
  readonly committedEntries: readonly Entry[]
}

export function hardStateOf(raft: Raft): HardState {
  return { term: raft.term, vote: raft.vote, commit: raft.log.committed }
}

export function emit({ id, term, context }: Raft, data: RaftEventData): void {
  context.observe?.({ node: id, term, ...data })
}

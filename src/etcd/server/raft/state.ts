import type { Micros } from '../../../base/time.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { MemoryStorage } from '../../raft/log/memory-storage.ts'
import type { Message } from '../../raft/message.ts'
import type { HardState } from '../../raft/ready.ts'
import type { MemberChange } from '../apply/membership.ts'
import type { Replica } from '../apply/state-machine.ts'
import type { Savepoint } from '../apply/v3/backend.ts'
import type { HexId } from '../ids.ts'
import type { ServerMetrics } from './metrics.ts'
import type { PendingRequests } from './pending-requests.ts'
import type { PendingReads } from './read-index.ts'
import type { ServerRaftContext } from './settings.ts'

/** The member state needed to drive Raft and propose requests. */
export interface RaftMember extends Replica {
  readonly driver: RaftDriver
  readonly requests: PendingRequests
  readonly leadership: Leadership
  readonly reads: PendingReads
  readonly metrics: ServerMetrics
}

/** The state of the `Ready` loop. Upstream: `raftNode`. */
export interface RaftDriver {
  readonly storage: MemoryStorage
  readonly raftContext: ServerRaftContext
  ticker: Ticker
  /** True while the `Ready` loop is running, to prevent reentry. */
  isDriving: boolean
  /** True once the member has stopped processing `Ready`s. */
  isStopped: boolean
  /** The `Ready` whose fsync is in progress, or null if the next one can be processed. */
  pendingSync: PendingSync | null
  /** WAL records that are buffered in the process and not yet written. */
  walBuffer: WalRecord[]
  /** Null if the backend database has committed every applied request. */
  batch: DatabaseBatch | null
  /** Monotonic time of the periodic commit that was scheduled last, or else of the start. */
  batchDueUs: Micros
  /** Index of the most recent snapshot. */
  snapshotIndex: number
  /** Monotonic time of the last heartbeat to each peer. See `recordHeartbeatSent`. */
  readonly heartbeats: Map<number, Micros>
  /** Proposals that are queued until a leader is known. */
  proposals: readonly Proposal[]
  /** The MsgSnap messages whose snapshots have yet to be taken. */
  snapshots: readonly Message[]
  readonly unlogged: readonly UnloggedWrites[]
}

/**
 * Writes that `--force-new-cluster` has discarded from the log, although the database has them. The
 * simulated backend is rebuilt from the log, so they are applied just before the entry at `index`.
 *
 * Departure: etcd also skips any later v3 request whose index is not above theirs.
 */
export interface UnloggedWrites {
  readonly index: number
  readonly writes: readonly Entry[]
}

/** The v3 requests that have been applied since the last commit of the backend database. */
interface DatabaseBatch {
  before: Savepoint
  lastIndex: number
  requests: number
}

/** Tracks Raft's logical clock. */
export interface Ticker {
  /** Time of tick 0, on the monotonic clock. */
  readonly startUs: Micros
  /** Number of ticks accounted for so far. */
  done: number
  /** The tick that the timer is set for, or Infinity if it is not set. */
  armedTick: number
}

/** The work that remains for a `Ready` once its fsync completes. */
export interface PendingSync {
  readonly upTo: number
  /** Start of the fsync, on the monotonic clock. */
  readonly sinceUs: Micros
  /** Entries that this same write commits. They are applied once it is durable. */
  readonly committed: readonly Entry[]
  /** A follower's messages, which may be sent only once the write is durable. */
  readonly messages: readonly Message[]
}

/**
 * A WAL record other than the initial metadata.
 *
 * Source: etcd v3.4.23, wal/wal.go, Save (one record per entry, then one for the HardState).
 */
export type WalRecord = Entry | HardState

/** A proposal that is passed to Raft as soon as a leader is known. */
export type Proposal =
  /** `data` is the encoded v2 or v3 request. */
  | { readonly kind: 'request'; readonly id: string; readonly data: string }
  | { readonly kind: 'change'; readonly id: string; readonly change: MemberChange }
  /** A MsgProp forwarded by a member that believes this one is the leader. */
  | { readonly kind: 'forwarded'; readonly id: ''; readonly message: Message }

/** The leadership state as of the last `Ready`. */
export interface Leadership {
  /** Raft ID of the leader, or 0 if there is none. */
  leader: number
  isLeader: boolean
  /** Monotonic time at which this member last became leader, or -Infinity if it never has. */
  electedAtUs: Micros
  readonly statistics: ServerStatistics
}

/** The statistics served at `/v2/stats/self`. */
export interface ServerStatistics {
  /** Start time, in microseconds since the Unix epoch. */
  readonly startedUs: number
  state: 'leader' | 'follower'
  leader: HexId
  leaderSinceUs: number
  receivedAppends: number
  sentAppends: number
}

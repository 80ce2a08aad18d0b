import type { Micros } from '../../../base/time.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { MemoryStorage } from '../../raft/log/memory-storage.ts'
import type { Message } from '../../raft/message.ts'
import type { HardState } from '../../raft/ready.ts'
import type { MemberChange } from '../apply/membership.ts'
import type { Replica } from '../apply/state-machine.ts'
import type { HexId } from '../ids.ts'
import type { Counters } from './metrics.ts'
import type { Requests } from './pending-requests.ts'
import type { Reads } from './read-index.ts'
import type { RaftSurroundings } from './settings.ts'

/** The part of a member that drives Raft and puts requests into its log. */
export interface RaftMember extends Replica {
  readonly driver: Driver
  readonly requests: Requests
  readonly leadership: Leadership
  readonly reads: Reads
  readonly counters: Counters
}

/** What stands between Raft and the machine. */
export interface Driver {
  readonly storage: MemoryStorage
  readonly surroundings: RaftSurroundings
  ticker: Ticker
  /** Raft is being driven: what it is asked meanwhile waits for its turn. */
  isDriving: boolean
  /** Nothing of Raft is carried out any more. */
  isStopped: boolean
  /** A Ready whose entries are on their way to the disk; null when the next may be taken. */
  saving: Saving | null
  /** Records that the disk has not been given yet. */
  walBuffer: WalRecord[]
  /** Index of the last snapshot taken. */
  snapshotIndex: number
  /** When each peer was last sent a heartbeat, on the monotonic clock; see `timeHeartbeat`. */
  readonly heartbeats: Map<number, Micros>
  /** What waits for a leader. */
  proposals: readonly Proposal[]
}

/** The ticks of Raft. */
export interface Ticker {
  /** Monotonic clock. */
  readonly startUs: Micros
  /** Ticks handed in. */
  done: number
  /** Tick at which the timer is armed; infinite when it is not. */
  armedTick: number
}

/** What follows when a Ready is on the disk. */
export interface Saving {
  readonly upTo: number
  /** Monotonic clock. */
  readonly sinceUs: Micros
  /** Entries that are committed by this very write: applied when it is durable. */
  readonly committed: readonly Entry[]
  /** Messages of a follower: they leave when what they promise is durable. */
  readonly messages: readonly Message[]
}

/**
 * A record of the write-ahead log, behind the first one.
 *
 * Source: etcd v3.4.23, wal/wal.go, Save: each entry is a record, and so is the hard state after them.
 */
export type WalRecord = Entry | HardState

/** What waits for a leader: proposed as soon as one is known. */
export type Proposal =
  /** `data`: payload of the entry, whichever API it belongs to. */
  | { readonly kind: 'request'; readonly id: string; readonly data: string }
  | { readonly kind: 'change'; readonly id: string; readonly change: MemberChange }
  /** Of another member that takes this one for the leader; `id` is empty. */
  | { readonly kind: 'forwarded'; readonly id: ''; readonly message: Message }

/** Who leads, as this member has told it last. */
export interface Leadership {
  /** Number of the leader inside Raft; 0 for none. */
  leader: number
  /** This member leads. */
  isOwn: boolean
  /** Monotonic clock when this member became leader last; minus infinity before. */
  ownSinceUs: Micros
  readonly statistics: ServerStatistics
}

/** Counters of `/v2/stats/self`. */
export interface ServerStatistics {
  /** Wall clock, microseconds since 1970. */
  readonly startedUs: number
  state: 'leader' | 'follower'
  leader: HexId
  leaderSinceUs: number
  receivedAppends: number
  sentAppends: number
}

import type { Micros } from '../../base/time.ts'
import type {
  Endpoint,
  ExchangeId,
  HttpRequest,
  PeerCall,
  Timeouts,
} from '../../sim/network/http.ts'
import type { InFlightMap } from '../../sim/network/in-flight.ts'
import type { DiscoveryClient } from '../discovery/v04/client.ts'
import type { AppendReply, AppendRequest } from '../goraft/message.ts'
import type { GoRaft } from '../goraft/raft.ts'
import type { FollowerStats } from '../shared/follower-stats.ts'
import type { Store } from '../v2store/store.ts'
import type { ClusterConfig } from './apply/cluster-config.ts'
import type { BootFacts, BootKind } from './boot/boot-decision.ts'
import type { JoinAttempt } from './boot/join-state.ts'
import type { Standby } from './boot/standby-state.ts'
import type { Etcd04Rules } from './bug-hooks.ts'
import type { Member } from './member.ts'
import type { Config } from './options/config.ts'
import type { DataFiles } from './raft/data-files.ts'

/** State of an etcd 0.4 process. */
export interface Etcd04 {
  /** Null if the process exited while parsing its configuration. */
  readonly server: Server | null
}

/** The lifecycle phase of a process. */
export type ServerPhase =
  | { readonly kind: 'discovering'; readonly facts: BootFacts }
  | { readonly kind: 'starting' }
  | { readonly kind: 'joining'; readonly boot: BootKind; readonly attempt: JoinAttempt }
  /**
   * Syncing with the cluster before entering standby mode. A removed member's ports are already
   * open.
   */
  | { readonly kind: 'demoting'; readonly isOpen: boolean }
  /** The mode is decided, but the ports are not listening yet. */
  | { readonly kind: 'opening'; readonly as: 'bootstrap' | 'member' | 'standby' }
  /** Peer mode: both ports are open, and Raft is running unless a removal has stopped it. */
  | { readonly kind: 'serving' }
  /** Standby mode: the client port redirects to the leader, and the peer port returns 404. */
  | { readonly kind: 'standby' }
  /** A promoted standby is replaying its old log. Both ports still behave as in standby mode. */
  | { readonly kind: 'promoting' }
  | { readonly kind: 'exited' }

/** State of a configured process. It is plain data, so that the world can clone it. */
export interface Server {
  readonly config: Config
  readonly files: DataFiles
  /** Timeouts of a Raft RPC. */
  readonly peerTimeouts: Timeouts
  rules: Etcd04Rules
  /** See `ExpiryState`. */
  syncLagUs?: number
  phase: ServerPhase
  discovery: DiscoveryClient | null
  standby: Standby
  raft: GoRaft
  store: Store
  /** Cache of parsed registry entries by name. The store is authoritative. */
  members: Map<string, Member>
  /** Cache of the parsed cluster config and its JSON text; null until first read. */
  clusterConfig: { readonly text: string; readonly config: ClusterConfig } | null
  /** Synthetic cluster ID; empty until the first log entry, which carries it, arrives. */
  clusterId: string
  /** The discovery token; null without a discovery URL. */
  readonly token: string | null
  /** Keyed by peer name. */
  links: Map<string, PeerLink>
  /** Peer names, indexed by link number. */
  linkNames: string[]
  /** In-flight Raft RPCs. */
  calls: InFlightMap<OutgoingCall>
  /** Requests waiting for their log entry to be applied. */
  pendingRequests: Map<ExchangeId, PendingRequest>
  /** Watch requests, keyed by the store's watcher ID. */
  watches: Map<number, ExchangeId>
  tickers: Tickers
  statistics: ServerStatistics
  /**
   * Request IDs of the leader's own uncommitted proposals (SYNC and removals). An array, because it
   * holds at most three and a Set would keep reallocating.
   */
  internalProposals: number[]
  /** Log index of this process's last accepted join; 0 if none. */
  joinIndex: number
  /** The latest membership change for this member is its removal. */
  isRemoved: boolean
  /** Join retry interval in units of 50 ms; 0 until it is randomly chosen. */
  retryUnits: number
  /** Index of the entry just before the first record in the log file. */
  logFileStart: number
  /** The last AppendEntries response body, reused while the reply is unchanged. */
  cachedReply: PeerCall | null
}

/** Transport state for one peer. */
export interface PeerLink {
  /** Key of the peer's heartbeat timer. Stable for the life of the process. */
  readonly number: number
  readonly name: string
  /** Cached endpoint of the peer URL. Undefined if not looked up yet, null if there is none. */
  endpoint: Endpoint | null | undefined
  /** Time of the next heartbeat, on the monotonic clock. */
  nextTickUs: Micros
  /** Length and start time of the current run of back-to-back dial timeouts. */
  dials: number
  dialsSinceUs: Micros
  /** The last AppendEntries request and its message, reused for identical heartbeats. */
  cachedRequest: HttpRequest | null
  cachedMessage: AppendRequest | null
  latency: FollowerStats
}

/** An in-flight Raft RPC. */
export interface OutgoingCall {
  readonly kind: 'append' | 'vote' | 'snapshot'
  readonly peer: string
  /** The attempt number of an append or snapshot, or the term of a vote. */
  readonly number: number
  readonly sentUs: Micros
}

/** Describes the response to send when a request's log entry is applied. */
export interface PendingRequest {
  readonly kind: 'key' | 'join' | 'config' | 'removal'
  /** A HEAD request gets no body. */
  readonly isHead: boolean
}

/** Next tick times on the monotonic clock. The tickers start on entering peer mode. */
export interface Tickers {
  syncUs: Micros
  /** A sync tick fired while the previous SYNC entry was still uncommitted. */
  isSyncDeferred: boolean
  monitorUs: Micros
  startedUs: Micros
}

/** Counters of `/v2/stats/self`. */
export interface ServerStatistics {
  /** Unix time in microseconds. */
  readonly startedUs: number
  /** Empty until the first AppendEntries is sent or received. */
  state: '' | 'leader' | 'follower'
  leader: string
  leaderSinceUs: number
  receivedAppends: number
  sentAppends: number
}

/** Returns true if the cached response body wraps this same reply object. */
export function isCachedReply(cached: PeerCall | null, message: AppendReply): cached is PeerCall {
  return cached !== null && cached.message === message
}

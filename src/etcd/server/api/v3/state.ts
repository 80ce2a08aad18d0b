import type { Micros } from '../../../../base/time.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { KeyHash } from '../../../mvcc/key-hash.ts'
import type { WatchFilter } from '../../../mvcc/watch.ts'
import type { Member } from '../../member.ts'
import type { LockCandidate, V3Call } from '../../raft/continuation.ts'

/**
 * An open gRPC stream. Immutable, like the other records here, so that forked simulations can share
 * it.
 */
export interface OpenStream {
  readonly call: V3Call
  /** The `hasleader` metadata was set: the stream fails after a prolonged loss of the leader. */
  readonly needsLeader: boolean
  /** The client has finished sending. */
  readonly isHalfClosed: boolean
  /**
   * True while the client is not reading the stream. No events are sent to the stream's watchers.
   */
  readonly isPaused: boolean
  /** Key of the stream's progress timer. */
  readonly number: number
  /** Monotonic time at which the stream was opened. */
  readonly openedUs: Micros
  /** Maps client-visible watch IDs to watcher numbers. Cancelled watchers are removed. */
  readonly watchers: ReadonlyMap<string, number>
  /** The next candidate for an auto-assigned watch ID. */
  readonly nextId: number
  /** Interval of progress notifications; null until a watcher requests them. */
  readonly progressUs: Micros | null
  /** Lease IDs queued for renewal. The first one is in progress. */
  readonly renewals: readonly string[]
}

/** A v3 watcher on a key or range. */
export interface Watcher extends WatchFilter {
  readonly exchange: ExchangeId
  readonly id: string
  /** The first revision that has not been sent to the watcher. */
  readonly next: number
  /**
   * The start revision in the create request. 0 means that the watch starts after the current
   * revision.
   */
  readonly startRevision: number
  readonly withPrevKv: boolean
  readonly isFragmented: boolean
  readonly wantsProgress: boolean
}

/** A LeaseKeepAlive, LeaseTimeToLive or MemberPromote request being forwarded to the leader. */
export interface ForwardedRequest {
  readonly call: V3Call
  readonly kind: 'renew' | 'time-to-live' | 'promote'
  /** The lease ID or member ID. */
  readonly id: string
  readonly withKeys: boolean
  /** The store revision when the call arrived. */
  readonly revision: number
  /** Deadline on the monotonic clock. */
  readonly deadlineUs: Micros
  /** True for a renewal that waits on a deposed leader. See `isDeposedDuringStall`. */
  readonly isCheckingLeadership?: boolean
  /** True once an attempt has failed. */
  readonly isRetry?: boolean
  /** How often the request has been sent again without a pause. */
  readonly immediateRetries: number
  /** The leader's peer URLs, tried in order. */
  readonly urls: readonly string[]
  readonly urlIndex: number
  readonly status: number
  readonly body: string
}

/** A renewal or a request for the TTL, on the member that is taken for the leader. */
export interface LeaseQuery {
  readonly kind: 'renew' | 'time-to-live'
  readonly id: string
  readonly withKeys: boolean
  /** The exchange with the client, or with the peer that has forwarded the request. */
  readonly exchange: ExchangeId
  /** The call of this member's own client. Absent for a peer. */
  readonly local?: ForwardedRequest
}

/** An election Observe stream. `key` is the leader's key, or empty while there is no leader. */
export interface ElectionObserver {
  readonly call: V3Call
  readonly prefix: string
  readonly key: string
}

/** A lock or election candidate waiting for the preceding key, `before`, to be deleted. */
export interface QueuedCandidate {
  readonly candidate: LockCandidate
  readonly before: string
}

/** A pending MoveLeader call. `to` is the target's Raft ID. */
export interface LeaderTransfer {
  readonly call: V3Call
  readonly to: number
  /** Monotonic time at which the transfer started. */
  readonly sinceUs: Micros
}

/** A member's KV hash at a revision. */
export interface RevisionHash extends KeyHash {
  readonly revision: number
}

/** A corruption check in progress. */
export interface CorruptionCheck {
  /** True for the initial check at startup, false for the leader's periodic check. */
  readonly isInitial: boolean
  readonly local: RevisionHash
  /** The peer being queried and the index of its URL; null once all peers have been queried. */
  readonly current: { readonly member: Member; readonly position: number } | null
  readonly exchange: ExchangeId
  readonly remaining: readonly Member[]
  readonly peerHashes: readonly { readonly member: Member; readonly keys: RevisionHash }[]
}

/** State of the v3 API that persists between messages. */
export interface V3ApiState {
  /** Streams whose response headers have been sent. */
  readonly headersSent: Set<ExchangeId>
  readonly streams: Map<ExchangeId, OpenStream>
  /** Calls that have a `grpc-timeout` deadline, by the key of their timer. */
  readonly withDeadline: Map<number, V3Call>
  nextStream: number
  /** Watchers by number, in creation order. */
  readonly watchers: Map<number, Watcher>
  nextWatcher: number
  /** Single-key watchers by key. This index and `rangeWatchers` also include unsynced watchers. */
  readonly keyWatchers: Map<string, readonly number[]>
  readonly rangeWatchers: Set<number>
  readonly unsynced: Set<number>
  /** Watchers that received an event since the last progress tick. */
  readonly recentlyNotified: Set<number>
  /** The revision up to which all synced watchers have been notified. */
  notifiedRevision: number
  readonly queued: Map<ExchangeId, QueuedCandidate>
  readonly observers: Map<ExchangeId, ElectionObserver>
  /** Forwarded requests in flight, keyed by the exchange with the leader. */
  readonly forwarded: Map<ExchangeId, ForwardedRequest>
  /** Forwarded requests waiting for a leader. */
  awaitingLeader: readonly ForwardedRequest[]
  /** By the number of a scan: its expired leases that wait until an earlier revocation has ended. */
  readonly revocations: Map<number, readonly string[]>
  nextScan: number
  /** Monotonic time of the next scan for expired leases, or Infinity. */
  scanDueUs: Micros
  /** Expired leases whose revokes have not reached Raft yet. See `raceOverdueScan`. */
  overtakenRevokes: readonly string[]
  transfers: readonly LeaderTransfer[]
  /** Number of consecutive leader checks that found no leader. */
  leaderlessCount: number
  readonly compactor: CompactorState
  corruptionCheck: CorruptionCheck | null
}

/** State of auto-compaction. */
export interface CompactorState {
  /** Recently sampled revisions, oldest first. */
  revisions: readonly number[]
  /** Monotonic time of the last successful compaction. */
  lastUs: Micros
  isFirst: boolean
  lastRevision: number
}

export function createV3ApiState(nowUs: Micros): V3ApiState {
  return {
    headersSent: new Set(),
    streams: new Map(),
    withDeadline: new Map(),
    nextStream: 1,
    watchers: new Map(),
    nextWatcher: 1,
    keyWatchers: new Map(),
    rangeWatchers: new Set(),
    unsynced: new Set(),
    recentlyNotified: new Set(),
    notifiedRevision: 1,
    queued: new Map(),
    observers: new Map(),
    forwarded: new Map(),
    awaitingLeader: [],
    revocations: new Map(),
    nextScan: 1,
    scanDueUs: Number.POSITIVE_INFINITY,
    overtakenRevokes: [],
    transfers: [],
    leaderlessCount: 0,
    compactor: { revisions: [], lastUs: nowUs, isFirst: true, lastRevision: 0 },
    corruptionCheck: null,
  }
}

export function cloneV3ApiState(calls: V3ApiState): V3ApiState {
  return {
    ...calls,
    headersSent: new Set(calls.headersSent),
    streams: new Map(calls.streams),
    withDeadline: new Map(calls.withDeadline),
    watchers: new Map(calls.watchers),
    keyWatchers: new Map(calls.keyWatchers),
    rangeWatchers: new Set(calls.rangeWatchers),
    unsynced: new Set(calls.unsynced),
    recentlyNotified: new Set(calls.recentlyNotified),
    queued: new Map(calls.queued),
    observers: new Map(calls.observers),
    forwarded: new Map(calls.forwarded),
    revocations: new Map(calls.revocations),
    compactor: { ...calls.compactor },
  }
}

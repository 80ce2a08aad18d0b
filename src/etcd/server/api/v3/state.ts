import type { Micros } from '../../../../base/time.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { KeyHash } from '../../../mvcc/key-hash.ts'
import type { Interest } from '../../../mvcc/watch.ts'
import type { Member } from '../../member.ts'
import type { Call, Candidate } from '../../raft/continuation.ts'

/** A stream that clients send messages on. Immutable, as all records here: a fork shares them. */
export interface OpenStream {
  readonly call: Call
  /** It ends when no leader is known for long. */
  readonly needsLeader: boolean
  /** The client will send nothing more. */
  readonly isHalfClosed: boolean
  /** Number of its timer. */
  readonly number: number
  /** Monotonic clock. */
  readonly openedUs: Micros
  /** Watchers by the ids that the client knows; cancelled ones are gone. */
  readonly watchers: ReadonlyMap<string, number>
  /** The id that the next watcher without one may get. */
  readonly nextId: number
  /** How often it tells that nothing happens; null as long as no watcher wants to know. */
  readonly progressUs: Micros | null
  /** Leases that wait for being renewed; the first one is under way. */
  readonly renewals: readonly string[]
}

/** Somebody who wants to hear of changes. */
export interface Watcher extends Interest {
  readonly exchange: ExchangeId
  readonly id: string
  /** First revision that it has not been told of. */
  readonly next: number
  readonly hasPrevious: boolean
  readonly isFragmented: boolean
  readonly wantsProgress: boolean
}

/** A question that only the leader can answer, on its way to it. */
export interface Errand {
  readonly call: Call
  readonly kind: 'renew' | 'time-to-live' | 'promote'
  /** Of the lease, or of the member. */
  readonly id: string
  readonly hasKeys: boolean
  /** Revision when the call came. */
  readonly revision: number
  /** Monotonic clock. */
  readonly dueUs: Micros
  /** The leader's, in order; which one is asked now; and what it has answered so far. */
  readonly urls: readonly string[]
  readonly position: number
  readonly status: number
  readonly body: string
}

/** Somebody who watches an election. `key`: of the leader; empty while there is none. */
export interface Observer {
  readonly call: Call
  readonly prefix: string
  readonly key: string
}

/** A candidate that waits for the key of the one before it to go. */
export interface Queued {
  readonly candidate: Candidate
  readonly before: string
}

/** Leadership that is on its way to another member; `to`: its number inside Raft. */
export interface Transfer {
  readonly call: Call
  readonly to: number
  /** Monotonic clock. */
  readonly sinceUs: Micros
}

/** The keys of a member at a revision. */
export interface HashedKeys extends KeyHash {
  readonly revision: number
}

/** Members compare the hashes of their keys. */
export interface Comparison {
  /** `start`: of a member with all others before it serves; else of the leader, again and again. */
  readonly isAtStart: boolean
  readonly own: HashedKeys
  /** The member that is asked, at one of its URLs; null when all have answered. */
  readonly asked: { readonly member: Member; readonly position: number } | null
  readonly exchange: ExchangeId
  readonly left: readonly Member[]
  readonly found: readonly { readonly member: Member; readonly keys: HashedKeys }[]
}

/** What version 3's API keeps between two messages. */
export interface Calls {
  /** Streams whose answer has begun. */
  readonly begun: Set<ExchangeId>
  readonly streams: Map<ExchangeId, OpenStream>
  /** Those whose clients have said how long they wait. */
  readonly limited: Map<ExchangeId, Call>
  nextStream: number
  /** By number, in the order in which they came. */
  readonly watchers: Map<number, Watcher>
  nextWatcher: number
  /** Watchers of one key, and of ranges; those that are late are in `late`, too. */
  readonly ofKey: Map<string, readonly number[]>
  readonly ofRanges: Set<number>
  readonly late: Set<number>
  /** Who was told of a change since the last tick of progress. */
  readonly heard: Set<number>
  /** Revision up to which everybody who keeps up was told. */
  toldTo: number
  readonly queued: Map<ExchangeId, Queued>
  readonly observers: Map<ExchangeId, Observer>
  /** By the exchange with the leader. */
  readonly errands: Map<ExchangeId, Errand>
  /** Those that wait for a leader. */
  waiting: readonly Errand[]
  /** Ends of leases that are proposed, and when: monotonic clock. */
  readonly ending: Map<string, Micros>
  /** Hash of the leases when the next round was set. */
  leasesSeen: number
  /** Who waits for another leader. */
  transfers: readonly Transfer[]
  /** How often in a row there was no leader when streams were looked at. */
  leaderlessCount: number
  readonly compactor: Compactor
  /** Members compare their keys; null when they do not. */
  comparison: Comparison | null
}

/** What the leader's own compaction remembers. */
export interface Compactor {
  /** Revisions noted in the last times, oldest first. */
  revisions: readonly number[]
  /** Monotonic clock of the last success. */
  lastUs: Micros
  isFirst: boolean
  /** Revision compacted last. */
  done: number
}

/** Nobody has called. */
export function createCalls(nowUs: Micros): Calls {
  return {
    begun: new Set(),
    streams: new Map(),
    limited: new Map(),
    nextStream: 1,
    watchers: new Map(),
    nextWatcher: 1,
    ofKey: new Map(),
    ofRanges: new Set(),
    late: new Set(),
    heard: new Set(),
    toldTo: 1,
    queued: new Map(),
    observers: new Map(),
    errands: new Map(),
    waiting: [],
    ending: new Map(),
    leasesSeen: 0,
    transfers: [],
    leaderlessCount: 0,
    compactor: { revisions: [], lastUs: nowUs, isFirst: true, done: 0 },
    comparison: null,
  }
}

/** A copy that goes its own way. */
export function cloneCalls(calls: Calls): Calls {
  return {
    ...calls,
    begun: new Set(calls.begun),
    streams: new Map(calls.streams),
    limited: new Map(calls.limited),
    watchers: new Map(calls.watchers),
    ofKey: new Map(calls.ofKey),
    ofRanges: new Set(calls.ofRanges),
    late: new Set(calls.late),
    heard: new Set(calls.heard),
    queued: new Map(calls.queued),
    observers: new Map(calls.observers),
    errands: new Map(calls.errands),
    ending: new Map(calls.ending),
    compactor: { ...calls.compactor },
  }
}

import { type Micros, type SimTime, seconds } from '../../../base/time.ts'
import type { RpcErrorName, RpcStatus } from '../../../etcd/api/errors.ts'
import type { MethodName, RequestOf, ResponseOf } from '../../../etcd/api/methods.ts'
import type { Message, MessageInit } from '../../../etcd/api/schema.ts'
import type { RpcResult, TypedMessage } from '../../../etcd/api/typed-message.ts'
import type { Message as RaftMessage } from '../../../etcd/raft/message.ts'
import type { ApiEvent, ContentId } from '../../../etcd/server/api-event.ts'
import type { MemberChange } from '../../../etcd/server/apply/membership.ts'
import type { InFlightMap } from '../../../sim/network/in-flight.ts'
import { cloneV3Model, type V3Model, type V3Request } from '../../models/v3.ts'
import type { AuthModel } from '../../models/v3-auth.ts'
import type { KeyEvent, KeyValue } from '../../models/v3-kv.ts'
import type { Cause } from '../cause.ts'
import type { DiskStalls } from '../disk-stalls.ts'
import type { Violation, ViolationData } from '../invariant.ts'
import type { KnownBug } from '../known-bugs.ts'
import type { RaftRuleName } from '../raft-rules.ts'

export type V3InvariantName =
  | RaftRuleName
  | 'voters-match-log'
  | 'kv-matches-model'
  | 'revisions-increase'
  | 'watch-reliable'
  | 'lease-matches-model'
  | 'lease-never-early'
  | 'lease-expires'
  | 'lock-exclusive'
  | 'lock-handed-over'
  | 'auth-enforced'
  | 'membership-matches-model'

export const NEEDS_V3_API = { '0.4': 'no v3 API' }

/** Two groups check this invariant: one for the Lock service, and one for etcdctl. */
export const LOCK_HANDED_OVER = {
  label: 'a free lock is not taken',
  description: 'The next candidate gets a free lock or leadership promptly.',
  unit: 'hand-overs',
  notOn: NEEDS_V3_API,
}

export type ApiEventOf<K extends ApiEvent['kind']> = Extract<ApiEvent, { kind: K }>

/** A revision that a client has received in a response. */
export interface SeenRevision {
  readonly revision: number
  readonly machine: string
  readonly seq: number
}

/** The log entry that a member applied for a call, and the model's result for it. */
export interface CallEntry {
  /** The request in the entry. Undefined for a membership change. */
  readonly operation: V3Request | undefined
  /** The result of executing the entry on the model. */
  readonly expected: RpcResult | undefined
  readonly index: number
  /** For a lock or election call: the state of its key before and after the entry was applied. */
  readonly before: KeyValue | undefined
  readonly after: KeyValue | undefined
}

/** A call that a member has received and not finished. */
export interface Call {
  readonly method: MethodName
  /** The latest request message. */
  request: object
  readonly at: SimTime
  readonly seq: number
  /**
   * The calling user. Empty if the call has no token, and undefined if the checker does not know
   * the token.
   */
  readonly user: string | undefined
  readonly isTokenRevoked: boolean
  /** Whether the caller lacked a permission that the latest request needed on arrival. */
  isForbidden: boolean
  /** Whether the client has stopped reading the responses of the stream. */
  isPaused: boolean
  /**
   * The highest revision that any client had received when the call arrived: in this era
   * (`floor`), and from any cluster (`globalFloor`).
   */
  readonly floor: SeenRevision | undefined
  readonly globalFloor: SeenRevision | undefined
  /** The highest revision that a client had received from any member with the same `Era.recovery`. */
  readonly recoveryFloor: SeenRevision | undefined
  /** The number of ReadIndex requests that the member had made when the call arrived. */
  readonly readsBefore: number
  entry: CallEntry | undefined
  /** For LeaseKeepAlive: when each request arrived that has no response yet, oldest first. */
  arrivals: readonly SimTime[]
  /** For Authenticate: every state of the users and roles since the call arrived. */
  auths: readonly AuthModel[]
  /** For Observe: the mod revision of the leader key that was sent last. */
  observed: number
  /**
   * Set once a Lock, Campaign or Observe call should be answered: since when, and the mod revision
   * of the key that the response must contain.
   */
  due: { readonly since: SimTime; readonly modRevision: number } | undefined
}

export interface Watcher {
  readonly request: Message<'WatchCreateRequest'>
  readonly createdAt: SimTime
  /**
   * The reason why the watcher may be unsynced, and so gets its events from the store: a start in the past,
   * a snapshot, or a client that stopped reading. Undefined once it has received the latest revision.
   */
  lag: Cause | undefined
  /**
   * The earliest revision from which a known upstream bug can make the watcher resend events: its
   * start revision, the one after the events with which it last caught up, or the one after a snapshot
   * that precedes its start revision.
   */
  earliest: number
  /** The store's revision when the watcher was created, or when its member last got a snapshot. */
  backlogEnd: number
  /**
   * The revision after that of the last delivered event. Initially the watcher's start revision.
   */
  next: number
  /**
   * The first revision that may have an event which the watcher must still receive. Never less than
   * `next`.
   */
  cursor: number
  /** A compacted deletion that the cursor has skipped since the last delivery, and when. */
  skipped:
    | { readonly event: KeyEvent; readonly at: SimTime; readonly knownBug: KnownBug }
    | undefined
  /** True if events that the watcher needs have been compacted, so the member must cancel it. */
  isCompacted: boolean
  /**
   * The last snapshot, until the next event, if the release restarts its watchers after one.
   */
  restart: Cause | undefined
  /** The events of a fragmented response that is not complete yet. */
  fragments: readonly MessageInit<'Event'>[]
  /**
   * When the checker first saw that the watcher was missing an event or a cancellation. Undefined
   * while the watcher is up to date.
   */
  behindSince: SimTime | undefined
}

export interface OwedEntry {
  readonly kind: 'lease-revoke' | 'lease-checkpoint'
  readonly since: SimTime
  /** True if the entry was proposed before authentication was enabled, and so has no user. */
  readonly isAnonymous: boolean
}

/** The earliest and latest time at which the leader may expire a lease, on its monotonic clock. */
export interface LeaseTimer {
  readonly earliestUs: Micros
  readonly latestUs: Micros
  /** When the leader last appended a revocation of the lease, or could append none. */
  readonly attemptedUs?: Micros
  /** When the lease's next checkpoint is due. Undefined if no checkpoint is required. */
  readonly checkpointUs?: Micros | undefined
  /**
   * The revocation or checkpoint that the leader must have proposed for this lease, but has not
   * applied yet.
   */
  readonly owed?: OwedEntry | undefined
}

/** The requests that clients have made for a lease. */
export interface LeaseRequests {
  /** The numbers of requests that have not led to a revocation or renewal yet. */
  readonly revocations: number
  readonly renewals: number
  /** The number of keep-alives without a response, and when the last keep-alive arrived. */
  readonly unanswered: number
  readonly keepAliveAt: SimTime
  /** The number of streams that have begun with a keep-alive for the lease. */
  readonly streams: number
}

/** A scan's finding that a lease has expired. */
export interface FoundExpiry {
  /** The term that the member led, or 0. */
  readonly term: number
  readonly at: SimTime
  readonly clockUs: Micros
  /** The number of rounds of revocations that the scan has put ahead of this one. */
  readonly round: number
}

/** A revocation that a member has proposed because it found the lease expired. */
export interface ProposedExpiry {
  readonly machine: string
  /** The term that the member led when it found the lease expired. */
  readonly term: number
  /** The known upstream bug that explains it, should a later leader have renewed the lease. */
  readonly knownBug: KnownBug | undefined
}

/** A model together with the facts about its past that the checks need. */
export interface History {
  readonly model: V3Model
  /**
   * The revisions at which the store was compacted. A revision is removed from this list once the
   * model has discarded its events.
   */
  compactions: readonly { readonly revision: number; readonly at: SimTime }[]
  /** When the first of the active alarms was raised, or was loaded from a backup. */
  alarmedAt?: SimTime | undefined
  /**
   * For each user, the log index that last revoked the user's tokens. The empty name stands for all
   * users.
   */
  readonly tokensRevokedAt: Map<string, number>
  /** The types of all alarms that were ever raised. */
  readonly alarmTypes: Set<number>
}

/** A request that a member's model has executed, linked to the one before it. */
export interface ExecutedRequest {
  readonly at: SimTime
  readonly operation: V3Request
  readonly minTtlSeconds: number
  readonly profile: Context['profile']
  readonly previous: ExecutedRequest | undefined
}

/** The model of a database: `base`, followed by `executed`. */
export interface DatabaseModel {
  /** Never modified. */
  readonly base: History
  readonly executed: ExecutedRequest | undefined
  /** The last v3 request of this cluster's log that the database has seen. */
  readonly lastRequest: { readonly index: number; readonly term: number }
}

/** The model of a database, and of the snapshot that was taken together with it, if there is one. */
export interface SavedState extends DatabaseModel {
  readonly database: ContentId
  /** The members of that snapshot are those of `base`. */
  readonly snapshot?: ContentId
  /** The members in a committed database. Absent before 3.7, which is the first to give them to Raft. Never modified. */
  readonly members?: History['model']['members'] | undefined
}

/** The life of a cluster from one bootstrap, restore or forced start. See eras.ts. */
export interface Era {
  readonly id: number
  readonly since: SimTime
  /** The ID of the cluster's last era that began with a disaster recovery, or 0. */
  readonly recovery: number
}

/** The votes and acknowledgements that a member has sent in one term. */
export interface Support {
  /** The Raft ID of the candidate that the member voted for, or 0. */
  readonly votedFor: number
  /** The highest log index that the member has acknowledged. */
  readonly acknowledged: number
  /** The member's latest responses to ReadIndex heartbeats, and when it sent them. */
  readonly confirmations: readonly { readonly message: RaftMessage; readonly at: SimTime }[]
  /** When the member sent the latest such response that the leader has received, or -1. */
  readonly confirmedAt: SimTime
  readonly isLeader?: boolean
  /** When the leader told the member to campaign, to transfer leadership to it. */
  readonly transferredAt?: SimTime
  /** The last entry of the member's log when it campaigned, if it did. */
  readonly candidacy?: { readonly index: number; readonly term: number }
}

/** A ReadIndex request of any member. */
export interface ReadRequest {
  /** The time of the first attempt with this token. */
  readonly at: SimTime
  /** The term and commit index of the latest leader at that time. The term is 0 without one. */
  readonly leaderTerm: number
  readonly commit: number
  /** Whether the member's release retries the request with the same token. */
  readonly isReused: boolean
  /** The term in which a leader last released the read, or 0. */
  readonly releasedIn: number
  /** The known upstream bug through which a leader released the read against the rules. */
  readonly knownBug?: KnownBug
}

/** The decimal IDs of the members in a Raft configuration. */
export interface Configuration {
  readonly voters: readonly string[]
  readonly learners: readonly string[]
}

/** The configuration that a known upstream bug gives Raft, in place of the one that the log implies. */
export interface WrongVoters extends Configuration {
  readonly knownBug: KnownBug
}

/** The checker's record of a member's Raft state, as of the member's last `Ready`. */
export interface RaftTrack {
  /** The decimal member ID. */
  readonly id: string
  /**
   * The term, the vote in that term and the last log index that the member has reported to its
   * peers. All three must survive a restart.
   */
  promised: {
    readonly term: number
    readonly vote: number
    readonly index: number
    /** The last index that the member has acknowledged in `term` itself. */
    readonly indexInTerm: number
  }
  /** The voter IDs of each configuration that has been in effect since the last `Ready`. */
  voterSets: readonly (readonly string[])[]
  /** The members that Raft has taken from a database, at the last start or snapshot. */
  storedMembers: ApiEventOf<'api.state-loaded'>['raftMembers']
  /** The last committed membership change that a `Ready` has had, while the member has not applied it. */
  queuedChange: { readonly index: number; readonly isFromLeadership: boolean } | undefined
  /** The last snapshot that Raft has restored, and the earlier changes that the member has applied since. */
  restored:
    | {
        readonly index: number
        readonly at: SimTime
        readonly staleChanges: readonly MemberChange[]
      }
    | undefined
  /** The wrong voters that Raft has now, and all that it has had since the last `Ready`. */
  wrongVoters: WrongVoters | undefined
  wrongVoterSets: readonly WrongVoters[]
  /** The times of the last `Ready`, of the last won election, and of the last applied membership change. */
  readyAt: SimTime
  electedAt: SimTime
  changedAt: SimTime
  /** `readyAt` on the member's monotonic clock. */
  readyUs: Micros
  /** The last applied index, not counting v2 requests. */
  applied: number
  isStopped: boolean
  /** Whether Raft itself, and not only the model, has had a single voter since the last `Ready`. */
  hadSingleVoter: boolean
  term: number
  vote: number
  /** The messages of the last `Ready` that must wait for its fsync. */
  unsynced: readonly RaftMessage[]
  /** The number of ReadIndex requests so far, and the tokens of the last one and its retries. */
  lastRead: { readonly number: number; readonly tokens: readonly string[] }
  /** The number (see `lastRead`) of the last ReadIndex request that the leader has confirmed. */
  confirmedRead: number
  /** The numbers of the latest requests that a leader confirmed through a known upstream bug. */
  unsafeReads: readonly { readonly number: number; readonly knownBug: KnownBug }[]
  /** The term that the member leads (or 0), and the index of that term's first entry. */
  leaderTerm: number
  termStart: number
  commit: number
  lastIndex: number
  /**
   * The checker has seen every entry from this index on. Fast-forwarding may have skipped earlier
   * ones.
   */
  firstObservedIndex: number
  hasNewEntries: boolean
  /** Whether the member has been transferring leadership at every event since its last `Ready`. */
  isTransferring: boolean
}

/**
 * The checker's record of one member process, with a model that executes the same requests. Only
 * `raft.promised` carries over to the member's next process.
 */
export interface Shadow {
  readonly machine: string
  readonly settings: ApiEventOf<'api.state-loaded'>
  readonly era: Era
  /** Undefined if the checker has no model of the state that the member loaded; see `loadHistory`. */
  history: History | undefined
  /** How to rebuild the model of the database, as in `DatabaseModel`. */
  base: History
  executed: ExecutedRequest | undefined
  lastRequest: DatabaseModel['lastRequest']
  readonly raft: RaftTrack
  readonly calls: InFlightMap<Call>
  /** The watchers, by the exchange ID of their stream and then by watch ID. */
  readonly streams: Map<number, Map<string, Watcher>>
  /**
   * The term in which the member, as the leader, runs the lease `timers`. 0 if it does not run
   * them.
   */
  timerTerm: number
  readonly timers: Map<string, LeaseTimer>
  /** The last time at which the leader was working through more expired leases than it revokes at once. */
  backlogUs: Micros
  /** The time after which a leader with such a backlog must again have a full batch of revocations in its log. */
  nextBatchUs: Micros
  /** The request IDs of the revocations that the leader has in its log, and has not applied. */
  revocations: readonly string[]
  /** The members of the database that 3.7 has started from, until the model of its log has reached them. */
  databaseMembers: History['model']['members'] | undefined
  /** By lease ID: the expiries whose revocation the member has yet to propose. They outlast the leadership. */
  readonly expired: Map<string, readonly FoundExpiry[]>
  /** When the apply loop last released the lessor's lock, as the member reports it. Infinite while it is held. */
  unlockedAt: SimTime
  /** False if no call in `calls` is `due`, which lets `checkHandOver` return early. */
  isWaiterDue: boolean
  /**
   * The times of the member's last event, of the last deadline check, and of the start and end of its
   * machine's last pause.
   */
  activeAt: SimTime
  deadlinesCheckedAt: SimTime
  pausedAt: SimTime
  resumedAt: SimTime
  /** Whether the member's machine is paused. */
  isPaused: boolean
}

/** An `etcdctl lock` or `elect` that has created its key, and has not acquired it yet. */
export interface Waiter {
  readonly machine: string
  readonly process: number
  readonly name: string
  readonly key: string
  readonly at: SimTime
}

export interface V3State {
  /** The record of each member, by machine and member ID. */
  readonly shadows: Map<string, Shadow>
  /** The retained states, in lists that are never modified. See saved-states.ts. */
  readonly savedStates: Map<string, readonly SavedState[]>
  /** The IDs of all snapshots and backups that were ever saved. */
  readonly savedIds: Set<string>
  /** The votes and acknowledgements sent, by cluster ID and term, and then by decimal member ID. */
  readonly support: Map<string, Map<string, Support>>
  /** The latest ReadIndex requests, by token. */
  readonly readRequests: Map<string, ReadRequest>
  /** Decimal member IDs, by Raft ID. */
  readonly memberIds: Map<number, string>
  /** By cluster ID: the highest term in which a member has started or campaigned. */
  readonly lastTerms: Map<string, number>
  /** True once a member has run without a `history`. */
  hasLostModel: boolean
  /**
   * True once the run has had a member that does not persist lease checkpoints across a restart.
   */
  hasVolatileCheckpoints: boolean
  /**
   * True once any member has run a version that drops tombstones at the compacted revision. It
   * stays true after an upgrade, because the tombstones are still missing.
   */
  mayLoseTombstones: boolean
  /** By era, revision and compacted revision: the first HashKV response. */
  readonly hashes: Map<string, { readonly hash: number; readonly machine: string }>
  /**
   * The highest revision that any client has received: by era (`floors`), and from any
   * cluster (`globalFloor`).
   */
  readonly floors: Map<number, SeenRevision>
  globalFloor: SeenRevision | undefined
  /** By machine: the `bootstrapMode` of its latest etcd process. */
  readonly bootstrapModes: Map<string, string>
  /** By cluster and member ID: the era that last listed the member. With a data directory: the era of that. */
  readonly eras: Map<string, Era>
  /** The members that have started, by era and member ID. */
  readonly eraMembers: Set<string>
  /** By `Era.recovery`: the highest revision that any client has received. */
  readonly recoveryFloors: Map<number, SeenRevision>
  /** By era: the highest index of a put that any member has applied. */
  readonly lastPutIndexes: Map<number, number>
  /** By era, key and value: the number of puts that were committed. */
  readonly committedPuts: Map<string, number>
  /** By key and value: the number of puts that clients sent. */
  readonly puts: Map<string, number>
  /** By lease ID: the last renewal by a leader. */
  readonly renewals: Map<
    string,
    { readonly at: SimTime; readonly term: number; readonly ttlSeconds: number; readonly era: Era }
  >
  /** By their content: when a leader last gave each of the latest answers about a lease, oldest first. */
  readonly leaseAnswers: Map<string, SimTime>
  /**
   * By the request ID of their entries: the latest revocations that members have proposed themselves, and
   * none has applied. Null for one that may end its lease at any time, as for an `expire` step.
   */
  readonly expiries: Map<string, ProposedExpiry | null>
  /** By lease ID. */
  readonly leaseRequests: Map<string, LeaseRequests>
  /** The last `expire` step for a lease. */
  expireStep: { readonly at: SimTime; readonly prefix: string } | undefined
  /** By member and learner ID: the learners that an update has listed as voters. */
  readonly unlisted: Set<string>
  readonly stalls: DiskStalls
  /** By cluster ID and index: the wrong voters of the members that have taken a snapshot there. */
  readonly savedWrongVoters: Map<string, readonly WrongVoters[]>
  readonly tokens: Map<string, { readonly user: string; readonly index: number }>
  /** By the ID of their step. */
  readonly waiters: Map<string, Waiter>
  readonly checked: Record<V3InvariantName, number>
  /** Violations already reported, as `invariant machine knownBug`. */
  readonly reported: Set<string>
  /** The first violation which shows that the history is not linearizable. */
  anomaly: Violation | undefined
  /** The first such violation that remains if each disaster recovery begins a history of its own. */
  anomalyInEra: Violation | undefined
}

/**
 * The maximum size of the checker's maps `puts`, `hashes`, `renewals` and `tokens`, which bounds its
 * memory. Once a map is full, new entries are not stored and the checks that need them are skipped.
 */
export const MAX_RETAINED = 8192

export const cloneHistory = (history: History): History => ({
  model: cloneV3Model(history.model),
  compactions: history.compactions,
  alarmedAt: history.alarmedAt,
  tokensRevokedAt: new Map(history.tokensRevokedAt),
  alarmTypes: new Set(history.alarmTypes),
})

const mapValues = <K, V>(map: ReadonlyMap<K, V>, copy: (value: V) => V): Map<K, V> =>
  new Map([...map].map(([key, value]) => [key, copy(value)]))

const shallowCopy = <T extends object>(value: T): T => ({ ...value })

export const cloneV3State = (state: V3State): V3State => ({
  ...state,
  shadows: mapValues(state.shadows, (shadow) => ({
    ...shadow,
    history: shadow.history && cloneHistory(shadow.history),
    raft: { ...shadow.raft },
    calls: shadow.calls.clone(shallowCopy),
    streams: mapValues(shadow.streams, (watchers) => mapValues(watchers, shallowCopy)),
    timers: new Map(shadow.timers),
    expired: new Map(shadow.expired),
  })),
  savedStates: new Map(state.savedStates),
  savedIds: new Set(state.savedIds),
  support: mapValues(state.support, (given) => new Map(given)),
  readRequests: new Map(state.readRequests),
  memberIds: new Map(state.memberIds),
  lastTerms: new Map(state.lastTerms),
  hashes: new Map(state.hashes),
  floors: new Map(state.floors),
  bootstrapModes: new Map(state.bootstrapModes),
  eras: new Map(state.eras),
  eraMembers: new Set(state.eraMembers),
  recoveryFloors: new Map(state.recoveryFloors),
  committedPuts: new Map(state.committedPuts),
  lastPutIndexes: new Map(state.lastPutIndexes),
  puts: new Map(state.puts),
  renewals: new Map(state.renewals),
  leaseAnswers: new Map(state.leaseAnswers),
  expiries: new Map(state.expiries),
  leaseRequests: new Map(state.leaseRequests),
  unlisted: new Set(state.unlisted),
  stalls: new Map(state.stalls),
  savedWrongVoters: new Map(state.savedWrongVoters),
  tokens: new Map(state.tokens),
  waiters: new Map(state.waiters),
  checked: { ...state.checked },
  reported: new Set(state.reported),
})

/** The inputs that all checks of one event share. */
export interface Context {
  readonly profile: Shadow['settings']['profile']
  readonly state: V3State
  readonly shadow: Shadow
  readonly history: History
  readonly source: ApiEvent['source']
  readonly now: SimTime
  /**
   * Reports a violation. `problem` is a clause that completes the sentence "On <machine>, ...".
   * Pass `knownBug` only if the member's release has that bug, and this violation follows from its cause.
   */
  readonly report: (
    invariant: V3InvariantName,
    problem: string,
    data?: ViolationData,
    knownBug?: KnownBug,
  ) => void
}

/** The response or error that a member sent. */
export type Outcome = TypedMessage | { readonly error: RpcErrorName | RpcStatus }

// The casts in `requestOf` and `responseOf` are safe because the method determines the types of
// its messages.

/** Returns the request of a call if it has one of the given methods. */
export function requestOf<M extends MethodName>(
  call: Call,
  ...methods: readonly M[]
): Message<RequestOf<M>> | undefined {
  return methods.includes(call.method as M) ? (call.request as Message<RequestOf<M>>) : undefined
}

export function responseOf<M extends MethodName>(
  _: M,
  { fields }: TypedMessage,
): MessageInit<ResponseOf<M>> {
  return fields as MessageInit<ResponseOf<M>>
}

export const revisionOf = (response: TypedMessage): number =>
  responseOf('etcdserverpb.KV/Compact', response).header?.revision ?? 0

/** Returns the name of a call's method without its service, such as "Range". */
export const nameOf = ({ method }: Call): string => method.slice(method.indexOf('/') + 1)

export const isLearner = ({ shadow, history }: Context): boolean =>
  history.model.members.get(shadow.raft.id)?.isLearner === true

export const toDecimalId = (hexId: string): string => BigInt(`0x${hexId || 0}`).toString()

export const requestTimeoutOf = ({ settings }: Shadow): Micros =>
  seconds(5) + 2 * settings.electionTicks * settings.tickUs

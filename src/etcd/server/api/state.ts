import type { Micros } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import type { Message as RaftMessage } from '../../raft/message.ts'
import type { LeaseStatus } from '../api-event.ts'
import type { HexId } from '../ids.ts'
import type { V3Call } from '../raft/continuation.ts'
import type {
  PendingRequest,
  RequestContext,
  RequestContextKind,
  RequestOutcome,
} from '../raft/pending-requests.ts'
import type { Lock, RaftMember } from '../raft/state.ts'
import type { ResponseRecipient } from './responses.ts'
import type { ForwardedRequest, LeaseQuery, V3ApiState } from './v3/state.ts'

/** The member state that API handlers work on. */
export interface ApiMember extends RaftMember {
  readonly serving: ServingState
  /** In-flight v3 API calls, streams and watchers. */
  readonly calls: V3ApiState
}

/** State of the HTTP front end that persists between requests. */
export interface ServingState {
  /** True once the member has published its attributes and serves client requests. */
  isReady: boolean
  /** Client requests that arrived before the member was ready. */
  held: readonly IncomingRequest[]
  /** The work that is blocked, oldest first. See waits.ts. */
  waits: Wait[]
  /** Promotions forwarded to the leader, keyed by the exchange with the leader. */
  readonly relays: Map<ExchangeId, PromotionRelay>
  /** Recently logged errors, whose repeats are merged. */
  mergedLines: readonly RateLimitedLogLine[]
  /** Monotonic time at which the process started. */
  readonly processStartUs: Micros
}

/** Work that continues once a condition holds or a deadline has passed. */
export interface Wait {
  /** The request whose end cancels the wait, or 0 if nothing does. */
  readonly exchange: ExchangeId
  readonly until:
    | { readonly kind: 'unlocked'; readonly lock: Lock }
    | { readonly kind: 'applied'; readonly index: number }
    /** The lease is gone, or this member no longer counts its time. */
    | { readonly kind: 'revoked'; readonly lease: string }
    | { readonly kind: 'deadline' }
    | { readonly kind: 'not-overloaded' }
  /** Deadline on the monotonic clock, or `NEVER`. */
  readonly dueUs: Micros
  readonly task: WaitingTask
}

/** What a member does at the end of a wait. */
export type WaitingTask =
  | { readonly kind: 'publish' }
  /** Routes a request. `isSaved` is set once the snapshot that it carries is on disk. */
  | { readonly kind: 'route'; readonly incoming: IncomingRequest; readonly isSaved: boolean }
  /** Passes a message from a peer's stream to Raft. */
  | { readonly kind: 'step'; readonly message: RaftMessage }
  /** Passes a request message to its v3 handler. */
  | { readonly kind: 'dispatch'; readonly call: V3Call; readonly message: object }
  /** Serves a read whose `readable` outcome has come while the database was locked. */
  | { readonly kind: 'read'; readonly pending: PendingRequest }
  | { readonly kind: 'defragment'; readonly call: V3Call }
  | { readonly kind: 'renew-next'; readonly exchange: ExchangeId }
  | { readonly kind: 'lease-query'; readonly query: LeaseQuery }
  | { readonly kind: 'send-time-to-live'; readonly call: V3Call; readonly lease: LeaseStatus }
  | { readonly kind: 'promote'; readonly forwarded: ForwardedRequest }
  | { readonly kind: 'promote-for-peer'; readonly request: PeerPromotion }

/** A request to `/members/promote` on the peer port. */
export interface PeerPromotion {
  readonly recipient: ResponseRecipient
  /** The learner's member ID. */
  readonly id: HexId
  /** The caller's auth token, or an empty string. */
  readonly token: string
}

/** A request as it arrives on a port, before routing. */
export interface IncomingRequest {
  readonly exchange: ExchangeId
  readonly port: number
  readonly request: HttpRequest
  readonly client: string
}

/** A promotion request from a peer that this member has forwarded to the leader. */
export interface PromotionRelay {
  /** The exchange of the original request. */
  readonly exchange: ExchangeId
  /** The learner's member ID. */
  readonly id: HexId
  /** The caller's auth token, or an empty string. */
  readonly token: string
  /** The leader's peer URLs, tried in order. */
  readonly urls: readonly string[]
  /** Index in `urls` of the current attempt. */
  readonly urlIndex: number
  /** Deadline on the monotonic clock. */
  readonly deadlineUs: Micros
  readonly status: number
  readonly body: string
}

/** An error line that is logged at most once per second. */
export interface RateLimitedLogLine {
  readonly source: string
  readonly text: string
  /** Monotonic time at which the line was last logged. */
  readonly startUs: Micros
  /** Number of repeats suppressed since then. */
  readonly repeats: number
}

/** A request with its parsed path and query. */
export interface RoutedRequest {
  readonly recipient: ResponseRecipient
  readonly request: HttpRequest
  /** An unescaped byte string. */
  readonly path: string
  readonly query: string
}

/** Handlers, by request kind, that respond once a proposal has been applied or has timed out. */
export type CompletionHandlers<K extends RequestContextKind> = {
  readonly [Kind in K]: (
    server: ApiMember,
    pending: { readonly exchange: ExchangeId; readonly context: RequestContext<Kind> },
    outcome: RequestOutcome,
    system: System,
  ) => void
}

import type { Micros } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import type { HexId } from '../ids.ts'
import type { Outcome, Purpose, PurposeKind } from '../raft/pending-requests.ts'
import type { RaftMember } from '../raft/state.ts'
import type { Recipient } from './responses.ts'
import type { Calls } from './v3/state.ts'

/** A member as its APIs see it. */
export interface ApiMember extends RaftMember {
  readonly serving: Serving
  /** Calls of version 3 that are under way. */
  readonly calls: Calls
}

/** What the APIs keep between two requests. */
export interface Serving {
  /** The client port answers: this member has published itself. */
  isReady: boolean
  /** Requests of clients that came before. */
  held: readonly HeldRequest[]
  /** Promotions that the leader was asked for, by the exchange with it. */
  readonly relays: Map<ExchangeId, PromotionRelay>
  /** Errors said within the last second or so. */
  mergedLines: readonly MergedLine[]
  /** Monotonic clock of the start of the process. */
  readonly processStartUs: Micros
}

/** A request that waits for its port to be served. */
export interface HeldRequest {
  readonly exchange: ExchangeId
  readonly port: number
  readonly request: HttpRequest
  readonly client: string
}

/** A promotion that another member asked for and the leader decides. */
export interface PromotionRelay {
  /** Who asked. */
  readonly exchange: ExchangeId
  /** The learner. */
  readonly id: HexId
  /** The leader's, in order. */
  readonly urls: readonly string[]
  /** Of the URL asked now. */
  readonly position: number
  /** Monotonic clock. */
  readonly dueUs: Micros
  readonly status: number
  readonly body: string
}

/** An error line that is said once a second at most. */
export interface MergedLine {
  readonly source: string
  readonly text: string
  /** Monotonic clock of the line said last. */
  readonly startUs: Micros
  /** How often it would have been said since. */
  readonly repeats: number
}

/** A request whose target is taken apart. */
export interface RoutedRequest {
  readonly recipient: Recipient
  readonly request: HttpRequest
  /** Bytes, without escapes. */
  readonly path: string
  readonly query: string
}

/** How an API answers requests whose entries were applied, or that have reached their time limits. */
export type AnswersTo<K extends PurposeKind> = {
  readonly [Kind in K]: (
    server: ApiMember,
    asked: { readonly exchange: ExchangeId; readonly purpose: Purpose<Kind> },
    outcome: Outcome,
    system: System,
  ) => void
}

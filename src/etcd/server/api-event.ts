// Transient events that a member emits for the invariant checkers: the messages that it exchanges
// with clients and peers, and the order in which it applies requests. The events report only what
// happened, never what should happen. Checkers read the events later, so an event must not refer to
// mutable state.

import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { RpcErrorName, RpcStatus } from '../api/errors.ts'
import type { MethodName } from '../api/methods.ts'
import type { TypedMessage } from '../api/typed-message.ts'
import type { Message } from '../raft/message.ts'
import type { Raft } from '../raft/raft.ts'
import { hasSingleVoter } from '../raft/read-index.ts'
import type { Ready } from '../raft/ready.ts'
import type { InternalLimits } from '../shared/limits.ts'
import type { MembershipError } from './api/membership-errors.ts'
import type { EntryCommand } from './apply/entry.ts'
import type { MemberChangeError, StoredMembers } from './apply/membership.ts'
import type { DatabaseFile } from './files/database.ts'
import type { HexId } from './ids.ts'
import type { V3Config } from './options/v3-config.ts'
import type { ServerProfile } from './profile.ts'

/** A membership request that a member checks before it proposes the change. */
export interface CheckedChange {
  readonly kind: 'add' | 'add-learner' | 'remove' | 'promote'
  readonly id: HexId
}

/** The leader's answer about a lease. `ttl` is in seconds, and -1 for an unknown lease. */
export interface LeaseStatus {
  readonly id: string
  readonly ttl: number
  readonly grantedTtl: number
  readonly keys: readonly string[]
}

/** The voters in the configuration of a member's Raft, and the learners that can become voters. */
export interface RaftVoters {
  readonly ids: readonly HexId[]
  readonly learnerIds: readonly HexId[]
}

/** Identifies a snapshot or a database by its index and a 32-bit hash of its content. */
export interface ContentId {
  readonly index: number
  readonly digest: number
}

export const identifyDatabase = ({ consistentIndex, v3 }: DatabaseFile): ContentId => ({
  index: consistentIndex,
  digest: v3.digest,
})

/** Identifies the state of a member. Its database can be ahead of the rest. */
export interface StateId {
  /** The applied index; 0 for an empty state. */
  readonly index: number
  /** 32-bit hash of the v2 store, which together with `index` identifies a snapshot. */
  readonly digest: number
  readonly database: ContentId
}

type ApiEventDetails =
  /** The member started, or replaced its state with a snapshot from the leader. */
  | (StateId & {
      readonly kind: 'api.state-loaded'
      /**
       * `start` means that the member started without an existing log, on a freshly restored one, or with
       * `--force-new-cluster`.
       */
      readonly reason: 'start' | 'restart' | 'snapshot'
      readonly dataDir: string
      readonly raft: Pick<Raft, 'id' | 'term' | 'vote'> & { readonly lastIndex: number }
      readonly clusterId: HexId
      /** Read from the loaded database. Its digest is stored with it, and so does not show a loss. */
      readonly content: { readonly modRevisions: readonly number[]; readonly leaseCount: number }
      /** The members that Raft has from the database, until the member has applied the log that far. */
      readonly raftMembers: StoredMembers | null
      readonly raftVoters: RaftVoters
      readonly profile: ServerProfile
      readonly electionTicks: number
      readonly tickUs: Micros
      readonly maxLearners: number
      readonly isStrictReconfig: boolean
      readonly checkpoints: V3Config['checkpoints']
      /** The internal limits that the run overrides. An absent limit has the value of real etcd. */
      readonly limits: InternalLimits
    })
  /** The member took a snapshot, for its disk or for a peer. */
  | (StateId & { readonly kind: 'api.state-saved'; readonly isForPeer: boolean })
  /** The member committed its database, or sent it as a backup. */
  | {
      readonly kind: 'api.database-saved'
      readonly reason: 'commit' | 'backup'
      readonly database: ContentId
    }
  /** The member passed over a v3 request, because its index is not above that of the database. */
  | {
      readonly kind: 'api.skipped'
      readonly command: Extract<EntryCommand, { api: 'v3' }>
      readonly index: number
      readonly term: number
    }
  /** The member applied an entry other than a v2 request. */
  | {
      readonly kind: 'api.applied'
      readonly index: number
      readonly term: number
      readonly command: EntryCommand
      /**
       * The client call that this member will answer with the entry's result, or 0 if there is
       * none.
       */
      readonly exchange: ExchangeId
      /**
       * The error with which the member rejected the request. Undefined if it executed the request.
       */
      readonly refusal: RpcErrorName | MemberChangeError | undefined
      /** Set for a membership change and for a leader's empty entry. */
      readonly raftVoters: RaftVoters | undefined
    }
  /** The member decided whether to propose a membership change, requested through any API. */
  | {
      readonly kind: 'api.change-checked'
      readonly change: CheckedChange
      readonly refusal: MembershipError | undefined
      /** The listed members that have no name yet. */
      readonly unnamed: readonly HexId[]
      /** Raft's match indexes of this member and of the one to change, if Raft tracks them. */
      readonly ownMatch: number | undefined
      readonly match: number | undefined
    }
  /** A request arrived. A stream can carry several. */
  | {
      readonly kind: 'api.received'
      readonly exchange: ExchangeId
      readonly method: MethodName
      readonly token: string
      readonly request: object
    }
  | { readonly kind: 'api.sent'; readonly exchange: ExchangeId; readonly response: TypedMessage }
  | {
      readonly kind: 'api.failed'
      readonly exchange: ExchangeId
      readonly error: RpcErrorName | RpcStatus
    }
  /** A stream ended, or the client of a call disconnected. */
  | { readonly kind: 'api.closed'; readonly exchange: ExchangeId }
  /** The client of a stream has stopped reading its responses, or has resumed. */
  | { readonly kind: 'api.paused'; readonly exchange: ExchangeId; readonly isPaused: boolean }
  /**
   * A member with an open stream is about to handle an input, such as a heartbeat. An idle member
   * emits no other event at which a watcher's deadline could be checked.
   */
  | { readonly kind: 'api.running' }
  /** Raft returned a `Ready` that contains more than just messages to send. */
  | {
      readonly kind: 'raft.ready'
      readonly ready: Ready
      /** The decoded `ready.entries`. */
      readonly commands: readonly EntryCommand[]
    }
  /**
   * The member sent Raft messages. Not emitted for plain heartbeats. `last` is the last entry of
   * the member's log.
   */
  | {
      readonly kind: 'raft.messages-sent'
      readonly messages: readonly Message[]
      readonly last: { readonly index: number; readonly term: number }
      /**
       * Whether the member waited for an fsync between receiving these messages from Raft and
       * sending them.
       */
      readonly isAfterSync: boolean
    }
  /** The member requested a read index from Raft. Not emitted for a retry with the same token. */
  | { readonly kind: 'raft.read-requested'; readonly token: string; readonly isRetry: boolean }
  /** The member received the response to a heartbeat that was sent for a ReadIndex request. */
  | { readonly kind: 'raft.confirmation-received'; readonly message: Message }
  /** The member has stopped its Raft to shut down, but its process still runs. */
  | { readonly kind: 'raft.stopped' }
  | { readonly kind: 'lease.renewed'; readonly lease: string }
  /** The member proposes a periodic checkpoint of a lease's remaining TTL. */
  | { readonly kind: 'lease.checkpointed'; readonly lease: string; readonly seconds: number }
  /** The member scanned for expired leases, and proposes to revoke these. */
  | { readonly kind: 'lease.scanned'; readonly leases: readonly string[] }
  /** The member proposes to revoke an expired lease. `request` is the ID in the entry. */
  | {
      readonly kind: 'lease.revoking'
      readonly lease: string
      readonly request: string
    }
  /** The leader has looked up a lease, for its own client or for a peer. A renewal has only a `ttl`. */
  | {
      readonly kind: 'lease.answered'
      readonly query: 'renew' | 'time-to-live'
      readonly withKeys: boolean
      readonly status: LeaseStatus
    }
  /** The apply loop has taken or released the lessor's lock, which the scan for expired leases needs. */
  | { readonly kind: 'lease.locked'; readonly isLocked: boolean }

/** A data directory is about to be created for a member of a new cluster. */
export interface DatabaseRestored {
  readonly kind: 'database.restored'
  readonly dataDir: string
  /** A saved database, or the keys with which a discovery service starts. */
  readonly origin:
    | ContentId
    | { readonly keys: readonly { readonly key: string; readonly value: string }[] }
  readonly revisionBump: number
  readonly members: readonly { readonly id: HexId; readonly peerUrls: readonly string[] }[]
  /** The digests that `api.state-loaded` has for this directory. */
  readonly storeDigest: number
  readonly databaseDigest: number
}

interface Source {
  readonly member: HexId
  /** The member's term if it is the leader, otherwise 0. */
  readonly leaderTerm: number
  /** Whether the member is transferring leadership, during which it drops all proposals. */
  readonly isTransferring: boolean
  /**
   * Whether Raft's configuration has one voter, so that the leader answers a ReadIndex without a
   * round of heartbeats.
   */
  readonly hasSingleVoter: boolean
  /** The machine's monotonic clock. */
  readonly clockUs: Micros
}

export type ApiEvent = ApiEventDetails & { readonly source: Source }

export function emitApiEvent(
  { id, raft }: { readonly id: HexId; readonly raft: Raft },
  details: ApiEventDetails,
  system: System,
): void {
  const leaderTerm = raft.role === 'leader' ? raft.term : 0
  const isTransferring = raft.transferTarget !== 0
  const source = {
    member: id,
    leaderTerm,
    isTransferring,
    hasSingleVoter: hasSingleVoter(raft),
    clockUs: system.monotonic(),
  }
  system.emitTransient(Object.assign(details, { source }))
}

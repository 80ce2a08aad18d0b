import type { Attempt, RequestId } from './effect.ts'
import type {
  AppendReply,
  AppendRequest,
  Command,
  SnapshotRecoveryReply,
  SnapshotRecoveryRequest,
  SnapshotReply,
  SnapshotRequest,
  VoteReply,
  VoteRequest,
} from './message.ts'

interface AppendOutcome {
  /**
   * Resolves the race of `tickRacesStop`: if true, one more append is sent before the heartbeat
   * stops.
   */
  readonly tickBeforeStop?: boolean
}

/** An input to `step`. The driver reports the result of each RPC at most once. */
export type RaftInput =
  | { readonly kind: 'start' }
  /** A stopped member cannot be started again. */
  | { readonly kind: 'stop' }
  /**
   * The first member's own join command. With an empty log the member becomes leader of term 0
   * without an election; otherwise this is an ordinary proposal.
   */
  | { readonly kind: 'bootstrap'; readonly command: Command; readonly requestId: RequestId }
  | { readonly kind: 'election-due' }
  /**
   * A tick of the peer's heartbeat ticker. While an RPC is in flight, one tick is held until it
   * completes and further ticks are dropped.
   */
  | { readonly kind: 'heartbeat-due'; readonly peer: string }
  | {
      readonly kind: 'append-request'
      readonly requestId: RequestId
      readonly message: AppendRequest
    }
  | ({
      readonly kind: 'append-reply'
      readonly peer: string
      readonly attempt: Attempt
      readonly reply: AppendReply
    } & AppendOutcome)
  /** No response, or a status other than 200. */
  | ({
      readonly kind: 'append-failed'
      readonly peer: string
      readonly attempt: Attempt
    } & AppendOutcome)
  | { readonly kind: 'vote-request'; readonly requestId: RequestId; readonly message: VoteRequest }
  /** `term` is the term of the request. */
  | {
      readonly kind: 'vote-reply'
      readonly peer: string
      readonly term: number
      readonly reply: VoteReply
    }
  /** Ignored: vote requests are not retried within an election. */
  | { readonly kind: 'vote-failed'; readonly peer: string; readonly term: number }
  | {
      readonly kind: 'snapshot-request'
      readonly requestId: RequestId
      readonly message: SnapshotRequest
    }
  | {
      readonly kind: 'snapshot-recovery'
      readonly requestId: RequestId
      readonly message: SnapshotRecoveryRequest
    }
  | {
      readonly kind: 'snapshot-reply'
      readonly peer: string
      readonly attempt: Attempt
      readonly reply: SnapshotReply | SnapshotRecoveryReply
    }
  | { readonly kind: 'snapshot-failed'; readonly peer: string; readonly attempt: Attempt }
  /** `requestId` is 0 if no client waits for the result. */
  | { readonly kind: 'propose'; readonly command: Command; readonly requestId: RequestId }

import type { Entry } from './log/entry.ts'
import type { Message, Snapshot } from './message.ts'

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/** The state that must survive a crash, besides the log. All zero on a new node. */
export interface HardState {
  readonly term: number
  /** The candidate that the node voted for in `term`, or 0. */
  readonly vote: number
  readonly commit: number
}

export interface SoftState {
  /** 0 if no leader is known. */
  readonly leader: number
  readonly role: Role
}

/** A read that may be served once the application has applied `index`. */
export interface ReadState {
  readonly index: number
  /** The token passed to `readIndex`, one character per byte. */
  readonly token: string
}

export const NO_READ_STATES: readonly ReadState[] = []

/**
 * A batch of work for the application. In this order, it writes `hardState`, `entries` and
 * `snapshot` (with fsync if `mustSync`), sends `messages`, applies `snapshot` and
 * `committedEntries`, and calls `advance`.
 *
 * With `asyncStorageWrites`, all the work is in `messages` and `advance` is not called.
 */
export interface Ready {
  /** Undefined when unchanged. */
  readonly softState: SoftState | undefined
  /** Undefined when unchanged. */
  readonly hardState: HardState | undefined
  readonly readStates: readonly ReadState[]
  readonly entries: readonly Entry[]
  readonly snapshot: Snapshot | undefined
  readonly committedEntries: readonly Entry[]
  readonly messages: readonly Message[]
  readonly mustSync: boolean
}

/** etcd-io/raft's ErrProposalDropped, ErrStepLocalMsg and ErrStepPeerNotFound. */
export type StepError = 'proposal-dropped' | 'local-message' | 'peer-not-found'

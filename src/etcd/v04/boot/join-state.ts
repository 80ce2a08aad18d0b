import type { PeerQuery } from './peer-query.ts'

/** Progress of a join through its peers and retry rounds. */
export interface JoinAttempt {
  /** `host:port` of each peer, tried in order. Never empty. */
  readonly peers: readonly string[]
  /** Maximum number of passes over `peers`; at least 1. */
  readonly rounds: number
  /** Zero-based. */
  round: number
  /** Index of the current peer in `peers`. */
  peerIndex: number
  /**
   * The in-flight request: version, machines, config and join, in that order. Null between rounds.
   */
  query: PeerQuery | null
  /** Whether the peer's member list already has this machine's name. */
  isListed: boolean
  memberCount: number
  /** The number of peers that have responded in this round. */
  peersResponding: number
  /** A peer in this round reported that another member uses this machine's peer URL. */
  isAddressTaken: boolean
}

export type JoinOutcome =
  | { readonly kind: 'joined'; readonly index: number }
  /** Other peers would respond the same way, so the machine becomes a standby. */
  | { readonly kind: 'rejected'; readonly reason: 'cluster-full' | 'version-mismatch' }
  /** The join failed with every peer in the last round. */
  | { readonly kind: 'failed'; readonly reason: 'no-peer-answers' | 'address-taken' }

import type { DiscoveryOutcome } from '../../discovery/v04/client.ts'
import type { DiscoveryFailureReason } from '../../shared/discovery-event.ts'

/** `restart` if the data directory has a log, otherwise `first`. */
export type BootKind = 'first' | 'restart'

/** The next step of a boot. */
export type BootPlan =
  | { readonly kind: 'discover' }
  /** Only with an injected bug: the machine that created `_state` lists its peers instead of bootstrapping. */
  | { readonly kind: 'list-peers' }
  | { readonly kind: 'join'; readonly peers: readonly string[]; readonly rounds: number }
  | { readonly kind: 'bootstrap' }
  /** Start Raft from the data directory without contacting other members. */
  | { readonly kind: 'resume' }
  /** Sync with the cluster through these peers and enter standby mode. */
  | { readonly kind: 'standby'; readonly peers: readonly string[] }
  | { readonly kind: 'fail'; readonly reason: DiscoveryFailureReason }

/** The inputs of a boot plan, all known before any peer is contacted. */
export interface BootFacts {
  readonly boot: BootKind
  readonly discoveryUrl: string
  /** `-peers`, in order. */
  readonly peers: readonly string[]
  /** `host:port` of each member in the local log, in listing order. Empty on first boot. */
  readonly loggedPeers: readonly string[]
  /** `host:port` of this machine's peer URL. */
  readonly ownPeer: string
  readonly maxRounds: number
  /** The local log records this member as removed. */
  readonly isRemoved: boolean
}

/** A restarting member tries each known peer only once. */
const RESTART_ROUNDS = 1

/**
 * Decides the first step of a boot.
 *
 * Source: etcd v0.4.9, server/peer_server.go, FindCluster.
 */
export function planBoot(facts: BootFacts): BootPlan {
  if (facts.discoveryUrl !== '') return { kind: 'discover' }
  return facts.boot === 'restart' ? planRestart(facts, []) : planFirstBoot(facts)
}

/**
 * Decides the step after discovery. On first boot, discovered peers replace `-peers`. A restarting
 * member adds both to the peers in its log and ignores discovery failures.
 *
 * @param mayBootstrap - The result of `DiscoveryRules.mayBootstrap` for this outcome.
 *
 * Source: etcd v0.4.9, server/peer_server.go, FindCluster.
 */
export function planAfterDiscovery(
  facts: BootFacts,
  outcome: DiscoveryOutcome,
  mayBootstrap: boolean,
): BootPlan {
  if (facts.boot === 'restart') {
    return planRestart(facts, outcome.kind === 'peers' ? outcome.peers : [])
  }
  if (mayBootstrap) return { kind: 'bootstrap' }
  switch (outcome.kind) {
    case 'peers':
      return { kind: 'join', peers: outcome.peers, rounds: facts.maxRounds }
    case 'initial-leader':
      return { kind: 'list-peers' }
    case 'failed':
      if (facts.peers.length > 0) return planFirstBoot(facts)
      return { kind: 'fail', reason: outcome.reason }
  }
}

function planFirstBoot(facts: BootFacts): BootPlan {
  if (facts.peers.length === 0) return { kind: 'bootstrap' }
  return { kind: 'join', peers: facts.peers, rounds: facts.maxRounds }
}

/**
 * Tries the peers from the log, discovery and `-peers`, excluding this machine. Duplicates are
 * kept.
 */
function planRestart(facts: BootFacts, discovered: readonly string[]): BootPlan {
  const candidates = [...facts.loggedPeers, ...discovered, ...facts.peers]
  const peers = candidates.filter((peer) => peer !== facts.ownPeer)
  if (facts.isRemoved) return { kind: 'standby', peers }
  if (peers.length === 0) return { kind: 'resume' }
  return { kind: 'join', peers, rounds: RESTART_ROUNDS }
}

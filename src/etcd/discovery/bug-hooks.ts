import { isClusterFull, type Registration } from './registration.ts'

/** The evidence on which a machine decides whether to bootstrap a new cluster. */
export interface BootstrapEvidence {
  /** This machine's own request created `_state` (HTTP 201). */
  readonly stateCreated: boolean
  /** Number of other machines registered under the token. */
  readonly peersListed: number
  /** Number of those peers that responded; 0 if none has been contacted yet. */
  readonly peersResponding: number
}

/** The safety-critical decisions of discovery. An injected bug replaces one of them. */
export interface DiscoveryRules {
  /**
   * Whether this machine may bootstrap a new cluster in 0.4 discovery. Called after discovery, and
   * again if the join fails with every peer.
   */
  readonly mayBootstrap: (evidence: BootstrapEvidence) => boolean
  /**
   * Selects the initial members in v2 and v3 discovery from `registrations`, which are sorted
   * oldest first. Returns null if the cluster is full without this machine.
   */
  readonly selectMembers: (
    registrations: readonly Registration[],
    size: number,
    ownId: string,
  ) => readonly Registration[] | null
  /**
   * Whether v2 discovery continues when a machine with no WAL finds its own ID already registered.
   */
  readonly allowDuplicateId: boolean
}

/**
 * Allows only the machine that created `_state` to bootstrap. A machine cannot tell dead peers from
 * peers behind a partition, so bootstrapping again could cause a split brain.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, Do; server/peer_server.go, FindCluster.
 */
export function mayBootstrap(evidence: BootstrapEvidence): boolean {
  return evidence.stateCreated
}

/** The discovery decisions that real etcd makes. */
export const REAL_DISCOVERY_RULES: DiscoveryRules = {
  mayBootstrap,
  selectMembers: (registrations, size, ownId) =>
    isClusterFull(registrations, size, ownId) ? null : registrations.slice(0, size),
  allowDuplicateId: false,
}

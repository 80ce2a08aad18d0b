import { isClusterFull, type Registration } from './registration.ts'

/** The evidence on which a machine decides whether to bootstrap a new cluster. */
export interface BootstrapEvidence {
  /** This machine's own request created `_state` (HTTP 201). */
  readonly stateCreated: boolean
  /**
   * Number of other machines in the token's listing, or in `-peers` if the join used those.
   * Undefined while the creator of `_state` has not listed them.
   */
  readonly peersListed: number | undefined
  /**
   * Number of those peers that responded in the last round of the join, even if with an error.
   * Undefined while there may be peers that the machine has not tried.
   */
  readonly peersResponding: number | undefined
}

/** The safety-critical decisions of discovery. An injected bug replaces one of them. */
export interface DiscoveryRules {
  /**
   * Whether a machine without a log bootstraps a new cluster. Called each time the machine learns
   * more, until it returns true: after it has created `_state`, after it has listed its peers, and
   * after the join has failed with all of them. Real etcd returns `stateCreated`, so its creator of
   * `_state` never lists the peers.
   */
  readonly mayBootstrap: (evidence: BootstrapEvidence) => boolean
  /**
   * Selects the initial members in v2 and v3 discovery from `registrations`, which are sorted
   * oldest first. Returns null if the cluster is full without this machine. Called for each listing,
   * so there may be fewer than `size`, and the first call precedes the machine's own registration.
   * v2 discovery appends later registrations without another call.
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

import type { MemberIdentity } from './event.ts'

/** The requests of the three discovery clients, by the `purpose` that their `http` events have. */
export const DISCOVERY_REQUESTS = {
  'v04-register': { protocol: '0.4', operation: 'write' },
  'v04-create-state': { protocol: '0.4', operation: 'write' },
  'v04-list': { protocol: '0.4', operation: 'read' },
  'v04-refresh': { protocol: '0.4', operation: 'write' },
  'v2-size': { protocol: 'v2', operation: 'read' },
  'v2-list': { protocol: 'v2', operation: 'read' },
  'v2-register': { protocol: 'v2', operation: 'write' },
  'v2-watch-self': { protocol: 'v2', operation: 'watch' },
  'v2-watch-peers': { protocol: 'v2', operation: 'watch' },
  'v3-size': { protocol: 'v3', operation: 'read' },
  'v3-list': { protocol: 'v3', operation: 'read' },
  'v3-register': { protocol: 'v3', operation: 'write' },
  'v3-watch': { protocol: 'v3', operation: 'watch' },
} as const

export type DiscoveryPurpose = keyof typeof DISCOVERY_REQUESTS

/** Trace events emitted by the discovery clients. */
export type DiscoveryEvent = MemberIdentity & DiscoveryEventDetails

type DiscoveryEventDetails =
  /** The service acknowledged this machine's registration under the token. */
  | {
      readonly kind: 'discovery.registered'
      readonly token: string
      readonly peerUrl: string
    }
  /** This machine created `_state`, so it bootstraps the cluster. */
  | { readonly kind: 'discovery.state-created'; readonly token: string }
  /** `_state` already existed, so this machine must join an existing cluster. */
  | { readonly kind: 'discovery.state-found'; readonly token: string }
  /** The peer URL of each registration, in response order. 0.4 discovery omits this machine. */
  | {
      readonly kind: 'discovery.peers-listed'
      readonly token: string
      readonly peers: readonly string[]
    }
  /** v2 or v3 discovery waits, without a timeout, for `missing` more registrations. */
  | { readonly kind: 'discovery.waiting'; readonly token: string; readonly missing: number }
  /**
   * The service of v3 discovery canceled the watch from `revision` on. `compactRevision` is from its
   * response, and 0 unless the reason is a compaction.
   */
  | {
      readonly kind: 'discovery.watch-canceled'
      readonly token: string
      readonly revision: number
      readonly compactRevision: number
    }
  | {
      readonly kind: 'discovery.failed'
      readonly token: string
      readonly reason: DiscoveryFailureReason
    }
  | { readonly kind: 'discovery.heartbeat-sent'; readonly token: string }
  /**
   * The SRV records of `domain` were looked up. `peers` has the peer URL of each usable record.
   * `own` is the URL among them that this member advertises, or null if there is none.
   */
  | {
      readonly kind: 'discovery.srv-resolved'
      readonly domain: string
      readonly peers: readonly string[]
      readonly own: string | null
    }

/** Why a machine could not join a cluster. Each reason names the file that decides it. */
export type DiscoveryFailureReason =
  /**
   * Stale token in 0.4: `_state` exists, but no other machine is registered. See `v04/decision.ts`.
   */
  | 'no-peer-listed'
  /**
   * Stale token in 0.4: every registered peer is down or partitioned. See `etcd/v04/boot/join.ts`.
   */
  | 'no-peer-answers'
  /** Requests to the discovery service failed or timed out. See `v04/client.ts`, `v2/client.ts`. */
  | 'service-unreachable'
  /** The discovery service returned an error. See `v04/decision.ts`, `v2/client.ts`. */
  | 'service-error'
  /**
   * Stale token in v2 and v3 discovery: other machines, which may be gone, hold the first `size`
   * registrations. See `registration.ts`. In 0.4 it means that the cluster has reached its active
   * size, and the machine becomes a standby. See `etcd/v04/boot/join-decision.ts`.
   */
  | 'cluster-full'
  /**
   * The cluster's internal protocol version is incompatible. See `etcd/v04/boot/join-decision.ts`.
   */
  | 'version-mismatch'
  /** A member with a different name already uses this peer address. See `etcd/v04/boot/join.ts`. */
  | 'address-taken'
  /** This member ID is already registered under the token. See `v2/client.ts`. */
  | 'previously-registered'
  /** Two registrations use the same member name. See `v2/client.ts`. */
  | 'duplicate-name'
  /** `_config/size` is not an unsigned integer. See `v2/client.ts`. */
  | 'bad-size'
  /** The token has no `_config/size` in v3 discovery. See `v3/client.ts`. */
  | 'no-size'
  /** A registration has an invalid peer URL in v3 discovery. See `v3/client.ts`. */
  | 'bad-registration'

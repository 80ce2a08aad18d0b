/** What a machine learns and does under its token. */
export type DiscoveryEvent =
  /** The service has stored this machine's address under the token (the machine knows, too). */
  | {
      readonly kind: 'discovery.registered'
      readonly token: string
      readonly name: string
      readonly url: string
    }
  /** This machine created `_state`: it founds the cluster. */
  | { readonly kind: 'discovery.state-created'; readonly token: string }
  /** `_state` was there before: somebody else founded. */
  | { readonly kind: 'discovery.state-found'; readonly token: string }
  /** Peers listed besides this machine, in the order of the answer. */
  | {
      readonly kind: 'discovery.peers-listed'
      readonly token: string
      readonly peers: readonly string[]
    }
  | { readonly kind: 'discovery.failed'; readonly token: string; readonly reason: RefusalReason }
  | { readonly kind: 'discovery.heartbeat-sent'; readonly token: string }

/** Every way in which a machine is not let into a cluster, with the file that decides it. */
export type RefusalReason =
  /** A stale token of 0.4: founded before, but no other machine is registered. `v04-decision.ts`. */
  | 'no-peer-listed'
  /** A stale token of 0.4: registered machines are gone or cut off. `etcd/v04/boot/join.ts`. */
  | 'no-peer-answers'
  /** `v04-client.ts`, `v2-client.ts`. */
  | 'service-unreachable'
  /** `v04-decision.ts`, `v2-client.ts`. */
  | 'service-error'
  /** A stale token of 3.4: others have all places, and may be gone. `v2-decision.ts`. In 0.4 the
   * active size is reached, and the machine stands by: `etcd/v04/boot/join-decision.ts`. */
  | 'cluster-full'
  /** `etcd/v04/boot/join-decision.ts`. */
  | 'version-mismatch'
  /** Another name of the cluster holds this peer address. `etcd/v04/boot/join.ts`. */
  | 'address-taken'
  /** The machine's own registration under the token is still there. `v2-client.ts`. */
  | 'previously-registered'
  /** `v2-decision.ts`. */
  | 'duplicate-name'
  /** `v2-progress.ts`. */
  | 'bad-size'

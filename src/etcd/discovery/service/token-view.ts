/** One machine's registration under a discovery token. */
export interface TokenEntry {
  /** Absolute key of the registration. */
  readonly key: string
  /** The member name. */
  readonly name: string
  /** The peer URL that the member registered. */
  readonly url: string
  /**
   * Remaining TTL in whole seconds. Null if the key has no TTL: it was written by hand, or by v2
   * discovery.
   */
  readonly ttlSeconds: number | null
}

/** The contents of a token's directory in the discovery service. */
export interface TokenView {
  /** The token: the last path segment of the discovery URL, or `--discovery-token`. */
  readonly token: string
  /** Absolute key of the token's directory. */
  readonly directory: string
  /** The raw value of `_config/size`, the expected cluster size; null if the key is absent. */
  readonly size: string | null
  /** Whether `_state` exists, i.e. a machine has bootstrapped a cluster or started to. */
  readonly hasState: boolean
  /** The registrations, oldest first. In etcd 0.4, a refresh replaces a registration by a new one. */
  readonly entries: readonly TokenEntry[]
}

/** The clocks that a member could go by when it applies a clock entry; microseconds since 1970. */
export interface ExpiryClocks {
  /** The leader's, as it stands in the log: the same for all. */
  readonly loggedUs: number
  readonly ownUs: number
}

/** The safety-relevant choice about lifetimes: a planted bug replaces it. */
export interface ExpiryRules {
  /** What is due by this clock goes. */
  dueBy(clocks: ExpiryClocks): number
}

/**
 * Everybody goes by the leader's clock, so that keys expire at the same place of the log.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go; etcd v3.4.23, etcdserver/apply_v2.go, Sync.
 */
export const REAL_EXPIRY_RULES: ExpiryRules = { dueBy: ({ loggedUs }) => loggedUs }

/**
 * The clocks available when a member applies a SYNC entry, in microseconds since the Unix epoch.
 */
export interface ExpiryClocks {
  /** The leader's time, as recorded in the entry. It is identical on all members. */
  readonly loggedUs: number
  /** The wall clock of the member that applies the entry. */
  readonly localUs: number
}

/** Hook for TTL expiry, which an injected bug can replace. */
export interface ExpiryRules {
  /** Returns the cutoff time: keys that are due by then expire. */
  dueBy(clocks: ExpiryClocks): number
}

/**
 * All members use the leader's time, so a key expires at the same log index everywhere.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go; etcd v3.4.23, etcdserver/apply_v2.go, Sync.
 */
export const REAL_EXPIRY_RULES: ExpiryRules = { dueBy: ({ loggedUs }) => loggedUs }

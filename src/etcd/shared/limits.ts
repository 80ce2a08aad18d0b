/**
 * Overrides for constants of etcd that no flag changes. The real values are so large that a
 * short run never reaches them. Each value is a positive integer. etcd 0.4 has only `catchUpEntries`.
 */
export interface InternalLimits {
  /**
   * Entries that stay in the log after a snapshot. Default: 5000, or `--snapshot-catchup-entries`
   * if it is set; 200 in etcd 0.4.
   */
  readonly catchUpEntries?: number
  /**
   * The maximum bytes of entries in one MsgApp, and in one batch of applied entries. Default: 1
   * MiB.
   */
  readonly messageBytes?: number
  /** Unacknowledged MsgApps per follower. Default: 512. */
  readonly inflightMessages?: number
  /** Revisions in one response to a watcher that is catching up. Default: 1000. */
  readonly watchBatchRevisions?: number
  /** The maximum number of unsynced watchers that are served in one sync round. Default: 512. */
  readonly watchersPerSync?: number
  /** Expired leases that the leader revokes in one scan. Default: 500. */
  readonly revokesPerScan?: number
  /** Revocations of one scan that are proposed at a time. Default: 16. */
  readonly pendingRevokes?: number
  /**
   * The size in bytes at which a watch response is split, if the watcher set `fragment`. Default: 2
   * MiB.
   */
  readonly watchFragmentBytes?: number
  /** Seconds between two checkpoints of a lease, if they are enabled. Default: 300. */
  readonly leaseCheckpointSeconds?: number
  /** How far the commit index may exceed the last applied entry before v3 proposals fail. Default: 5000. */
  readonly applyBacklog?: number
}

/** Source: etcd v3.7.1, etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex. */
export const maxApplyBacklog = (limits: InternalLimits = {}): number => limits.applyBacklog ?? 5000

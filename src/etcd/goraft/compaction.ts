import { compactLog, termAt } from './log.ts'
import type { GoRaft } from './raft.ts'

/** Entries kept after a snapshot, so that slow followers can catch up from the log. */
const RETAINED_ENTRIES = 200

export interface SnapshotMetadata {
  /** Index of the last entry that the snapshot includes. */
  readonly index: number
  readonly term: number
  /** Entries committed since the previous snapshot; etcd logs this number. */
  readonly eventCount: number
  /** The new compaction point: the driver deletes the log records up to this index. */
  readonly startIndex: number
}

/**
 * Returns true if more than `threshold` (`-snapshot-count`) entries were committed since the last
 * snapshot that the member has taken. One that it has loaded or received does not count, so it soon
 * takes another.
 *
 * Source: etcd v0.4.9, server/peer_server.go, SetRaftServer and monitorSnapshot; measured.
 */
export function isSnapshotDue(raft: GoRaft, threshold: number): boolean {
  return raft.commitIndex - raft.snapshotIndex > threshold
}

/**
 * Records a snapshot at the commit index and compacts the log. The driver stores the snapshot's
 * contents.
 *
 * Source: etcd v0.4.9, goraft, server.go, TakeSnapshot.
 */
export function takeSnapshot(raft: GoRaft, retained = RETAINED_ENTRIES): SnapshotMetadata {
  const { log } = raft
  const index = Math.min(raft.commitIndex, log.lastIndex)
  const term = termAt(log, index)
  const eventCount = index - raft.snapshotIndex
  raft.snapshotIndex = index
  if (index - log.startIndex > retained) compactLog(log, index - retained)
  return { index, term, eventCount, startIndex: log.startIndex }
}

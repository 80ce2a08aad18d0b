/** The payload of a log entry, opaque to Raft. Immutable, so all members share one object. */
export interface Command {
  /** etcd's command name, such as `raft:nop`, `etcd:join` or `etcd:set`. */
  readonly name: string
  /** 32-bit hash of the name and the contents. */
  readonly digest: number
}

/** Immutable, so all members share one object. */
export interface LogEntry {
  /** 1-based. */
  readonly index: number
  /** 0 for entries created by the bootstrap leader. */
  readonly term: number
  readonly command: Command
}

/** AppendEntries, the body of `POST /log/append`. A heartbeat has no entries. */
export interface AppendRequest {
  readonly term: number
  /** Index of the entry that precedes `entries`; 0 at the beginning of the log. */
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly commitIndex: number
  readonly leaderName: string
  readonly entries: readonly LogEntry[]
}

/** Both indexes describe the responder's log after it has handled the request. */
export interface AppendReply {
  readonly term: number
  /** The responder's last index. */
  readonly index: number
  readonly commitIndex: number
  readonly success: boolean
}

/** RequestVote, the body of `POST /vote`. */
export interface VoteRequest {
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  readonly candidateName: string
}

/** The term is `REMOVED_TERM` if the voter does not know the candidate. */
export interface VoteReply {
  readonly term: number
  readonly voteGranted: boolean
}

/** The body of `POST /snapshot`, which offers a snapshot to a peer. */
export interface SnapshotRequest {
  readonly leaderName: string
  readonly lastIndex: number
  readonly lastTerm: number
}

export interface SnapshotReply {
  readonly success: boolean
}

/** The body of `POST /snapshotRecovery`, which transfers the snapshot. */
export interface SnapshotRecoveryRequest {
  readonly leaderName: string
  readonly lastIndex: number
  readonly lastTerm: number
  /** Names of all members, including the leader. */
  readonly members: readonly string[]
  /** The application state at `lastIndex`. Immutable, and opaque to Raft. */
  readonly state: object
}

export interface SnapshotRecoveryReply {
  readonly term: number
  readonly success: boolean
  readonly commitIndex: number
}

export const NO_ENTRIES: readonly LogEntry[] = []

// Converts our Raft trace events to the log lines of etcd-io/raft.
//
// Our implementation emits structured events where upstream logs text, and the expected output of
// upstream's interaction tests includes that text. The other files in this folder hold the
// formatters, grouped by topic.

import type { RaftEvent } from '../../../../src/etcd/raft/trace-events.ts'
import { ELECTION_LINES } from './election.ts'
import type { Formatters, LogLine, RaftEventOf } from './line.ts'
import { REPLICATION_LINES } from './replication.ts'
import { REQUEST_LINES } from './request.ts'
import { SNAPSHOT_LINES } from './snapshot.ts'
import { STATE_LINES } from './state.ts'

const LINES: Formatters<RaftEvent['kind']> = {
  ...STATE_LINES,
  ...ELECTION_LINES,
  ...REQUEST_LINES,
  ...REPLICATION_LINES,
  ...SNAPSHOT_LINES,
}

/** Returns the line that upstream logs for an event. Source: etcd-io/raft, raft.go, log.go. */
export function toLogLine<K extends RaftEvent['kind']>(event: RaftEventOf<K>): LogLine {
  const format: (event: RaftEventOf<K>) => LogLine = LINES[event.kind]
  return format(event)
}

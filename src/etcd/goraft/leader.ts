import { hashCombine, hashText } from '../../base/hash.ts'
import type { RequestId } from './effect.ts'
import { appendEntry } from './log.ts'
import type { Command, LogEntry } from './message.ts'
import { addProposal } from './pending-proposals.ts'
import { startHeartbeat } from './progress.ts'
import { emit, type GoRaft } from './raft.ts'
import { becomeLeader } from './role.ts'

/** A new leader's first entry. Committing it also commits the entries of earlier terms. */
export const NOP_COMMAND: Command = {
  name: 'raft:nop',
  digest: hashCombine(0, hashText('raft:nop')),
}

/**
 * Starts the heartbeats, assuming that every peer has the whole log, and appends a `raft:nop`.
 *
 * Source: etcd v0.4.9, goraft, server.go, leaderLoop.
 */
export function startLeading(raft: GoRaft, nowUs: number): void {
  for (const [peer, progress] of raft.peers) {
    startHeartbeat(raft, peer, progress, nowUs)
    progress.prevLogIndex = raft.log.lastIndex
  }
  propose(raft, NOP_COMMAND, 0)
}

/**
 * Makes the first member the leader of term 0. Its join command precedes the `raft:nop`.
 *
 * Source: etcd v0.4.9, goraft, server.go, followerLoop.
 */
export function bootstrap(
  raft: GoRaft,
  command: Command,
  requestId: RequestId,
  nowUs: number,
): void {
  if (raft.state !== 'follower' || raft.log.lastIndex > 0) {
    propose(raft, command, requestId)
    return
  }
  becomeLeader(raft)
  propose(raft, command, requestId)
  startLeading(raft, nowUs)
}

/**
 * Appends a command to the leader's log. Each peer receives it with its next heartbeat; a leader
 * without peers commits it immediately.
 *
 * Source: etcd v0.4.9, goraft, server.go, processCommand.
 */
export function propose(raft: GoRaft, command: Command, requestId: RequestId): void {
  if (raft.state !== 'leader') {
    if (requestId !== 0) emit(raft, { kind: 'proposal-rejected', requestId })
    return
  }
  const entry: LogEntry = { index: raft.log.lastIndex + 1, term: raft.term, command }
  appendEntry(raft.log, entry)
  if (requestId !== 0) addProposal(raft.proposals, entry.index, requestId)
  emit(raft, { kind: 'appended', entries: [entry] })
  raft.synced.add(raft.settings.name)
  if (raft.peers.size === 0) raft.commitTarget = entry.index
}

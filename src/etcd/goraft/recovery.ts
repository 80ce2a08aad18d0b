import type { RequestId } from './effect.ts'
import { compactLog, createLog, termAt } from './log.ts'
import { addPeer } from './membership.ts'
import type { SnapshotRecoveryRequest, SnapshotRequest } from './message.ts'
import { removeProposals } from './pending-proposals.ts'
import { emit, type GoRaft } from './raft.ts'
import { changeState, disarmElection, panic } from './role.ts'

/**
 * Handles the offer of a snapshot. A follower accepts unless its log has the snapshot's last entry,
 * and then waits for the snapshot without an election timer.
 *
 * Source: etcd v0.4.9, goraft, server.go, processSnapshotRequest and followerLoop.
 */
export function handleSnapshotRequest(
  raft: GoRaft,
  requestId: RequestId,
  message: SnapshotRequest,
): void {
  if (raft.state !== 'follower') {
    emit(raft, { kind: 'reply-stopped', requestId })
    return
  }
  const { lastIndex, lastTerm } = message
  // The entry at `startIndex` counts as missing, although its term is known.
  const isHeld = lastIndex > raft.log.startIndex && termAt(raft.log, lastIndex) === lastTerm
  if (!isHeld) {
    disarmElection(raft)
    changeState(raft, 'snapshotting')
  }
  emit(raft, { kind: 'reply-snapshot', requestId, message: { success: !isHeld } })
}

/**
 * Installs a snapshot with its members and term. The member stays in the snapshotting state until
 * it sees a higher term. Nothing checks the sender's term or the snapshot's age, so a deposed
 * leader can roll back a follower's state, make the follower panic, or lower its term and then
 * commit entries with its acknowledgement.
 *
 * Source: etcd v0.4.9, goraft, server.go, processSnapshotRecoveryRequest and snapshotLoop.
 */
export function handleSnapshotRecovery(
  raft: GoRaft,
  requestId: RequestId,
  message: SnapshotRecoveryRequest,
  nowUs: number,
): void {
  if (raft.state !== 'snapshotting') {
    emit(raft, { kind: 'reply-stopped', requestId })
    return
  }
  const { lastIndex, lastTerm } = message
  if (lastIndex < raft.log.startIndex) {
    panic(raft, 'runtime error: slice bounds out of range')
    return
  }
  raft.term = lastTerm
  raft.commitTarget = Math.max(raft.commitTarget, lastIndex)
  raft.commitIndex = Math.max(raft.commitIndex, lastIndex)
  if (lastIndex >= raft.log.lastIndex) raft.log = createLog(lastIndex, lastTerm)
  else compactLog(raft.log, lastIndex)
  raft.log.startTerm = lastTerm
  // As in goraft, clients that wait for the replaced entries never get a response.
  removeProposals(raft.proposals, 0, lastIndex)
  emit(raft, { kind: 'recover', message })
  for (const name of raft.peers.keys()) if (!message.members.includes(name)) raft.peers.delete(name)
  for (const member of message.members) addPeer(raft, member, nowUs)
  const reply = { term: lastTerm, success: true, commitIndex: lastIndex }
  emit(raft, { kind: 'reply-snapshot', requestId, message: reply })
}

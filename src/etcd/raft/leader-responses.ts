import { firstIndex, lastIndex, lastPossibleMatch } from './log/log.ts'
import type { Message } from './message.ts'
import {
  lacksCommit,
  PROBE_READY,
  type Progress,
  recordAck,
  recordHeartbeatResponse,
  recordRejection,
  recordSnapshotResult,
  recordUnreachable,
  sendAllowance,
  startPipeline,
} from './progress.ts'
import { emit, type Raft } from './raft.ts'
import { confirmReads, startDeferredReads } from './read-index.ts'
import { advanceCommit, broadcastAppends, sendNewEntries, sendUpdate } from './replicate.ts'
import { continueTransfer } from './transfer.ts'

/** Handles a MsgAppResp that acknowledges the log up to `index`. The sender may be the leader. */
export function handleAck(raft: Raft, peer: Progress, index: number): void {
  const { version } = raft.config
  const wasPaused = sendAllowance(peer) === 'none'
  peer.isRecentlyActive = true
  if (!recordAck(peer, index, version)) return
  if (hasOutgrownSnapshot(raft, peer)) {
    emit(raft, { kind: 'snapshot-recovered', peer: peer.id, progress: peer })
    startPipeline(peer)
  }

  const hasCommitted = advanceCommit(raft)
  if (hasCommitted) {
    startDeferredReads(raft)
    broadcastAppends(raft)
  }
  if (peer.id === raft.id) return

  const needsCommit =
    version.resendsCommit === 'if-behind' ? lacksCommit(peer, raft.log.committed) : wasPaused
  if (needsCommit && !hasCommitted) sendUpdate(raft, peer)
  // One acknowledgement can free room for several appends.
  while (sendNewEntries(raft, peer));
  continueTransfer(raft, peer)
}

/** Returns true if a follower with a snapshot in transit can now be served from the log. */
function hasOutgrownSnapshot({ config, log }: Raft, { flow, match }: Progress): boolean {
  if (flow.state !== 'snapshot') return false
  const needed = config.version.snapshotEndsAt === 'first-index' ? firstIndex(log) - 1 : flow.index
  return match >= needed
}

/** Handles a MsgAppResp that rejects an append, by probing an earlier index. */
export function handleRejection(raft: Raft, peer: Progress, message: Message): void {
  const { from, index } = message
  const { flow } = peer
  const hint = { term: message.logTerm, index: message.rejectHint }
  peer.isRecentlyActive = true
  emit(raft, { kind: 'append-rejection-received', from, index, hint })
  // A hint with a term lets the leader skip all of its own entries of later terms.
  const candidate = hint.term > 0 ? lastPossibleMatch(raft.log, hint) : hint
  if (!recordRejection(peer, index, candidate.index, raft.config.version)) return
  // Upstream's log line shows the new index together with the abandoned window.
  const progress = flow.state === 'replicate' ? { ...peer, flow } : peer
  emit(raft, { kind: 'progress-decreased', peer: from, progress })
  sendUpdate(raft, peer)
}

export function handleHeartbeatResponse(raft: Raft, peer: Progress, { context }: Message): void {
  const { version } = raft.config
  peer.isRecentlyActive = true
  recordHeartbeatResponse(peer, version)
  const needsProbe = version.resumesCaughtUpProbe && peer.flow.state === 'probe'
  if (needsProbe || peer.match < lastIndex(raft.log)) sendUpdate(raft, peer)
  if (context !== '') confirmReads(raft, peer.id, context)
}

export function handleSnapshotResult(raft: Raft, peer: Progress, isDelivered: boolean): void {
  if (!recordSnapshotResult(peer, isDelivered)) return
  const kind = isDelivered ? 'snapshot-succeeded' : 'snapshot-failed'
  // Upstream's log line does not show the pause that follows a snapshot.
  emit(raft, { kind, peer: peer.id, progress: { ...peer, flow: PROBE_READY } })
}

export function handleUnreachable(raft: Raft, peer: Progress): void {
  recordUnreachable(peer)
  emit(raft, { kind: 'peer-unreachable', peer: peer.id, progress: peer })
}

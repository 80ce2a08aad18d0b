import { maybeCommit } from './commit.ts'
import { findConflictByTerm, firstIndex, lastIndex } from './log/log.ts'
import type { Message } from './message.ts'
import {
  becomeProbe,
  becomeReplicate,
  freeInflights,
  freeOldest,
  isPaused,
  maybeDecrease,
  maybeUpdate,
  type Progress,
} from './progress.ts'
import { type Raft, tell } from './raft.ts'
import { releaseWaitingReads, takeReadAcknowledgement } from './read-index.ts'
import { broadcastAppends, maybeSendAppend } from './replicate.ts'
import { continueTransfer } from './transfer.ts'

/**
 * A leader takes in the answer to an append.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgAppResp.
 */
export function takeAppendResponse(raft: Raft, peer: Progress, message: Message): void {
  peer.isRecentlyActive = true
  if (message.isRejected) takeRejection(raft, peer, message)
  else takeAcknowledgement(raft, peer, message.index)
}

function takeRejection(raft: Raft, peer: Progress, message: Message): void {
  const { from, index } = message
  const hint = { term: message.logTerm, index: message.rejectHint }
  tell(raft, { kind: 'append-rejection-received', from, index, hint })
  // Whole terms are stepped over: nothing of a later term than the hint's can match there.
  const probe = hint.term > 0 ? findConflictByTerm(raft.log, hint.index, hint.term) : hint
  const lowestNext = raft.config.rules.lowestNext(peer.match)
  if (!maybeDecrease(peer, { rejected: index, hint: probe.index, lowestNext })) return
  tell(raft, { kind: 'progress-decreased', peer: from, progress: peer })
  if (peer.state === 'replicate') becomeProbe(peer)
  maybeSendAppend(raft, peer, true)
}

function takeAcknowledgement(raft: Raft, peer: Progress, index: number): void {
  const { rules } = raft.config
  // A peer that was probed and has everything must go back to replicating.
  const isCaughtUpProbe = rules.revivesCaughtUp && peer.match === index && peer.state === 'probe'
  const wasPaused = isPaused(peer, rules.fullWindow)
  if (!maybeUpdate(peer, index) && !isCaughtUpProbe) return
  resume(raft, peer, index)
  const isSelf = peer.id === raft.id
  if (maybeCommit(raft)) {
    releaseWaitingReads(raft)
    broadcastAppends(raft)
  } else if (!isSelf && rules.tellsCommit(peer, raft.log.committed, wasPaused)) {
    maybeSendAppend(raft, peer, true)
  }
  if (isSelf) return
  // The window may have room for more than one append.
  while (maybeSendAppend(raft, peer, false));
  continueTransfer(raft, peer)
}

function resume(raft: Raft, peer: Progress, index: number): void {
  if (peer.state === 'probe') becomeReplicate(peer)
  else if (peer.state === 'replicate') freeInflights(peer.inflights, index)
  else if (raft.config.rules.endsSnapshot(peer, firstIndex(raft.log))) {
    tell(raft, { kind: 'snapshot-recovered', peer: peer.id, progress: peer })
    becomeProbe(peer)
    becomeReplicate(peer)
  }
}

/**
 * A leader takes in the answer to a heartbeat.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgHeartbeatResp.
 */
export function takeHeartbeatResponse(raft: Raft, peer: Progress, { context }: Message): void {
  const { fullWindow, revivesCaughtUp } = raft.config.rules
  peer.isRecentlyActive = true
  peer.isFlowPaused = false
  if (fullWindow === 'closed' && peer.state === 'replicate') freeOldest(peer)
  const isToBeRevived = revivesCaughtUp && peer.state === 'probe'
  // With a full window this append is empty: its answer tells whether messages were lost.
  if (peer.match < lastIndex(raft.log) || isToBeRevived) maybeSendAppend(raft, peer, true)
  if (context !== '') takeReadAcknowledgement(raft, peer, context)
}

/**
 * What became of a snapshot that was sent.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgSnapStatus.
 */
export function takeSnapshotStatus(raft: Raft, peer: Progress, message: Message): void {
  if (peer.state !== 'snapshot') return
  if (message.isRejected) peer.pendingSnapshot = 0
  becomeProbe(peer)
  const kind = message.isRejected ? 'snapshot-failed' : 'snapshot-succeeded'
  tell(raft, { kind, peer: peer.id, progress: peer })
  // The next append waits until the peer has had time to take it in.
  peer.isFlowPaused = true
}

/** A message to a peer could not be delivered. */
export function takeUnreachable(raft: Raft, peer: Progress): void {
  if (peer.state === 'replicate') becomeProbe(peer)
  tell(raft, { kind: 'peer-unreachable', peer: peer.id, progress: peer })
}

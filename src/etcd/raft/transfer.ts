import { lastIndex } from './log/log.ts'
import type { Progress } from './progress.ts'
import { emit, type Raft } from './raft.ts'
import { sendUpdate } from './replicate.ts'
import { send } from './send.ts'

/**
 * Handles a request to transfer leadership to `peer`. The leader stops accepting proposals, brings
 * the target up to date and sends it MsgTimeoutNow. A request for a different voter, including the
 * leader itself, cancels the transfer in progress.
 *
 * Source: Raft thesis, section 3.10.
 */
export function handleTransferRequest(raft: Raft, peer: Progress): void {
  const previous = raft.transferTarget
  const target = peer.id
  if (peer.isLearner) emit(raft, { kind: 'transfer-ignored-learner' })
  else if (target === previous) emit(raft, { kind: 'transfer-ignored-same-target', target })
  else {
    if (previous !== 0) emit(raft, { kind: 'transfer-aborted-for-next', target: previous })
    raft.transferTarget = target === raft.id ? 0 : target
    if (target === raft.id) emit(raft, { kind: 'transfer-ignored-self' })
    else startTransfer(raft, peer)
  }
}

function startTransfer(raft: Raft, peer: Progress): void {
  emit(raft, { kind: 'transfer-started', target: peer.id })
  // The transfer is abandoned when this timer next expires.
  raft.electionElapsed = 0
  if (!sendTimeoutNowIfCaughtUp(raft, peer, 'timeout-now-sent-at-once')) sendUpdate(raft, peer)
}

/** Completes the transfer if `peer` is its target and has now acknowledged the whole log. */
export function continueTransfer(raft: Raft, peer: Progress): void {
  if (peer.id !== raft.transferTarget) return
  sendTimeoutNowIfCaughtUp(raft, peer, 'timeout-now-sent-after-append')
}

function sendTimeoutNowIfCaughtUp(
  raft: Raft,
  { id: target, match }: Progress,
  kind: 'timeout-now-sent-at-once' | 'timeout-now-sent-after-append',
): boolean {
  if (match !== lastIndex(raft.log)) return false
  send(raft, { kind: 'timeout-now', to: target })
  emit(raft, { kind, target })
  return true
}

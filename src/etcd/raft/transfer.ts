import { lastIndex } from './log/log.ts'
import type { Progress } from './progress.ts'
import { type Raft, tell } from './raft.ts'
import { maybeSendAppend } from './replicate.ts'
import { send } from './send.ts'

/**
 * Begins to hand leadership to a peer: at once if it has the whole log, else when it has caught up.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgTransferLeader.
 */
export function beginTransfer(raft: Raft, peer: Progress): void {
  const previous = raft.transferTarget
  const target = peer.id
  if (peer.isLearner) tell(raft, { kind: 'transfer-ignored-learner' })
  else if (previous === target) tell(raft, { kind: 'transfer-ignored-same-target', target })
  else {
    raft.transferTarget = 0
    if (previous !== 0) tell(raft, { kind: 'transfer-aborted-for-next', target: previous })
    if (target === raft.id) tell(raft, { kind: 'transfer-ignored-self' })
    else transferTo(raft, peer)
  }
}

function transferTo(raft: Raft, peer: Progress): void {
  const target = peer.id
  tell(raft, { kind: 'transfer-started', target })
  // The transfer must be over within an election timeout.
  raft.electionElapsed = 0
  raft.transferTarget = target
  if (peer.match === lastIndex(raft.log)) {
    send(raft, { kind: 'timeout-now', to: target })
    tell(raft, { kind: 'timeout-now-sent-at-once', target })
  } else maybeSendAppend(raft, peer, true)
}

/** Lets the target campaign if it has caught up by now. */
export function continueTransfer(raft: Raft, peer: Progress): void {
  const target = peer.id
  if (target !== raft.transferTarget || peer.match !== lastIndex(raft.log)) return
  tell(raft, { kind: 'timeout-now-sent-after-append', target })
  send(raft, { kind: 'timeout-now', to: target })
}

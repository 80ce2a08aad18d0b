import {
  handleForgetLeader,
  handleVoteRequest,
  handleVoteResponse,
  ignoreVoteInLease,
  respondToVote,
  startElection,
} from './election.ts'
import { handleLeaderMessage } from './follower.ts'
import { handleAck, handleHeartbeatResponse, handleRejection } from './leader-responses.ts'
import { draftMessage, type Message, type MessageKind } from './message.ts'
import type { Progress } from './progress.ts'
import { proposeAsLeader } from './propose.ts'
import { emit, type Raft } from './raft.ts'
import { handleReadIndex, handleReadIndexResponse } from './read-index.ts'
import type { StepError } from './ready.ts'
import { becomeFollower } from './role.ts'
import { acknowledge, post } from './send.ts'
import { handleApplied, handleWritten } from './storage-responses.ts'
import { findMember } from './tracker.ts'
import { handleTransferRequest } from './transfer.ts'

/** Handles one message. A message that does not apply to the node's role is dropped. */
export function dispatch(raft: Raft, message: Message): StepError | undefined {
  const { kind, term, from } = message
  if (term !== raft.term && term !== 0 && !reconcileTerm(raft, message)) return undefined
  const { role } = raft
  switch (kind) {
    case 'app':
    case 'heartbeat':
    case 'snap':
      if (role !== 'leader') handleLeaderMessage(raft, message)
      break
    case 'app-resp': {
      const peer = trackedPeer(raft, from)
      if (peer === undefined) break
      if (message.isRejected) handleRejection(raft, peer, message)
      else handleAck(raft, peer, message.index)
      break
    }
    case 'heartbeat-resp': {
      const peer = trackedPeer(raft, from)
      if (peer !== undefined) handleHeartbeatResponse(raft, peer, message)
      break
    }
    case 'prop':
      if (role === 'leader') return proposeAsLeader(raft, message.entries)
      return forwardProposal(raft, message)
    case 'vote':
    case 'pre-vote':
      handleVoteRequest(raft, message)
      break
    case 'vote-resp':
    case 'pre-vote-resp':
      handleVoteResponse(raft, message)
      break
    case 'read-index':
      if (role === 'leader') handleReadIndex(raft, message)
      else if (role === 'follower') forward(raft, message, 'read')
      break
    case 'read-index-resp':
      if (role === 'follower') handleReadIndexResponse(raft, message)
      break
    case 'transfer-leader': {
      const target = trackedPeer(raft, from)
      if (target !== undefined) handleTransferRequest(raft, target)
      else if (role === 'follower') forward(raft, message, 'transfer')
      break
    }
    case 'timeout-now':
      if (role === 'follower') {
        emit(raft, { kind: 'timeout-now-received', from })
        startElection(raft, true)
      } else if (role !== 'leader') emit(raft, { kind: 'timeout-now-ignored', role, from })
      break
    case 'forget-leader':
      if (role === 'follower') handleForgetLeader(raft)
      break
    case 'storage-append-resp':
      handleWritten(raft, message)
      break
    case 'storage-apply-resp':
      handleApplied(raft, message.entries)
      break
  }
  // The leader reports any stray message from outside the configuration.
  if (role === 'leader' && isMeantForNonLeader(kind)) trackedPeer(raft, from)
  return undefined
}

/** Returns a member's progress if this node is the leader. Emits an event if it is no member. */
export function trackedPeer(raft: Raft, id: number): Progress | undefined {
  if (raft.role !== 'leader') return undefined
  const peer = findMember(raft.members, id)
  if (peer === undefined) emit(raft, { kind: 'no-progress', peer: id })
  return peer
}

function isSentByLeader(kind: MessageKind): boolean {
  return kind === 'app' || kind === 'heartbeat' || kind === 'snap'
}

function isMeantForNonLeader(kind: MessageKind): boolean {
  const isVoteResponse = kind === 'vote-resp' || kind === 'pre-vote-resp'
  return (
    isSentByLeader(kind) || isVoteResponse || kind === 'timeout-now' || kind === 'read-index-resp'
  )
}

/**
 * Deals with a message of another term: follows a newer term, or rejects an older one. Returns true
 * if the message should still be handled.
 *
 * Source: Raft paper, section 5.1; Raft thesis, sections 4.2.3 and 9.6.
 */
function reconcileTerm(raft: Raft, message: Message): boolean {
  const { kind, from, term } = message
  if (term < raft.term) {
    // A write receipt is partly valid in later terms, so its handler compares the terms itself.
    if (kind === 'storage-append-resp') return true
    rejectOldTerm(raft, message)
    return false
  }
  if ((kind === 'vote' || kind === 'pre-vote') && ignoreVoteInLease(raft, message)) return false
  // A pre-vote request and its grant carry a term that has not started and may never start.
  const isHypothetical = kind === 'pre-vote' || (kind === 'pre-vote-resp' && !message.isRejected)
  if (!isHypothetical) {
    emit(raft, { kind: 'higher-term', message })
    becomeFollower(raft, term, isSentByLeader(kind) ? from : 0)
  }
  return true
}

function rejectOldTerm(raft: Raft, message: Message): void {
  const { kind, from } = message
  const { checkQuorum, preVote, hooks } = raft.config
  // With these options, this node's vote requests may never raise the old leader's term, and the
  // node could not rejoin. A response carries the newer term instead.
  const informsLeader = (checkQuorum || preVote) && (kind === 'app' || kind === 'heartbeat')
  if (hooks.respondsToStaleTerms && informsLeader) acknowledge(raft, from, 0)
  else if (hooks.respondsToStaleTerms && kind === 'pre-vote') respondToVote(raft, message, false)
  else emit(raft, { kind: 'lower-term-ignored', message })
}

function forwardProposal(raft: Raft, message: Message): StepError | undefined {
  const { leader } = raft
  const isDisabled = raft.config.disableProposalForwarding
  if (isDisabled && leader !== 0) emit(raft, { kind: 'proposal-not-forwarded', leader })
  else forward(raft, message, 'proposal')
  return isDisabled || leader === 0 ? 'proposal-dropped' : undefined
}

/** Forwards a request to the leader. Proposals and reads carry no term, so they survive elections. */
function forward(raft: Raft, message: Message, subject: 'proposal' | 'read' | 'transfer'): void {
  if (raft.leader === 0) {
    emit(raft, { kind: `${subject}-dropped-leaderless` })
    return
  }
  const from = raft.config.version.forwardingRewritesSender ? raft.id : message.from || raft.id
  const term = subject === 'transfer' ? raft.term : 0
  const forwarded = draftMessage(message.kind, from, raft.leader, term)
  forwarded.entries = message.entries
  post(raft, forwarded)
}

import { unreachable } from '../../base/unreachable.ts'
import { handleElectionDue, handleVoteReply, handleVoteRequest } from './election.ts'
import { handleAppendRequest } from './follower.ts'
import type { RaftInput } from './input.ts'
import { bootstrap, propose } from './leader.ts'
import { emit, type GoRaft } from './raft.ts'
import { handleSnapshotRecovery, handleSnapshotRequest } from './recovery.ts'
import {
  handleAppendFailed,
  handleAppendReply,
  handleHeartbeatDue,
  handleSnapshotFailed,
  handleSnapshotReply,
} from './replicate.ts'
import { armElection, changeState, stop } from './role.ts'
import { deferInput, shouldDefer } from './step-down.ts'

/**
 * Handles one input. The driver then drains `takeEffect`, and applies each entry from
 * `nextCommitted`, draining the effects again after each.
 *
 * @param nowUs - The machine's monotonic clock.
 */
export function step(raft: GoRaft, input: RaftInput, nowUs: number): void {
  if (!shouldDefer(raft, input)) {
    handle(raft, input, nowUs)
    return
  }
  for (const deferred of deferInput(raft, input, nowUs)) handle(raft, deferred, nowUs)
}

function handle(raft: GoRaft, input: RaftInput, nowUs: number): void {
  switch (input.kind) {
    case 'heartbeat-due':
      handleHeartbeatDue(raft, input.peer)
      break
    case 'append-request':
      if (isRunning(raft)) handleAppendRequest(raft, input.requestId, input.message, nowUs)
      else emit(raft, { kind: 'reply-stopped', requestId: input.requestId })
      break
    case 'append-reply':
      handleAppendReply(raft, input, input.reply, nowUs)
      break
    case 'append-failed':
      handleAppendFailed(raft, input, nowUs)
      break
    case 'election-due':
      handleElectionDue(raft, nowUs)
      break
    case 'vote-request':
      if (isRunning(raft)) handleVoteRequest(raft, input.requestId, input.message, nowUs)
      else emit(raft, { kind: 'reply-stopped', requestId: input.requestId })
      break
    case 'vote-reply':
      handleVoteReply(raft, input, input.reply, nowUs)
      break
    case 'vote-failed':
      break
    case 'snapshot-request':
      handleSnapshotRequest(raft, input.requestId, input.message)
      break
    case 'snapshot-recovery':
      handleSnapshotRecovery(raft, input.requestId, input.message, nowUs)
      break
    case 'snapshot-reply':
      handleSnapshotReply(raft, input, input.reply, nowUs)
      break
    case 'snapshot-failed':
      handleSnapshotFailed(raft, input)
      break
    case 'propose':
      propose(raft, input.command, input.requestId)
      break
    case 'bootstrap':
      bootstrap(raft, input.command, input.requestId, nowUs)
      break
    case 'start':
      start(raft, nowUs)
      break
    case 'stop':
      stop(raft)
      break
    default:
      unreachable(input)
  }
}

function start(raft: GoRaft, nowUs: number): void {
  if (raft.state !== 'initialized') return
  changeState(raft, 'follower')
  armElection(raft, nowUs)
}

function isRunning(raft: GoRaft): boolean {
  return raft.state !== 'initialized' && raft.state !== 'stopped'
}

import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { type Body, peerMessageOf } from '../../../sim/network/http.ts'
import type {
  AppendReply,
  SnapshotRecoveryReply,
  SnapshotReply,
  VoteReply,
} from '../../goraft/message.ts'
import { tickRacesStop } from '../../goraft/step-down.ts'
import { recordAppendSuccess } from '../../shared/follower-stats.ts'
import { logLine } from '../log.ts'
import type { OutgoingCall, Server } from '../state.ts'
import { stepRaft } from './raft-driver.ts'

/** Abbreviations of the RPCs in upstream's warnings. */
const RPC_ABBREVIATIONS: Readonly<Record<OutgoingCall['kind'], string>> = {
  append: 'ae',
  vote: 'vr',
  snapshot: 'ss',
}

/** An input that belongs to an outgoing request. */
export type ExchangeInput = Extract<
  ProgramInput,
  { kind: 'head' | 'chunk' | 'ended' | 'response' | 'failed' }
>

/**
 * Passes the result of a Raft RPC to goraft. Returns false if the exchange is not a Raft RPC. Peers
 * always send their response as one input, so a chunked response counts as a failure.
 */
export function handleRaftResponse(server: Server, input: ExchangeInput, system: System): boolean {
  const call = server.calls.get(input.exchange)
  if (call === undefined) return false
  if (input.kind === 'head' || input.kind === 'chunk') return true
  server.calls.delete(input.exchange)
  const reply = input.kind === 'response' ? decode(call, input.body, system) : null
  finishCall(server, call, reply, system)
  return true
}

/**
 * Extracts the Raft message from a response, ignoring the status. A text body, such as the 404 of a
 * standby that is not yet promoted, is logged as a decoding error.
 *
 * Source: etcd v0.4.9, server/transporter.go; measured.
 */
function decode(call: OutgoingCall, body: Body, system: System): object | null {
  if (typeof body !== 'string') return peerMessageOf(body) ?? null
  if (body === '') return null
  const error = 'proto: field/encoding mismatch: wrong type for field'
  logLine(system, 'WARNING', `transporter.${RPC_ABBREVIATIONS[call.kind]}.decoding.error:${error}`)
  return null
}

function finishCall(
  server: Server,
  call: OutgoingCall,
  reply: object | null,
  system: System,
): void {
  switch (call.kind) {
    case 'append':
      finishAppend(server, call, reply, system)
      return
    case 'vote':
      finishVote(server, call, reply, system)
      return
    case 'snapshot':
      finishSnapshot(server, call, reply, system)
      return
  }
}

function finishAppend(
  server: Server,
  call: OutgoingCall,
  reply: object | null,
  system: System,
): void {
  const { peer, number: attempt } = call
  const latency = server.links.get(peer)?.latency
  const tickBeforeStop =
    tickRacesStop(server.raft, peer) && system.randomInt('tick-or-stop', 0, 1) === 1
  if (reply !== null && isAppendReply(reply)) {
    if (latency !== undefined) recordAppendSuccess(latency, system.monotonic() - call.sentUs)
    stepRaft(server, { kind: 'append-reply', peer, attempt, reply, tickBeforeStop }, system)
    return
  }
  if (latency !== undefined) latency.failCount += 1
  stepRaft(server, { kind: 'append-failed', peer, attempt, tickBeforeStop }, system)
}

function finishVote(
  server: Server,
  call: OutgoingCall,
  reply: object | null,
  system: System,
): void {
  const { peer, number: term } = call
  if (reply !== null && isVoteReply(reply)) {
    stepRaft(server, { kind: 'vote-reply', peer, term, reply }, system)
  } else {
    stepRaft(server, { kind: 'vote-failed', peer, term }, system)
  }
}

function finishSnapshot(
  server: Server,
  call: OutgoingCall,
  reply: object | null,
  system: System,
): void {
  const { peer, number: attempt } = call
  if (reply !== null && isSnapshotReply(reply)) {
    stepRaft(server, { kind: 'snapshot-reply', peer, attempt, reply }, system)
  } else {
    stepRaft(server, { kind: 'snapshot-failed', peer, attempt }, system)
  }
}

function isSnapshotReply(reply: object): reply is SnapshotReply | SnapshotRecoveryReply {
  return 'success' in reply && !('index' in reply)
}

function isAppendReply(reply: object): reply is AppendReply {
  return 'success' in reply && 'index' in reply
}

function isVoteReply(reply: object): reply is VoteReply {
  return 'voteGranted' in reply
}

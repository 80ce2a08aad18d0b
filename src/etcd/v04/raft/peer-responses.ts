import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Body } from '../../../sim/network/http.ts'
import type {
  AppendReply,
  SnapshotRecoveryReply,
  SnapshotReply,
  VoteReply,
} from '../../goraft/message.ts'
import { tickRacesStop } from '../../goraft/step-down.ts'
import { noteAnswered } from '../../shared/follower-stats.ts'
import { say } from '../log.ts'
import type { OutgoingCall, Server } from '../state.ts'
import { feed } from './raft-driver.ts'

/** Short names of the messages in upstream's warnings. */
const MESSAGES: Readonly<Record<OutgoingCall['kind'], string>> = {
  append: 'ae',
  vote: 'vr',
  snapshot: 'ss',
}

/** What a process learns of an exchange that it began. */
export type ExchangeInput = Extract<
  ProgramInput,
  { kind: 'head' | 'chunk' | 'ended' | 'answered' | 'failed' }
>

/**
 * Hands the outcome of a Raft call to Raft. False when the exchange is no Raft call.
 *
 * Peers answer in one packet; an answer in pieces is not a peer's, which counts as none.
 */
export function takeCallInput(server: Server, input: ExchangeInput, system: System): boolean {
  const call = server.calls.get(input.exchange)
  if (call === undefined) return false
  if (input.kind === 'head' || input.kind === 'chunk') return true
  server.calls.delete(input.exchange)
  const reply = input.kind === 'answered' ? decode(call, input.body, system) : null
  finishCall(server, call, reply, system)
  return true
}

/**
 * The message in an answer. A text is none, and the sender says so: a standby answers with one
 * before it serves as a member. The status is not looked at.
 *
 * Source: etcd v0.4.9, server/transporter.go; measured.
 */
function decode(call: OutgoingCall, body: Body, system: System): object | null {
  if (typeof body !== 'string') return body.message
  if (body === '') return null
  const what = 'proto: field/encoding mismatch: wrong type for field'
  say(system, 'WARNING', `transporter.${MESSAGES[call.kind]}.decoding.error:${what}`)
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
  const tickBeforeStop = tickRacesStop(server.raft, peer) && system.draw('tick-or-stop', 0, 1) === 1
  if (reply !== null && isAppendReply(reply)) {
    if (latency !== undefined) noteAnswered(latency, system.monotonic() - call.sentUs)
    feed(server, { kind: 'append-reply', peer, attempt, reply, tickBeforeStop }, system)
    return
  }
  if (latency !== undefined) latency.failCount += 1
  feed(server, { kind: 'append-failed', peer, attempt, tickBeforeStop }, system)
}

function finishVote(
  server: Server,
  call: OutgoingCall,
  reply: object | null,
  system: System,
): void {
  const { peer, number: term } = call
  if (reply !== null && isVoteReply(reply)) {
    feed(server, { kind: 'vote-reply', peer, term, reply }, system)
  } else {
    feed(server, { kind: 'vote-failed', peer, term }, system)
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
    feed(server, { kind: 'snapshot-reply', peer, attempt, reply }, system)
  } else {
    feed(server, { kind: 'snapshot-failed', peer, attempt }, system)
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

import type { RaftInput } from './input.ts'
import type { GoRaft } from './raft.ts'
import { noteFailure, sendAppend } from './replicate.ts'

/** Whether an input waits because this leader steps down, or has it begin to. */
export function mustWait(raft: GoRaft, input: RaftInput): boolean {
  if (raft.steppingDown !== null) return true
  if (raft.state !== 'leader' || !tellsHigherTerm(raft, input)) return false
  const calls = new Map<string, boolean>()
  for (const [peer, { awaiting }] of raft.peers) {
    const isOver = input.kind === 'append-reply' && input.peer === peer
    if (awaiting !== 0 && !isOver) calls.set(peer, false)
  }
  if (calls.size > 0) raft.steppingDown = { calls, inputs: [] }
  return calls.size > 0
}

function tellsHigherTerm({ term, peers, settings }: GoRaft, input: RaftInput): boolean {
  switch (input.kind) {
    case 'append-request':
      return input.message.term > term
    case 'append-reply':
      return input.reply.term > term
    case 'vote-request': {
      const { term: asked, candidateName } = input.message
      return asked > term && settings.rules.mayBeHeard(peers.has(candidateName))
    }
    default:
      return false
  }
}

/**
 * Takes an input of a leader that steps down. Before anything else it stops its heartbeats, and each of
 * them stops only when its call has ended: until then nothing is handled and nobody is answered.
 *
 * Departure: upstream asks one heartbeat after the other to stop; here all are asked at once.
 *
 * @returns What can be handled now, in order: nothing until the last call has ended.
 *
 * Source: etcd v0.4.9, goraft, server.go, updateCurrentTerm, and peer.go, heartbeat; measured.
 */
export function wait(raft: GoRaft, input: RaftInput, nowUs: number): readonly RaftInput[] {
  const { steppingDown } = raft
  if (steppingDown === null) return [input]
  const { calls, inputs } = steppingDown
  if ('attempt' in input && inputs.length > 0) endCall(raft, input, calls, nowUs)
  else if (input.kind === 'heartbeat-due') {
    const progress = raft.peers.get(input.peer)
    if (progress !== undefined && calls.has(input.peer)) progress.tickKept = true
  } else inputs.push(input)
  if (calls.size > 0) return []
  raft.steppingDown = null
  return inputs
}

function endCall(
  raft: GoRaft,
  input: Extract<RaftInput, { readonly attempt: number }>,
  calls: Map<string, boolean>,
  nowUs: number,
): void {
  const { peer, attempt } = input
  const progress = raft.peers.get(peer)
  if (progress === undefined) calls.delete(peer)
  if (progress?.awaiting !== attempt || !calls.has(peer)) return
  progress.awaiting = 0
  if (input.kind === 'append-failed') noteFailure(raft, peer, progress, nowUs)
  const { tickKept } = progress
  progress.tickKept = false
  if (tickKept && 'ticksOn' in input && input.ticksOn === true) {
    calls.set(peer, true)
    sendAppend(raft, peer, progress)
  } else calls.delete(peer)
}

/**
 * Whether it is chance that decides if the heartbeat of a peer stops after its call, or goes on once more.
 *
 * Departure: upstream can go on several times; no more than two calls were ever measured.
 */
export const mayTickOn = ({ steppingDown, peers }: GoRaft, peer: string): boolean =>
  steppingDown?.calls.get(peer) === false && peers.get(peer)?.tickKept === true

import type { RaftInput } from './input.ts'
import type { GoRaft } from './raft.ts'
import { recordFailure, sendAppend } from './replicate.ts'

/** Whether an input waits because this leader steps down, or has it begin to. */
export function shouldDefer(raft: GoRaft, input: RaftInput): boolean {
  if (raft.steppingDown !== null) return true
  if (raft.state !== 'leader' || !hasHigherTerm(raft, input)) return false
  const rpcs = new Map<string, boolean>()
  for (const [peer, { inflight }] of raft.peers) {
    const isOver = input.kind === 'append-reply' && input.peer === peer
    if (inflight !== 0 && !isOver) rpcs.set(peer, false)
  }
  if (rpcs.size > 0) raft.steppingDown = { rpcs, inputs: [] }
  return rpcs.size > 0
}

function hasHigherTerm({ term, peers, settings }: GoRaft, input: RaftInput): boolean {
  switch (input.kind) {
    case 'append-request':
      return input.message.term > term
    case 'append-reply':
      return input.reply.term > term
    case 'vote-request': {
      const { term: requestTerm, candidateName } = input.message
      return requestTerm > term && settings.rules.acceptsCandidate(peers.has(candidateName))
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
export function deferInput(raft: GoRaft, input: RaftInput, nowUs: number): readonly RaftInput[] {
  const { steppingDown } = raft
  if (steppingDown === null) return [input]
  const { rpcs, inputs } = steppingDown
  if ('attempt' in input && inputs.length > 0) completeRpc(raft, input, rpcs, nowUs)
  else if (input.kind === 'heartbeat-due') {
    const progress = raft.peers.get(input.peer)
    if (progress !== undefined && rpcs.has(input.peer)) progress.tickPending = true
  } else inputs.push(input)
  if (rpcs.size > 0) return []
  raft.steppingDown = null
  return inputs
}

function completeRpc(
  raft: GoRaft,
  input: Extract<RaftInput, { readonly attempt: number }>,
  rpcs: Map<string, boolean>,
  nowUs: number,
): void {
  const { peer, attempt } = input
  const progress = raft.peers.get(peer)
  if (progress === undefined) rpcs.delete(peer)
  if (progress?.inflight !== attempt || !rpcs.has(peer)) return
  progress.inflight = 0
  if (input.kind === 'append-failed') recordFailure(raft, peer, progress, nowUs)
  const { tickPending } = progress
  progress.tickPending = false
  if (tickPending && 'tickBeforeStop' in input && input.tickBeforeStop === true) {
    rpcs.set(peer, true)
    sendAppend(raft, peer, progress)
  } else rpcs.delete(peer)
}

/**
 * Whether it is chance that decides if the heartbeat of a peer stops after its call, or goes on once more.
 *
 * Departure: upstream can go on several times; no more than two calls were ever measured.
 */
export const tickRacesStop = ({ steppingDown, peers }: GoRaft, peer: string): boolean =>
  steppingDown?.rpcs.get(peer) === false && peers.get(peer)?.tickPending === true

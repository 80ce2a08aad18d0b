import type { RaftInput } from './input.ts'
import type { GoRaft } from './raft.ts'
import { recordFailure, sendAppend } from './replicate.ts'

/**
 * Returns true if the input must go through `deferInput`. Begins a step-down if the input shows a
 * higher term to a leader with RPCs in flight.
 */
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
 * Handles an input during a step-down. goraft stops its heartbeats first, and each stops only when
 * its RPC completes. Until then the member handles no input and responds to no request.
 *
 * Departure: goraft stops the heartbeats one after another; here they all stop concurrently.
 * See `step-down-of-0-4` in docs/fidelity.md.
 *
 * @returns The deferred inputs once the last RPC has completed; until then, none.
 *
 * Source: etcd v0.4.9, goraft, server.go, updateCurrentTerm; peer.go, heartbeat.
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
 * Returns true if the peer's heartbeat has both a tick and a stop request pending. Go's `select`
 * picks one at random, so the driver draws `tickBeforeStop`.
 *
 * Departure: in goraft the tick can win repeatedly; here at most once, as in all recordings.
 * See `step-down-of-0-4` in docs/fidelity.md.
 */
export const tickRacesStop = ({ steppingDown, peers }: GoRaft, peer: string): boolean =>
  steppingDown?.rpcs.get(peer) === false && peers.get(peer)?.tickPending === true

import { termAt } from './log/log.ts'
import type { Message } from './message.ts'
import type { Progress } from './progress.ts'
import { majorityIndex } from './quorum.ts'
import type { Raft } from './raft.ts'
import { confirmToken, countOf, tokenOf } from './read-only.ts'
import { broadcastHeartbeats, sendHeartbeats } from './replicate.ts'
import { send } from './send.ts'

/**
 * A leader takes in a read.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgReadIndex.
 */
export function takeRead(raft: Raft, request: Message): void {
  const { incoming, outgoing } = raft.members
  const isAlone = incoming.length === 1 && outgoing.length === 0
  if (isAlone) answerRead(raft, request, raft.log.committed)
  else if (mayRead(raft)) serveRead(raft, request)
  else raft.reads.beforeCommit.push(request)
}

/** A leader knows what is committed once it has committed something of its own term. */
function mayRead({ log, config, term }: Raft): boolean {
  return config.rules.mayRead(termAt(log, log.committed), term)
}

function serveRead(raft: Raft, request: Message): void {
  const { reads, log, config } = raft
  if (config.readOnly === 'lease-based') {
    answerRead(raft, request, log.committed)
    return
  }
  const read = { request, index: log.committed, confirmedBy: [] }
  if (config.rules.reads === 'by-token') {
    const token = tokenOf(request)
    // Who asks again keeps the place and the index of the first time.
    if (confirmToken(reads, token, raft.id) < 0) {
      reads.waiting.push({ ...read, confirmedBy: [raft.id] })
    }
    sendHeartbeats(raft, token)
    return
  }
  reads.waiting.push(read)
  reads.acknowledged.set(raft.id, reads.confirmed + reads.waiting.length)
  broadcastHeartbeats(raft)
}

/** Serves what came before the first commit of the term, if that has come. */
export function releaseWaitingReads(raft: Raft): void {
  const { beforeCommit } = raft.reads
  if (beforeCommit.length === 0 || !mayRead(raft)) return
  for (const request of beforeCommit.splice(0)) serveRead(raft, request)
}

/** A peer has answered a heartbeat that carried the number or the token of a read. */
export function takeReadAcknowledgement(raft: Raft, peer: Progress, context: string): void {
  const { reads, config } = raft
  if (config.readOnly !== 'safe') return
  const confirm = config.rules.reads === 'by-token' ? confirmByToken : confirmByNumber
  for (const { request, index } of reads.waiting.splice(0, confirm(raft, peer, context))) {
    answerRead(raft, request, index)
  }
}

/** How many reads, from the first on, a quorum has confirmed now. */
function confirmByNumber(raft: Raft, peer: Progress, context: string): number {
  const { reads } = raft
  const acknowledgedBy = ({ id }: Progress) => reads.acknowledged.get(id) ?? 0
  reads.acknowledged.set(peer.id, Math.max(acknowledgedBy(peer), countOf(context)))
  const agreed = agreedBy(raft, acknowledgedBy)
  const count = Math.min(reads.waiting.length, Math.max(0, agreed - reads.confirmed))
  reads.confirmed += count
  return count
}

/** The same: whoever confirms a read confirms for all before it, if a quorum does so for this very one. */
function confirmByToken(raft: Raft, peer: Progress, token: string): number {
  const position = confirmToken(raft.reads, token, peer.id)
  const confirmedBy = raft.reads.waiting[position]?.confirmedBy ?? []
  return agreedBy(raft, ({ id }) => (confirmedBy.includes(id) ? position + 1 : 0))
}

/** The highest count that a quorum has reached. */
function agreedBy({ members, config }: Raft, countOfPeer: (peer: Progress) => number): number {
  const halves = [members.incoming, members.outgoing].map((voters) =>
    majorityIndex(voters.map(countOfPeer), config.rules),
  )
  return Math.min(...halves)
}

function answerRead(raft: Raft, request: Message, index: number): void {
  const { from, entries } = request
  if (from !== 0 && from !== raft.id) {
    send(raft, { kind: 'read-index-resp', to: from, index, entries })
    return
  }
  raft.readStates.push({ index, token: tokenOf(request) })
}

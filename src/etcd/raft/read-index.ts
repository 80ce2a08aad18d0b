import { termAt } from './log/log.ts'
import type { Message } from './message.ts'
import { hasQuorum } from './quorum.ts'
import { emit, type Raft } from './raft.ts'
import { addConfirmation, nextSequenceContext, type PendingRead } from './read-only.ts'
import { broadcastHeartbeats } from './replicate.ts'
import { send } from './send.ts'

/**
 * Handles a ReadIndex request on the leader. The result is the current commit index, released once
 * a round of heartbeats has shown that no newer leader exists.
 *
 * Source: Raft thesis, section 6.4.
 */
export function handleReadIndex(raft: Raft, request: Message, wasDeferred = false): void {
  const mayRead = knowsCommitIndex(raft)
  const isVoter = raft.members.incoming[0]?.id === raft.id
  if (hasSingleVoter(raft) && raft.config.hooks.skipsReadQuorum({ isVoter, mayRead, wasDeferred }))
    respond(raft, request, raft.log.committed)
  else if (mayRead) startRead(raft, request)
  else raft.reads.deferred.push(request)
}

/** Returns true if the configuration has one voter, which need not be this member. */
export function hasSingleVoter(raft: Raft): boolean {
  const { incoming, outgoing } = raft.members
  return incoming.length === 1 && outgoing.length === 0
}

/** A new leader's commit index may lag until it has committed an entry of its own term. */
function knowsCommitIndex({ log, config, term }: Raft): boolean {
  return config.hooks.mayRead(termAt(log, log.committed), term)
}

export function startDeferredReads(raft: Raft): void {
  const { deferred } = raft.reads
  if (deferred.length === 0 || !knowsCommitIndex(raft)) return
  for (const request of deferred.splice(0)) handleReadIndex(raft, request, true)
}

function startRead(raft: Raft, request: Message): void {
  const { reads, log, config } = raft
  if (config.readOnly === 'lease-based') {
    respond(raft, request, log.committed)
    return
  }
  const usesToken = config.version.readContext === 'token'
  const context = usesToken ? tokenOf(request) : nextSequenceContext(reads)
  // A retry with the same token keeps the position and index of the original request.
  const isRetry = usesToken && reads.pending.some((read) => read.context === context)
  if (!isRetry) {
    reads.pending.push({ request, index: log.committed, context, confirmedBy: [raft.id] })
  }
  broadcastHeartbeats(raft, context)
}

/** Counts a heartbeat response. A read that reaches a quorum is released with all older ones. */
export function confirmReads(raft: Raft, from: number, context: string): void {
  const { reads, members, config } = raft
  const isConfirmed = (read: PendingRead | undefined) =>
    read !== undefined &&
    hasQuorum(members, config.hooks, ({ id }) => read.confirmedBy.includes(id))
  const position = reads.pending.findIndex((read) => read.context === context)
  let count = 0
  if (config.version.readContext === 'token') {
    if (position === -1) return
    addConfirmation(reads, position, from)
    if (isConfirmed(reads.pending[position])) count = position + 1
  } else {
    for (let older = 0; older <= position; older += 1) addConfirmation(reads, older, from)
    while (isConfirmed(reads.pending[count])) count += 1
  }
  for (const { request, index } of reads.pending.splice(0, count)) respond(raft, request, index)
}

function respond(raft: Raft, request: Message, index: number): void {
  const { from, entries } = request
  if (from === 0 || from === raft.id) raft.readStates.push({ index, token: tokenOf(request) })
  else send(raft, { kind: 'read-index-resp', to: from, index, entries })
}

/** Handles the leader's response to a ReadIndex request that this follower forwarded. */
export function handleReadIndexResponse(raft: Raft, response: Message): void {
  const { from, index, entries } = response
  if (entries.length === 1) raft.readStates.push({ index, token: tokenOf(response) })
  else emit(raft, { kind: 'read-response-malformed', from, count: entries.length })
}

function tokenOf({ entries }: Message): string {
  return entries[0]?.data ?? ''
}

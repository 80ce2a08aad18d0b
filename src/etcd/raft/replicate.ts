import { assert } from '../../base/assert.ts'
import { NO_ENTRIES } from './log/entry.ts'
import { payloadSizeOf } from './log/entry-size.ts'
import { claimedTermAt, entriesFrom, firstIndex } from './log/log.ts'
import { becomeSnapshot, isPaused, isWindowFull, noteSent, type Progress } from './progress.ts'
import { type Raft, tell } from './raft.ts'
import { unconfirmedContext } from './read-only.ts'
import { draft, post, send } from './send.ts'

/** Sends everybody what it lacks, or an empty append that tells the commit index. */
export function broadcastAppends(raft: Raft): void {
  for (const peer of raft.members.all) {
    if (peer.id !== raft.id) maybeSendAppend(raft, peer, true)
  }
}

/**
 * Sends a peer what it lacks as far as its progress allows; a snapshot if the log does not reach back.
 *
 * @param evenIfEmpty Whether to send an append without entries when there is nothing new.
 * @returns Whether anything was sent.
 *
 * Source: etcd-io/raft, raft.go, maybeSendAppend.
 */
export function maybeSendAppend(raft: Raft, peer: Progress, evenIfEmpty: boolean): boolean {
  const { log, config } = raft
  const { fullWindow, isTermKnownEverywhere } = config.rules
  if (isPaused(peer, fullWindow)) return false
  const index = peer.next - 1
  const logTerm = claimedTermAt(log, index)
  if (logTerm < 0) return maybeSendSnapshot(raft, peer)
  const isHeld = peer.state === 'replicate' && isWindowFull(peer)
  const entries = isHeld ? NO_ENTRIES : entriesFrom(log, peer.next)
  if (entries === undefined) {
    return (evenIfEmpty || !isTermKnownEverywhere) && maybeSendSnapshot(raft, peer)
  }
  if (entries.length === 0 && !evenIfEmpty) return false
  const append = draft(raft, 'app', peer.id)
  append.index = index
  append.logTerm = logTerm
  append.entries = entries
  append.commit = log.committed
  post(raft, append)
  noteSent(peer, entries.length, payloadSizeOf(entries))
  peer.sentCommit = log.committed
  return true
}

function maybeSendSnapshot(raft: Raft, progress: Progress): boolean {
  const { log, config } = raft
  const { id: peer, isRecentlyActive } = progress
  const isHeldBack = !config.rules.maySendSnapshot(isRecentlyActive)
  const snapshot = isHeldBack ? undefined : (log.unstable.snapshot ?? log.storage.snapshot())
  if (snapshot === undefined) {
    tell(raft, { kind: isHeldBack ? 'snapshot-held-back' : 'snapshot-unavailable', peer })
    return false
  }
  assert(snapshot.index > 0, 'an empty snapshot is never sent')
  const reach = { firstIndex: firstIndex(log), commit: log.committed }
  tell(raft, { kind: 'snapshot-sent', peer, progress, ...reach, snapshot })
  becomeSnapshot(progress, snapshot.index)
  tell(raft, { kind: 'snapshot-paused', peer, progress })
  send(raft, { kind: 'snap', to: peer, snapshot })
  return true
}

/** Heartbeats to everybody, learners and paused peers included. */
export function broadcastHeartbeats(raft: Raft): void {
  sendHeartbeats(raft, unconfirmedContext(raft.reads, raft.config.rules.reads))
}

/** The same; their answers bring the context back. */
export function sendHeartbeats(raft: Raft, context: string): void {
  for (const peer of raft.members.all) {
    if (peer.id === raft.id) continue
    const heartbeat = draft(raft, 'heartbeat', peer.id)
    // A peer may not have what is committed: it is told of what it surely has.
    heartbeat.commit = Math.min(peer.match, raft.log.committed)
    heartbeat.context = context
    post(raft, heartbeat)
    peer.sentCommit = heartbeat.commit
  }
}
